package io.mycelium.vm;

import static io.mycelium.vm.MachineRecord.text;

import io.mycelium.api.TaskId;
import io.mycelium.api.Tasks;
import io.mycelium.api.json.Json;
import io.mycelium.support.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Carries one command at a time to whoever hosts a machine, and the answer back. They go through
 * the store, so the two may be on different nodes and in different versions of the component.
 */
final class Requests {
  private static final String PREFIX = "request/";
  private static final Duration POLL = Duration.ofMillis(200);

  /** How much longer than the host the sender waits. */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  /**
   * A command.
   *
   * @param machine the machine's task, so that no later machine of the same name obeys it
   * @param to the target of a migration
   */
  record Request(TaskId sender, TaskId machine, String operation, String to, Duration limit) {
    private Map<String, Object> fields() {
      return Map.of(
          "sender",
          sender.value(),
          "machine",
          machine.value(),
          "operation",
          operation,
          "to",
          to,
          "seconds",
          limit.toSeconds());
    }

    private static Request of(Map<?, ?> fields) {
      return new Request(
          new TaskId(text(fields, "sender")),
          new TaskId(text(fields, "machine")),
          text(fields, "operation"),
          text(fields, "to"),
          Duration.ofSeconds(Long.parseLong(text(fields, "seconds"))));
    }
  }

  /** Carries out a request; a {@link MachineException} becomes the sender's error. */
  interface Handler {
    Map<String, Object> handle(Request request) throws InterruptedException;
  }

  private final MachineStore store;
  private final Tasks tasks;

  Requests(MachineStore store, Tasks tasks) {
    this.store = store;
    this.tasks = tasks;
  }

  /** The host's result; empty if no host has answered in time. */
  Optional<Map<?, ?>> ask(String name, Request request) throws InterruptedException {
    Deadline limit = Deadline.after(request.limit().plus(MARGIN));
    Optional<byte[]> stored =
        store.change(
            PREFIX + name,
            old ->
                old.filter(it -> blocks(it, request))
                    .or(() -> Optional.of(Json.bytes(request.fields()))));
    Request first = Request.of(Json.object(stored.orElseThrow()));
    if (!first.equals(request)) {
      throw new MachineException(
          "machine %s is busy with '%s' of task %s; wait for that task or cancel it"
              .formatted(name, first.operation(), first.sender()));
    }
    try {
      while (!limit.isOver()) {
        long seen = store.changes();
        Map<?, ?> fields =
            current(name).filter(it -> Request.of(it).equals(request)).orElse(Map.of());
        if (fields.get("result") instanceof Map<?, ?> result) {
          return Optional.of(result);
        }
        if (fields.get("error") instanceof String error) {
          throw new MachineException(error);
        }
        store.awaitChange(seen, POLL);
      }
      return Optional.empty();
    } finally {
      var _ =
          store.change(
              PREFIX + name, old -> old.filter(it -> !Request.of(Json.object(it)).equals(request)));
    }
  }

  /** Another request keeps its place while its sender waits for it. */
  private boolean blocks(byte[] stored, Request request) {
    Map<?, ?> fields = Json.object(stored);
    Request other = Request.of(fields);
    boolean isOver = isAnswered(fields) && other.sender().equals(other.machine());
    return !isOver && (other.equals(request) || tasks.isWanted(other.sender()));
  }

  private static boolean isAnswered(Map<?, ?> fields) {
    return fields.containsKey("result") || fields.containsKey("error");
  }

  private Optional<Map<?, ?>> current(String name) {
    return store.value(PREFIX + name).map(Json::object);
  }

  /** The request that waits for an answer; never waits. */
  Optional<Request> pending(String name) {
    return current(name).filter(fields -> !isAnswered(fields)).map(Request::of);
  }

  /** Answers the pending request for a machine, if there is one. */
  void serve(String name, TaskId machine, Handler handler) throws InterruptedException {
    Request request = pending(name).filter(it -> it.machine().equals(machine)).orElse(null);
    if (request == null) {
      return;
    }
    Map<String, Object> answer = new HashMap<>(request.fields());
    try {
      answer.put("result", handler.handle(request));
    } catch (MachineException e) {
      answer.put("error", MachineException.textOf(e));
    }
    var _ =
        store.change(
            PREFIX + name,
            old ->
                old.map(
                    it ->
                        Request.of(Json.object(it)).equals(request) && !isAnswered(Json.object(it))
                            ? Json.bytes(answer)
                            : it));
  }
}
