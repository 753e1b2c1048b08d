package io.mycelium.node.api.http;

import static io.mycelium.node.api.http.Access.OPERATOR;
import static io.mycelium.node.api.http.Access.PUBLIC;
import static io.mycelium.node.api.http.Access.VIEWER;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskJson;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.node.api.FleetApi;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The route table: the API's methods and paths, each with its required access and handler. */
public final class Routes {
  /** The size limit of a signed statement, the same as the release log's. */
  public static final int MAX_STATEMENT_BYTES = SignedStatement.MAX_BYTES;

  /** The size limit of a task submission: its input in base64 plus the other fields. */
  public static final int MAX_TASK_BYTES = TaskContext.MAX_INPUT_BYTES * 2;

  private Routes() {}

  /** All routes of the API for this fleet. */
  public static List<Route> over(FleetApi fleet) {
    // The audit comes first, because /v1/{kind}/{name} would match its paths too.
    return Stream.of(
            AuditRoutes.over(fleet.audit()),
            ProofRoutes.over(fleet.proof()),
            ResidentRoutes.over(fleet.commands()),
            RoleRoutes.over(fleet.roles()),
            SecretRoutes.over(fleet.secrets()),
            current(fleet))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Route> current(FleetApi fleet) {
    FeedRoutes feed = new FeedRoutes(fleet.story());
    CacheRoutes cache = new CacheRoutes(fleet.cache());
    return List.of(
        get("/health/live", PUBLIC, request -> ApiResponse.ok(Map.of("live", true))),
        get("/health/ready", PUBLIC, request -> readiness(fleet.queries().readiness())),
        get("/metrics", VIEWER, request -> metrics(fleet)),
        get("/v1/events", VIEWER, feed::events),
        get("/v1/tasks/{task}/log", VIEWER, feed::log),
        get("/v1/whoami", VIEWER, request -> ApiResponse.ok(request.who())),
        get("/v1/statements", VIEWER, request -> statements(fleet, request)),
        get("/v1/witnesses", VIEWER, request -> ApiResponse.ok(fleet.queries().witnesses())),
        post("/v1/releases", MAX_STATEMENT_BYTES, request -> release(fleet, request)),
        post("/v1/tasks", MAX_TASK_BYTES, request -> submit(fleet, request)),
        post("/v1/tasks/{task}/cancel", 0, request -> cancel(fleet, request)),
        post("/v1/tasks/{task}/retry", 0, request -> retry(fleet, request)),
        post("/v1/nodes/{node}/drain", 0, request -> drain(fleet, request, true)),
        post("/v1/nodes/{node}/resume", 0, request -> drain(fleet, request, false)),
        get("/v1/cache", VIEWER, cache::list),
        get("/v1/cache/plan", VIEWER, cache::plan),
        post("/v1/cache/{bundle}/pin", 0, cache::pin),
        post("/v1/cache/{bundle}/unpin", 0, cache::unpin),
        post("/v1/cache/{bundle}/remove", 0, cache::remove),
        get("/v1/memory", VIEWER, request -> ApiResponse.ok(fleet.memory().slots())),
        post("/v1/memory/measure", 0, request -> outcome(fleet.memory().measure(request.who()))),
        post(
            "/v1/components/{component}/policy",
            VersionJson.MAX_BYTES,
            request -> policy(fleet, request)),
        post(
            "/v1/components/{component}/pin",
            VersionJson.MAX_BYTES,
            request -> pin(fleet, request)),
        post(
            "/v1/components/{component}/unpin",
            VersionJson.MAX_BYTES,
            request -> unpin(fleet, request)),
        post(
            "/v1/components/{component}/preheat",
            VersionJson.MAX_BYTES,
            request -> preheat(fleet, request)),
        get("/v1/components/{component}/rollout", VIEWER, request -> rolloutStatus(fleet, request)),
        post(
            "/v1/components/{component}/rollout",
            VersionJson.MAX_BYTES,
            request -> rollout(fleet, request)),
        post(
            "/v1/components/{component}/rollout/abort", 0, request -> abortRollout(fleet, request)),
        get("/v1/{kind}", VIEWER, request -> list(fleet, request)),
        get("/v1/{kind}/{name}", VIEWER, request -> describe(fleet, request)));
  }

  private static Route get(String template, Access access, Route.Handler handler) {
    return new Route("GET", template, access, 0, handler);
  }

  private static Route post(String template, int maxBodyBytes, Route.Handler handler) {
    return new Route("POST", template, OPERATOR, maxBodyBytes, handler);
  }

  private static ApiResponse readiness(Readiness readiness) {
    return new ApiResponse.Json(readiness.ready() ? 200 : 503, readiness);
  }

  private static ApiResponse metrics(FleetApi fleet) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create()
          .write(text, fleet.queries().metrics(), EscapingScheme.UNDERSCORE_ESCAPING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ApiResponse.Text(
        200, PrometheusTextFormatWriter.CONTENT_TYPE, text.toString(StandardCharsets.UTF_8));
  }

  private static ApiResponse list(FleetApi fleet, ApiRequest request) {
    return ApiResponse.ok(fleet.queries().page(kind(request), ListParameters.of(request)));
  }

  private static ApiResponse describe(FleetApi fleet, ApiRequest request) {
    ResourceKind kind = kind(request);
    String name = request.path("name");
    return waitOf(request)
        .filter(_ -> kind == ResourceKind.TASKS)
        .map(limit -> afterItsEnd(fleet, new TaskId(name), limit))
        .orElseGet(() -> describe(fleet, kind, name));
  }

  private static Optional<Duration> waitOf(ApiRequest request) {
    Optional<Duration> limit =
        Optional.ofNullable(request.query().get(Protocol.WAIT)).map(Durations::parse);
    if (limit
        .filter(each -> each.isNegative() || each.compareTo(Protocol.MAX_WAIT) > 0)
        .isPresent()) {
      throw new IllegalArgumentException(
          "wait is '%s'; give 0s to %s, and repeat the request to wait longer"
              .formatted(request.query(Protocol.WAIT, ""), Durations.text(Protocol.MAX_WAIT)));
    }
    return limit;
  }

  private static ApiResponse afterItsEnd(FleetApi fleet, TaskId task, Duration limit) {
    return new ApiResponse.Later(
        () -> fleet.queries().awaitEnd(task, limit),
        () -> describe(fleet, ResourceKind.TASKS, task.value()));
  }

  private static ApiResponse describe(FleetApi fleet, ResourceKind kind, String name) {
    return fleet
        .queries()
        .describe(kind, name)
        .map(ApiResponse::ok)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there is no '%s' in %s".formatted(name, kind.path())));
  }

  private static ResourceKind kind(ApiRequest request) {
    String name = request.path("kind");
    return ResourceKind.named(name)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND,
                    "'%s' is none of %s".formatted(name, ResourceKind.names())));
  }

  private static ApiResponse release(FleetApi fleet, ApiRequest request) {
    return outcome(fleet.commands().release(request.body(), request.who()));
  }

  /** Lists statements in readable form, or with {@code after}, the later ones as signed. */
  private static ApiResponse statements(FleetApi fleet, ApiRequest request) {
    if (request.query("after", "").isEmpty()) {
      ListPage page = fleet.queries().page(ResourceKind.STATEMENTS, ListParameters.of(request));
      Map<String, Object> answer = new LinkedHashMap<>(Map.of("facts", Map.of()));
      answer.put("items", page.items());
      if (!page.next().isEmpty()) {
        answer.put("next", page.next());
      }
      return ApiResponse.ok(answer);
    }
    long after = request.number("after", 0);
    if (after < 0) {
      throw new ApiException(
          ApiError.INVALID, "query parameter after='%d' is below 0".formatted(after));
    }
    return ApiResponse.ok(fleet.queries().statements(after));
  }

  private static ApiResponse submit(FleetApi fleet, ApiRequest request) {
    Optional<Duration> wait = waitOf(request);
    TaskSubmission task = TaskJson.read(request.body()).traced(request.traceparent());
    ApiResponse accepted = outcome(fleet.commands().submit(task, request.who()));
    return wait.map(limit -> afterItsEnd(fleet, task.id(), limit)).orElse(accepted);
  }

  private static ApiResponse cancel(FleetApi fleet, ApiRequest request) {
    return outcome(fleet.commands().cancel(new TaskId(request.path("task")), request.who()));
  }

  private static ApiResponse retry(FleetApi fleet, ApiRequest request) {
    return outcome(fleet.commands().retry(new TaskId(request.path("task")), request.who()));
  }

  private static ApiResponse drain(FleetApi fleet, ApiRequest request, boolean drained) {
    NodeId node = new NodeId(request.path("node"));
    return outcome(fleet.commands().drain(node, drained, request.who()));
  }

  private static ApiResponse policy(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet
            .commands()
            .policy(VersionJson.policy(request.path("component"), request.body()), request.who()));
  }

  private static ApiResponse pin(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet
            .commands()
            .pin(VersionJson.pin(request.path("component"), request.body()), request.who()));
  }

  private static ApiResponse unpin(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet
            .commands()
            .pin(VersionJson.unpin(request.path("component"), request.body()), request.who()));
  }

  private static ApiResponse preheat(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet
            .commands()
            .preheat(
                VersionJson.preheat(request.path("component"), request.body()), request.who()));
  }

  private static ApiResponse rollout(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet
            .commands()
            .rollout(
                VersionJson.rollout(request.path("component"), request.body()), request.who()));
  }

  private static ApiResponse abortRollout(FleetApi fleet, ApiRequest request) {
    return outcome(
        fleet.commands().abortRollout(new ComponentId(request.path("component")), request.who()));
  }

  private static ApiResponse rolloutStatus(FleetApi fleet, ApiRequest request) {
    String component = request.path("component");
    return fleet
        .queries()
        .rollout(new ComponentId(component))
        .map(ApiResponse::ok)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there was no rollout of '%s'".formatted(component)));
  }

  static ApiResponse outcome(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done(var result) -> ApiResponse.ok(result);
      case Outcome.Refused(var reason, String message) ->
          throw new ApiException(ApiError.of(reason), message);
    };
  }
}
