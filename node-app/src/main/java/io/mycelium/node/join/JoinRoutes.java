package io.mycelium.node.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.join.Admission;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.JoinRules;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.warden.DeathNotice;
import io.mycelium.node.api.http.Access;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.Route;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The routes between machines. The public ones are authorized by what their bodies prove. */
public final class JoinRoutes {
  private static final int MAX_BYTES = 16 * 1024;
  private static final Duration DEFAULT_TTL = Duration.ofDays(1);

  private final Supplier<Admission> admission;

  @FunctionalInterface
  private interface Handler {
    Object handle(ApiRequest request) throws IOException;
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
  public static List<Route> refusing(boolean embeddedJournal) {
    String why =
        embeddedJournal
            ? "this fleet has the embedded H2 journal, which serves one machine; stop it, move the journal with 'mycelium journal migrate --to cassandra://HOST/KEYSPACE', and start it with 'mycelium up --advertise HOST'"
            : "this fleet listens on loopback only; stop it, and start it with 'mycelium up --advertise HOST'";
    return new JoinRoutes(
            () -> {
              throw new ApiException(ApiError.CONFLICT, why);
            })
        .all(_ -> false);
  }

  private List<Route> all(Predicate<DeathNotice> deaths) {
    return List.of(
        route("GET", JoinMessages.TOKENS, Access.ADMIN, 0, _ -> list()),
        route("POST", JoinMessages.TOKENS, Access.ADMIN, MAX_BYTES, this::create),
        route("POST", JoinMessages.TOKENS + "/{id}/revoke", Access.ADMIN, 0, this::revoke),
        route("POST", JoinMessages.JOIN, Access.PUBLIC, MAX_BYTES, this::join),
        route(
            "POST",
            JoinMessages.RENEW,
            Access.PUBLIC,
            MAX_BYTES,
            request -> admission.get().renew(read(body(request), JoinMessages.Renewal.class))),
        route(
            "POST", DeathNotice.PATH, Access.PUBLIC, MAX_BYTES, request -> death(request, deaths)));
  }

  private static Route route(
      String method, String path, Access access, int maxBytes, Handler handler) {
    return new Route(
        method,
        path,
        access,
        maxBytes,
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

  private Object list() {
    return Map.of(
        "items",
        admission.get().tokens().all().stream().map(token -> resource(token, Map.of())).toList());
  }

  private Object create(ApiRequest request) throws IOException {
    Admission desk = admission.get();
    ObjectNode order =
        Json.MAPPER.valueToTree(new JoinMessages.TokenOrder(DEFAULT_TTL.toSeconds(), 1, "", false));
    for (Map.Entry<String, JsonNode> field : body(request).properties()) {
      if (order.replace(field.getKey(), field.getValue()) == null) {
        throw new ApiException(
            ApiError.INVALID,
            "there is no field '%s'; possible are ttlSeconds, uses, zone and authority"
                .formatted(field.getKey()));
      }
    }
    JoinToken token = desk.newToken();
    JoinTokens.Entry entry =
        desk.tokens()
            .create(
                token.secret(), read(order, JoinMessages.TokenOrder.class), request.who().name());
    return resource(entry, Map.of("token", token.text()));
  }

  private Object revoke(ApiRequest request) {
    String id = request.path("id");
    return resource(admission.get().tokens().revoke(id), Map.of());
  }

  private static Resource resource(JoinTokens.Entry token, Map<String, Object> more) {
    Map<String, Object> facts = new LinkedHashMap<>(more);
    facts.put("id", token.id());
    facts.put("expires", token.expires());
    facts.put("uses", token.uses());
    facts.put("used", token.usedBy().size());
    facts.put("zone", token.zone());
    facts.put("authority", token.authority());
    facts.put("creator", token.creator());
    return new Resource(token.id(), facts);
  }

  private Object join(ApiRequest request) throws IOException {
    Admission desk = admission.get();
    JsonNode body = body(request);
    // First, because another version may send other fields.
    JoinRules.requireVersion(body.path("version").asText(), ProgramVersion.CURRENT.toString());
    JoinMessages.Request asked = read(body, JoinMessages.Request.class);
    return asked.commit() ? desk.admit(asked) : desk.check(asked);
  }

  private static Object death(ApiRequest request, Predicate<DeathNotice> deaths) {
    if (!deaths.test(read(body(request), DeathNotice.class))) {
      throw new ApiException(
          ApiError.FORBIDDEN, "the notice is not signed by the warden of that node");
    }
    return Map.of("accepted", true);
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
