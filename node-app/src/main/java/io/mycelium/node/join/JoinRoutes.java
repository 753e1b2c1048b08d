package io.mycelium.node.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenFacts;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.machine.join.Admission;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.warden.DeathNotice;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.Route;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes between machines. The public ones are authorized by what their bodies prove. */
public final class JoinRoutes {
  private final Supplier<Admission> admission;

  @FunctionalInterface
  private interface Handler<A> {
    A handle(ApiRequest request) throws IOException;
  }

  private JoinRoutes(Supplier<Admission> admission) {
    this.admission = admission;
  }

  /**
   * The routes of a node with an advertised address; {@code deaths} says whether a notice is valid.
   */
  public static List<Route> over(Admission admission, Predicate<DeathNotice> deaths) {
    return new JoinRoutes(() -> admission).all(deaths);
  }

  /** The routes of a node on loopback, which say how its fleet can take other machines. */
  public static List<Route> refusing() {

    return new JoinRoutes(
            () -> {
              throw loopbackOnly();
            })
        .all(_ -> false);
  }

  private List<Route> all(Predicate<DeathNotice> deaths) {
    return List.of(
        route(MachinesApi.LIST_JOIN_TOKENS, _ -> list()),
        route(MachinesApi.CREATE_JOIN_TOKEN, this::create),
        route(
            MachinesApi.REVOKE_JOIN_TOKEN,
            request -> resource(admission.get().tokens().revoke(request.path("id")), null)),
        route(JoinMessages.JOIN, this::join),
        route(
            JoinMessages.RENEW,
            request -> admission.get().renew(read(body(request), JoinMessages.Renewal.class))),
        route(DeathNotice.REPORT, request -> death(request, deaths)));
  }

  /** The route by which a worker leaves; {@code step} gets a request that the worker has signed. */
  public static Route leaving(
      Optional<Admission> admission, BiFunction<NodeId, JoinMessages.Leaving, DrainWork> step) {
    return route(
        JoinMessages.LEAVE,
        request -> {
          Admission desk = admission.orElseThrow(JoinRoutes::loopbackOnly);
          JoinMessages.Leaving asked = read(body(request), JoinMessages.Leaving.class);
          return step.apply(new NodeId(desk.signerOf(asked)), asked);
        });
  }

  private static ApiException loopbackOnly() {
    return new ApiException(
        ApiError.CONFLICT,
        "this fleet listens on loopback only; stop it, and start it with 'mycelium up --advertise HOST'");
  }

  private static <A> Route route(Operation<?, A> operation, Handler<A> handler) {
    return Route.responding(
        operation,
        request -> {
          try {
            return ApiResponse.ok(handler.handle(request));
          } catch (JournalUnavailableException e) {
            throw new ApiException(ApiError.UNAVAILABLE, String.valueOf(e.getMessage()));
          } catch (IOException e) {
            throw new ApiException(
                ApiError.UNAVAILABLE,
                "the node can't read a file that it needs: " + OperatorWords.reason(e));
          } catch (WardenException e) {
            throw new ApiException(ApiError.INVALID, String.valueOf(e.getMessage()));
          }
        });
  }

  private ListPage list() {
    return ListPage.of(
        admission.get().tokens().all().stream().map(token -> resource(token, null)).toList());
  }

  private Resource create(ApiRequest request) throws IOException {
    Admission desk = admission.get();
    JoinTokenOrder order = MachinesApi.CREATE_JOIN_TOKEN.request().read(request.body());
    JoinToken token = desk.newToken();
    return resource(
        desk.tokens().create(token.secret(), order, request.who().name()), token.text());
  }

  private static Resource resource(JoinTokens.Entry token, @Nullable String text) {
    return Resource.of(
        token.id(),
        new JoinTokenFacts(
            text,
            token.id(),
            Instant.parse(token.expires()),
            token.uses(),
            token.usedBy().size(),
            token.zone(),
            token.authority(),
            token.forWorkers(),
            token.promotable(),
            token.creator(),
            token.forgetAfterSeconds() > 0 ? token.forgetAfterSeconds() : null));
  }

  private Object join(ApiRequest request) throws IOException {
    Admission desk = admission.get();
    ObjectNode body = (ObjectNode) body(request);
    // First, because another version may send other fields.
    desk.requireVersion(body.path("version").asText());
    body.putIfAbsent("role", body.textNode(JoinMessages.MEMBER));
    JoinMessages.Request asked = read(body, JoinMessages.Request.class);
    return asked.commit() ? desk.admit(asked) : desk.check(asked);
  }

  private static DeathNotice.DeathAccepted death(
      ApiRequest request, Predicate<DeathNotice> deaths) {
    if (!deaths.test(read(body(request), DeathNotice.class))) {
      throw new ApiException(
          ApiError.FORBIDDEN, "the notice is not signed by the warden of that node");
    }
    return new DeathNotice.DeathAccepted(true);
  }

  private static JsonNode body(ApiRequest request) {
    return Json.readObject(request.body(), "the body");
  }

  private static <T> T read(JsonNode body, Class<T> type) {
    try {
      return Json.MAPPER
          .reader()
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .treeToValue(body, type);
    } catch (JsonProcessingException e) {
      // The parser's message may quote a secret.
      throw new ApiException(
          ApiError.INVALID,
          "a field of the body is missing or has the wrong type; see /openapi.json");
    }
  }
}
