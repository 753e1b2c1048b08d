package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.fleet.api.Resource;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects from the events of one task when each attempt waited, was placed, ran and ended. */
final class AttemptList implements Consumer<StoredRow> {
  private static final int MAX_ATTEMPTS = 100;

  private final Deque<Map<String, Object>> attempts = new ArrayDeque<>();
  private Map<String, Object> open = new LinkedHashMap<>();
  private String waitsSince = "";

  @Override
  public void accept(StoredRow row) {
    Envelope envelope = row.envelope();
    String time = envelope.time().wall().toString();
    switch (TaskActor.EVENTS.decode(envelope.payload())) {
      case TaskEvent.Submitted _, TaskEvent.Retried _ -> waitsSince = time;
      case TaskEvent.Placed placed -> place(placed, time);
      case TaskEvent.Running _ -> open.put("running", time);
      case TaskEvent.AttemptLost lost -> end(time, "lost", lost.reason());
      case TaskEvent.Succeeded _ -> end(time, "succeeded", "");
      case TaskEvent.Failed failed -> end(time, "failed", failed.reason());
      case TaskEvent.Cancelled cancelled -> end(time, "cancelled", cancelled.reason());
      default -> {}
    }
  }

  private void place(TaskEvent.Placed placed, String time) {
    end(time, "moved", "");
    open.put("attempt", placed.attempt());
    open.put("node", placed.node().value());
    open.put("waiting", waitsSince);
    open.put("placed", time);
    attempts.add(open);
    if (attempts.size() > MAX_ATTEMPTS) {
      attempts.remove();
    }
  }

  /** Ends the open attempt; a task that waits has none. */
  private void end(String time, String outcome, String reason) {
    if (!open.isEmpty()) {
      open.putAll(Map.of("ended", time, "outcome", outcome, "reason", reason));
      open = new LinkedHashMap<>();
      waitsSince = time;
    }
  }

  List<Resource> shown() {
    return attempts.stream()
        .map(facts -> new Resource(String.valueOf(facts.get("attempt")), facts))
        .toList();
  }
}
