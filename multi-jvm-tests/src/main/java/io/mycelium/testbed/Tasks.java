package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Submits and tracks a fleet's tasks through any ready node, or through a given one. */
public final class Tasks {
  private static final Set<String> OVER = Set.of("succeeded", "failed", "cancelled");

  private final Supplier<NodeApi> anyReady;

  Tasks(Supplier<NodeApi> anyReady) {
    this.anyReady = anyReady;
  }

  /** Submits a task to one node, without retries. */
  public NodeApi.Reply offer(FleetNode node, TaskOrder task) {
    return node.api().post("/v1/tasks", task.body());
  }

  /** Submits a task to the node of one host, without retries. */
  public NodeApi.Reply offer(HostNode node, TaskOrder task) {
    return node.api().post("/v1/tasks", task.body());
  }

  /** Submits a task and returns its id; retries with that id while the fleet is unavailable. */
  public String submit(TaskOrder task) {
    return Waiting.awaitPresent(
        "the submission of " + task.id(),
        Waiting.LIMIT,
        () -> {
          NodeApi.Reply reply = anyReady.get().post("/v1/tasks", task.body());
          if (!reply.isDone() && !reply.isUnavailable()) {
            throw new FleetException("task %s is refused: %s".formatted(task.id(), reply));
          }
          return reply.isDone() ? Optional.of(task.id()) : Optional.empty();
        });
  }

  /** Submits a task and waits for its success; returns its result. */
  public JsonNode run(TaskOrder task) {
    return result(awaitSuccess(submit(task)));
  }

  /** The result of a task that has succeeded. */
  public static JsonNode result(JsonNode task) {
    // A long result is only in Base64.
    JsonNode encoded = task.path("result-base64");
    return Json.parse(
        encoded.isTextual()
            ? new String(Base64.getDecoder().decode(encoded.asText()), StandardCharsets.UTF_8)
            : task.path("result").asText());
  }

  /** The facts of a task from any ready node; empty if the request fails. */
  public Optional<JsonNode> described(String id) {
    NodeApi.Reply reply = anyReady.get().get("/v1/tasks/" + id);
    return reply.isDone() ? Optional.of(reply.body().path("facts")) : Optional.empty();
  }

  /** Waits until a task's facts match, and returns them; throws if the task ends first. */
  public JsonNode await(String id, String what, Duration limit, Predicate<JsonNode> wanted) {
    return Waiting.awaitPresent(
        "task %s to be %s".formatted(id, what),
        limit,
        () -> described(id).filter(task -> wanted.test(task) || isOver(id, what, task)));
  }

  private static boolean isOver(String id, String what, JsonNode task) {
    if (OVER.contains(task.path("state").asText())) {
      throw new FleetException("task %s can no longer become %s: %s".formatted(id, what, task));
    }
    return false;
  }

  /** Waits until a task runs and has reported progress. */
  public JsonNode awaitProgress(String id) {
    return await(
        id,
        "in progress",
        Waiting.LIMIT,
        task ->
            task.path("state").asText().equals("running") && task.path("progress").asDouble() > 0);
  }

  /** Waits until a task has succeeded. */
  public JsonNode awaitSuccess(String id) {
    return await(
        id, "succeeded", Waiting.LIMIT, task -> task.path("state").asText().equals("succeeded"));
  }

  /** Tells a running task to stop. */
  public void cancel(String id) {
    NodeApi.Reply reply = anyReady.get().post("/v1/tasks/" + id + "/cancel");
    if (!reply.isDone()) {
      throw new FleetException("task %s can't be cancelled: %s".formatted(id, reply));
    }
  }
}
