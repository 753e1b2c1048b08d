package io.mycelium.node.erasure;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the requests to erase. One that finds the work under way reports its progress. */
final class ErasureRoutes {

  private final Targets targets;
  private final TaskEraser eraser;
  private final Function<String, ErasureLog> logs;
  private final BiConsumer<ScheduleName, Cause> removal;
  private final Delays delays;
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  /**
   * How long a request and an outcome wait.
   *
   * @param answer the time after which a request reports the progress
   * @param expiry drops an outcome that nobody fetches, which must not answer for later work
   */
  record Delays(Duration answer, Executor expiry) {
    static final Delays DEFAULT =
        new Delays(Duration.ofSeconds(5), CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES));
  }

  private record Run(CompletableFuture<TasksApi.ErasureFacts> end, Tally tally) {}

  /**
   * The routes of one member.
   *
   * @param logs the log of erasures, written in the name of a principal
   * @param removal removes a schedule if it exists; blocks
   */
  ErasureRoutes(
      Targets targets,
      TaskEraser eraser,
      Function<String, ErasureLog> logs,
      BiConsumer<ScheduleName, Cause> removal,
      Delays delays) {
    this.delays = delays;
    this.targets = targets;
    this.eraser = eraser;
    this.logs = logs;
    this.removal = removal;
  }

  List<Route> routes() {
    return List.of(
        Route.of(
            TasksApi.ERASE_TASK,
            request -> {
              TaskId task = new TaskId(request.path("task"));
              boolean all = request.flag("all");
              return answer("task", task.value(), request, () -> targets.task(task, all));
            }),
        Route.of(
            JobsApi.ERASE_JOB,
            request -> {
              JobName job = new JobName(request.path("job"));
              boolean all = request.flag("all");
              return answer("job", job.value(), request, () -> targets.job(job, all));
            }),
        Route.of(
            SchedulesApi.ERASE_SCHEDULE,
            request -> {
              ScheduleName name = new ScheduleName(request.path("schedule"));
              return answer("schedule", name.value(), request, () -> removed(name, request));
            }));
  }

  /** A run may begin for as long as the schedule has keys, so the last search follows their end. */
  private Target removed(ScheduleName name, ApiRequest request) {
    Target before = targets.schedule(name, request.flag("all"));
    String who = request.who().name();
    logs.apply(who).request(List.of(before.id()), List.of());
    removal.accept(name, new Cause(who, "erase-schedule", null, UUID.randomUUID().toString()));
    before.destroyPlans().run();
    // The sealed files were searched before anything was erased.
    return targets.schedule(name, true);
  }

  private Resource answer(String kind, String name, ApiRequest request, Supplier<Target> target) {
    String what = kind + " " + name;
    String key = what + " " + request.flag("all");
    Run run = runs.computeIfAbsent(key, _ -> start(target, logs.apply(request.who().name())));
    boolean ended =
        run.end()
            .handle((_, _) -> true)
            .completeOnTimeout(false, delays.answer().toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!ended) {
      var _ = run.end().whenCompleteAsync((_, _) -> runs.remove(key, run), delays.expiry());
      return Resource.of(name, run.tally().progress());
    }
    runs.remove(key, run);
    if (run.end().state() == Future.State.SUCCESS) {
      return Resource.of(name, run.end().resultNow());
    }
    Throwable failure = run.end().exceptionNow();
    throw failure instanceof ApiException refusal
        ? refusal
        : new UnavailableException(
            "%s is not wholly erased (%s); repeat the command"
                .formatted(what, failure.getMessage()),
            failure);
  }

  private Run start(Supplier<Target> find, ErasureLog log) {
    Tally tally = new Tally();
    return new Run(
        CompletableFuture.supplyAsync(
            () -> {
              Target target = find.get();
              eraser.erase(target, log, tally);
              return tally.result(target.notes());
            },
            Thread::startVirtualThread),
        tally);
  }
}
