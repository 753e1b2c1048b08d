package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ViewsApi.AttemptFacts;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Collects from the events of one task when each attempt waited, was placed, ran and ended. */
final class AttemptList implements Consumer<StoredRow> {
  private static final int MAX_ATTEMPTS = 100;

  private final Deque<Resource> attempts = new ArrayDeque<>();
  private boolean open;
  private Instant waitsSince = Instant.EPOCH;

  @Override
  public void accept(StoredRow row) {
    Envelope envelope = row.envelope();
    Instant time = envelope.time().wall();
    switch (TaskCipher.withoutMessage(TaskActor.EVENTS.decode(envelope.payload()))) {
      case TaskEvent.Submitted _, TaskEvent.Retried _ -> waitsSince = time;
      case TaskEvent.Placed placed -> place(placed, time);
      case TaskEvent.Running _ -> addToOpen(new AttemptFacts.Running(time));
      case TaskEvent.AttemptLost lost -> end(time, "lost", lost.reason());
      case TaskEvent.AttemptFailed failed -> end(time, "failed", failed.reason());
      case TaskEvent.Succeeded _ -> end(time, "succeeded", "");
      case TaskEvent.Failed failed -> end(time, "failed", failed.reason());
      case TaskEvent.Cancelled cancelled -> end(time, "cancelled", cancelled.reason());
      default -> {}
    }
  }

  private void place(TaskEvent.Placed placed, Instant time) {
    end(time, "moved", "");
    attempts.add(
        Resource.of(
            Long.toString(placed.attempt()),
            new AttemptFacts.Placed(placed.attempt(), placed.node().value(), waitsSince, time)));
    open = true;
    if (attempts.size() > MAX_ATTEMPTS) {
      attempts.remove();
    }
  }

  /** Ends the open attempt; a task that waits has none. */
  private void end(Instant time, String outcome, String reason) {
    if (open) {
      addToOpen(new AttemptFacts.Ended(time, outcome, reason));
      open = false;
      waitsSince = time;
    }
  }

  private void addToOpen(AttemptFacts facts) {
    if (open) {
      attempts.add(attempts.removeLast().with(facts));
    }
  }

  List<Resource> shown() {
    return List.copyOf(attempts);
  }
}
