package io.mycelium.node.api.http;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.NodesApi.Live;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.ViewsApi;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.FleetQueries;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Binds the routes of the API to a fleet. */
public final class Routes {
  private Routes() {}

  /** All routes of the API for this fleet. */
  public static List<Route> over(FleetApi fleet) {
    return Stream.of(
            AuditRoutes.over(fleet.audit()),
            ProofRoutes.over(fleet.proof()),
            RoleRoutes.over(fleet.roles()),
            SecretRoutes.over(fleet.secrets()),
            CacheRoutes.over(fleet.cache(), fleet.memory()),
            VersionRoutes.over(fleet),
            orders(fleet.commands()),
            others(fleet))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Route> orders(FleetCommands commands) {
    return List.of(
        Route.of(
            TasksApi.CANCEL_TASK,
            request -> commands.cancel(request.task(), request.who()).orThrow()),
        Route.of(
            TasksApi.RETRY_TASK,
            request ->
                commands.retry(request.task(), request.flag("force"), request.who()).orThrow()),
        Route.of(
            TasksApi.RERUN_TASK,
            request -> {
              TaskId newId = new TaskId(request.query("id", "task-" + UUID.randomUUID()));
              return commands.rerun(request.task(), newId, request.who()).orThrow();
            }),
        Route.of(
            NodesApi.DRAIN_NODE,
            request -> commands.drain(drain(request), request.who()).orThrow()),
        Route.of(
            NodesApi.RESUME_NODE,
            request ->
                commands
                    .drain(
                        DrainOrder.of(request.node(), false, request.query("id", "")),
                        request.who())
                    .orThrow()),
        Route.of(
            TasksApi.MOVE_TASK,
            request -> commands.move(request.task(), request.node(), request.who()).orThrow()),
        Route.of(
            ReleasesApi.APPEND_STATEMENT,
            (request, statement) -> commands.release(statement, request.who()).orThrow()));
  }

  private static DrainOrder drain(ApiRequest request) {
    return new DrainOrder(
        request.node(),
        true,
        request.query("id", ""),
        request.flag("move"),
        Duration.ofSeconds(request.number("timeout", DrainOrder.USUAL_TIMEOUT.toSeconds())),
        request.flag("until-empty"),
        guard(request));
  }

  private static DrainOrder.Guard guard(ApiRequest request) {
    if (request.flag("check")) {
      return DrainOrder.Guard.CHECK_ONLY;
    }
    return request.flag("force") ? DrainOrder.Guard.FORCED : DrainOrder.Guard.ENFORCED;
  }

  private static List<Route> others(FleetApi fleet) {
    FeedRoutes feed = new FeedRoutes(fleet.story());
    SubmitRoutes submits = new SubmitRoutes(fleet.commands(), System::nanoTime);
    FleetQueries queries = fleet.queries();
    return List.of(
        Route.of(NodesApi.GET_LIVENESS, _ -> new Live(true)),
        Route.responding(NodesApi.GET_READINESS, _ -> readiness(queries.readiness())),
        Route.responding(NodesApi.GET_METRICS, _ -> metrics(fleet)),
        Route.responding(AuditApi.LIST_EVENTS, feed::events),
        Route.responding(TasksApi.GET_TASK_LOG, feed::log),
        Route.responding(TasksApi.GET_TASK_INPUT, request -> input(queries, request.task())),
        Route.of(TasksApi.SEARCH_LOGS, feed::searchLogs),
        Route.responding(TasksApi.SUBMIT_TASK, request -> submit(fleet, submits, request)),
        Route.of(
            ViewsApi.MAKE_INPUT,
            (request, body) -> InputRoute.make(queries, request.component(), body)),
        Route.of(TasksApi.SUBMIT_TASKS, submits::many),
        Route.of(SecurityApi.GET_PRINCIPAL, request -> request.who()),
        Route.of(ReleasesApi.LIST_WITNESSES, _ -> queries.witnesses()),
        Route.of(ResourcesApi.LIST_STATEMENTS, request -> statements(fleet, request)),
        Route.of(
            ResourcesApi.LIST_RESOURCES,
            request -> queries.page(kind(request), ListParameters.of(request))),
        Route.responding(ResourcesApi.GET_RESOURCE, request -> describe(fleet, request)));
  }

  private static ApiResponse input(FleetQueries queries, TaskId task) {
    byte[] input =
        queries
            .input(task)
            .orElseThrow(
                () ->
                    new ApiException(
                        ApiError.NOT_FOUND,
                        "task %s is unknown, erased or archived".formatted(task)));
    return new ApiResponse.Download("application/octet-stream", out -> out.write(input));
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
    AtomicReference<Optional<Resource>> ended = new AtomicReference<>(Optional.empty());
    return new ApiResponse.Later(
        () -> ended.set(fleet.queries().awaitEnd(task, limit)),
        () ->
            ended
                .get()
                .map(ApiResponse::ok)
                .orElseGet(() -> describe(fleet, ResourceKind.TASKS, task.value())));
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

  /** Lists statements in readable form, or with {@code after}, the later ones as signed. */
  private static Report statements(FleetApi fleet, ApiRequest request) {
    String about = request.query("about", "");
    boolean outlines = request.query("outlines", "").equals("true");
    if (request.query("after", "").isEmpty()) {
      ListPage page = fleet.queries().page(ResourceKind.STATEMENTS, ListParameters.of(request));
      return new Report(Map.of(), page.items(), page.next());
    }
    long after = request.number("after", 0);
    if (after < 0) {
      throw new ApiException(
          ApiError.INVALID, "query parameter after='%d' is below 0".formatted(after));
    }
    return outlines
        ? fleet.queries().outlines(after)
        : fleet
            .queries()
            .statements(after, about.isEmpty() ? List.of() : List.of(about.split(",", -1)));
  }

  private static ApiResponse submit(FleetApi fleet, SubmitRoutes submits, ApiRequest request) {
    Optional<Duration> wait = waitOf(request);
    return submits.one(
        request,
        (task, accepted) ->
            wait.map(limit -> afterItsEnd(fleet, task, limit)).orElse(ApiResponse.ok(accepted)));
  }
}
