package io.mycelium.node.api.http;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.BatchAnswer;
import io.mycelium.fleet.routes.TasksApi.Submitted;
import io.mycelium.fleet.routes.TasksApi.TaskBatch;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import io.mycelium.node.api.FleetCommands;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that submit tasks, one or many at a time. */
final class SubmitRoutes {
  /** The most tasks of all batches that this node submits at the same time. */
  private static final int MAX_CONCURRENT = 64;

  /** A batch begins no task after this time, so that its answer comes before a client gives up. */
  private static final Duration BATCH_LIMIT = Duration.ofSeconds(20);

  /** A batch holds one of the node's permits for requests, which others need too. */
  private static final int MAX_BATCHES = 16;

  private final FleetCommands commands;
  private final LongSupplier nanos;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);
  private final Semaphore batches = new Semaphore(MAX_BATCHES);

  SubmitRoutes(FleetCommands commands, LongSupplier nanos) {
    this.commands = commands;
    this.nanos = nanos;
  }

  /** Submits the task of a request, after its delay; {@code answer} gets the accepted task. */
  ApiResponse one(ApiRequest request, BiFunction<TaskId, Resource, ApiResponse> answer) {
    TaskSubmission task =
        TasksApi.SUBMIT_TASK
            .request()
            .read(request.body())
            .submission()
            .traced(request.traceparent());
    Supplier<ApiResponse> submit =
        () -> {
          // With the option reuse, the task has another id than its request.
          Resource accepted = commands.submit(task, request.who()).orThrow();
          return answer.apply(new TaskId(accepted.name()), accepted);
        };
    Supplier<ApiResponse> submitLater =
        () -> {
          requireValid(request);
          return submit.get();
        };
    return commands
        .delayOf(task)
        .<ApiResponse>map(delay -> new ApiResponse.Later(delay, submitLater))
        .orElseGet(submit);
  }

  /** A revocation closes the request's connection, which does not stop its handler. */
  private static void requireValid(ApiRequest request) {
    if (!request.stillValid().getAsBoolean()) {
      throw new ApiException(
          ApiError.UNAUTHENTICATED,
          "the token was revoked, or the login ended, before the task was submitted");
    }
  }

  /** Submits the tasks of a batch side by side, but each after its predecessors. */
  BatchAnswer many(ApiRequest request, TaskBatch batch) {
    int size = batch.tasks().size();
    if (size == 0 || size > TasksApi.MAX_BATCH_TASKS) {
      throw new ApiException(
          ApiError.INVALID,
          "the field 'tasks' has %d tasks; send 1 to %d with each request"
              .formatted(size, TasksApi.MAX_BATCH_TASKS));
    }
    if (!batches.tryAcquire()) {
      throw new ApiException(
          ApiError.OVERLOADED,
          "this node has reached its limit of %d concurrent batches; try again"
              .formatted(MAX_BATCHES));
    }
    try {
      return submitAll(request, batch);
    } finally {
      batches.release();
    }
  }

  private BatchAnswer submitAll(ApiRequest request, TaskBatch batch) {
    long end = nanos.getAsLong() + BATCH_LIMIT.toNanos();
    BatchOrder order = new BatchOrder(batch.tasks());
    Map<Integer, CompletableFuture<Submitted>> answers = new TreeMap<>();
    for (int index : order.indexes()) {
      TaskBody task = batch.tasks().get(index);
      answers.put(
          index,
          order.predecessors(index).stream()
              .map(before -> Objects.requireNonNull(answers.get(before)).join())
              .filter(before -> !before.wasAccepted())
              .findFirst()
              .map(before -> CompletableFuture.completedFuture(withoutPredecessor(task, before)))
              .orElseGet(() -> begin(task, request, end)));
    }
    return new BatchAnswer(answers.values().stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Submitted> begin(TaskBody task, ApiRequest request, long endNanos) {
    return request.connected().getAsBoolean() && acquire(endNanos - nanos.getAsLong())
        ? CompletableFuture.supplyAsync(() -> submit(task, request), Thread::startVirtualThread)
            .whenComplete((_, _) -> permits.release())
        : CompletableFuture.completedFuture(notBegun(task));
  }

  /** Has the predecessor's code, so that a client repeats both or neither. */
  private static Submitted withoutPredecessor(TaskBody task, Submitted predecessor) {
    return new Submitted(
        task.id(),
        null,
        predecessor.code(),
        "its predecessor %s was not accepted; see the answer for that task"
            .formatted(predecessor.id()));
  }

  private boolean acquire(long leftNanos) {
    try {
      return leftNanos > 0 && permits.tryAcquire(leftNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Submitted submit(TaskBody body, ApiRequest request) {
    try {
      TaskSubmission task = body.submission().traced(request.traceparent());
      commands.delayOf(task).ifPresent(Runnable::run);
      requireValid(request);
      Resource accepted = commands.submit(task, request.who()).orThrow();
      return new Submitted(
          accepted.name(), String.valueOf(accepted.facts().get("state")), null, null);
    } catch (ApiException e) {
      return refused(body, e.error(), e.getMessage());
    } catch (IllegalArgumentException e) {
      return refused(body, ApiError.INVALID, e.getMessage());
    } catch (UnavailableException e) {
      return refused(body, ApiError.UNAVAILABLE, e.getMessage());
    }
  }

  private static Submitted notBegun(TaskBody task) {
    return refused(
        task,
        ApiError.OVERLOADED,
        "the node did not get to this task within %s; submit it again"
            .formatted(Durations.text(BATCH_LIMIT)));
  }

  private static Submitted refused(TaskBody task, ApiError error, @Nullable String message) {
    return new Submitted(task.id(), null, error.code(), message);
  }
}
