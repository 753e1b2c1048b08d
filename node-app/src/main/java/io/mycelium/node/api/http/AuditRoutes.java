package io.mycelium.node.api.http;

import io.mycelium.api.Version;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.replay.Trails;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AttestApi;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The routes below {@code /v1/audit}. A caller that accepts server-sent events gets {@code
 * progress} events, then one {@code result} or {@code error}; any other gets the result as JSON.
 */
final class AuditRoutes {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  private AuditRoutes() {}

  static List<Route> over(FleetAudit audit) {
    Stream<Route> ofKinds =
        Trails.ALL.stream()
            .map(trail -> query(trail.operation(), audit, request -> why(trail.kind(), request)));
    return Stream.concat(others(audit), ofKinds).toList();
  }

  private static Stream<Route> others(FleetAudit audit) {
    return Stream.of(
        query(AuditApi.GET_FLEET_AT, audit, AuditRoutes::at),
        query(AuditApi.DIFF_FLEET, audit, AuditRoutes::diff),
        query(AuditApi.EXPLAIN_TASK, audit, AuditRoutes::whyTask),
        query(AuditApi.EXPLAIN_NODE, audit, AuditRoutes::whyNode),
        query(AuditApi.EXPLAIN_INSTANCE, audit, AuditRoutes::whyInstance),
        query(AuditApi.EXPLAIN_FILE, audit, AuditRoutes::whyFile),
        query(AttestApi.ATTEST_FILE, audit, request -> attest(request, true, "digest")),
        query(AttestApi.ATTEST_TASK, audit, request -> attest(request, false, "task")),
        query(
            AuditApi.EXPLAIN_SETTING,
            audit,
            request ->
                new AuditQuery.WhySetting(request.query("key", ""), request.timeOrNow("at"))),
        query(AuditApi.LIST_LIBRARIES, audit, _ -> new AuditQuery.Libraries()),
        query(
            AuditApi.GET_EXPOSURE,
            audit,
            request ->
                new AuditQuery.Exposure(
                    List.of(request.query("purls", "").split(" ")), request.timeOrNow("at"))),
        query(AuditApi.REPLAY_WHAT_IF, audit, AuditRoutes::whatIf));
  }

  private static AuditQuery at(ApiRequest request) {
    return new AuditQuery.At(
        request.timeOrNow("time"),
        AuditQuery.kinds(request.query("kind", "")),
        request.query("name", ""),
        isSet(request, "open"));
  }

  private static boolean isSet(ApiRequest request, String flag) {
    return request.query(flag, "false").equalsIgnoreCase("true");
  }

  private static AuditQuery diff(ApiRequest request) {
    return new AuditQuery.Diff(request.timeOrNow("from"), request.timeOrNow("to"));
  }

  private static AuditQuery whyTask(ApiRequest request) {
    return new AuditQuery.WhyTask(request.task(), request.timeOrNow("at"), isSet(request, "all"));
  }

  private static AuditQuery whyNode(ApiRequest request) {
    return new AuditQuery.WhyNode(request.path("node"), request.timeOrNow("at"));
  }

  private static AuditQuery whyInstance(ApiRequest request) {
    String version = request.query("version", "");
    return new AuditQuery.WhyInstance(
        request.path("node"),
        request.component(),
        request.timeOrNow("at"),
        version.isEmpty() ? null : Version.parse(version));
  }

  private static AuditQuery why(ResourceKind kind, ApiRequest request) {
    return new AuditQuery.WhyResource(kind, request.path(kind.singular()), request.timeOrNow("at"));
  }

  private static AuditQuery whyFile(ApiRequest request) {
    return new AuditQuery.WhyFile(
        request.path("digest"), request.timeOrNow("at"), isSet(request, "all"));
  }

  private static AuditQuery attest(ApiRequest request, boolean isFile, String placeholder) {
    return new AuditQuery.Attest(
        isFile,
        request.path(placeholder),
        !request.flag("no-arguments"),
        !request.flag("stop-at-uploads"),
        request.who());
  }

  private static AuditQuery whatIf(ApiRequest request) {
    return AuditQuery.WhatIf.parse(
        request.query("retention", ""),
        request.query("memory-limit", ""),
        request.query("idle-grace", ""),
        request.timeOrNow("at"));
  }

  private static Route query(
      Operation<Void, ?> operation, FleetAudit audit, Function<ApiRequest, AuditQuery> reader) {
    return Route.responding(
        operation,
        request -> {
          AuditQuery query = reader.apply(request);
          return withProgress(request, progress -> audit.answer(query, progress));
        });
  }

  /** Runs long work that reports how many events it has read. */
  static ApiResponse withProgress(ApiRequest request, Function<LongConsumer, Object> work) {
    return request.streaming()
        ? new ApiResponse.Stream(sink -> stream(sink, work))
        : ApiResponse.ok(work.apply(_ -> {}));
  }

  private static void stream(ApiResponse.EventSink sink, Function<LongConsumer, Object> work)
      throws IOException {
    try {
      sink.event("", "result", Map.of("result", work.apply(progress(sink))));
    } catch (AuditException e) {
      Map<String, String> error =
          Map.of("code", ApiError.of(e.reason()).code(), "message", String.valueOf(e.getMessage()));
      sink.event("", "error", Map.of("error", error));
    } catch (UncheckedIOException e) {
      throw new IOException("the audit was aborted", e);
    }
  }

  /** A write fails when the caller has gone, which ends the work. */
  private static LongConsumer progress(ApiResponse.EventSink sink) {
    AtomicLong sentAtNanos = new AtomicLong(System.nanoTime());
    return events -> {
      if (System.nanoTime() - sentAtNanos.get() >= PROGRESS_INTERVAL.toNanos()) {
        sentAtNanos.set(System.nanoTime());
        try {
          sink.event("", "progress", Map.of("events", events));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }
}
