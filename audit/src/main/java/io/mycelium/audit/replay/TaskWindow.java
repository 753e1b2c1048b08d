package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/** The tasks that a list of the past shows; those that ended first make room. Not thread-safe. */
final class TaskWindow {
  private static final Set<String> ENDS = Set.of("task.succeeded", "task.failed", "task.cancelled");

  private final Set<String> listed = new LinkedHashSet<>();
  private final SequencedSet<String> ended = new LinkedHashSet<>();
  private long submitted;

  /** Folds the next event of any task. */
  void add(Envelope envelope) {
    String id = envelope.persistenceId().substring(History.Kind.TASK.prefix().length());
    if (envelope.sequenceNr() == 1) {
      submitted++;
      listed.add(id);
    } else if (ENDS.contains(envelope.payload().type())) {
      ended.add(id);
    } else if (envelope.payload().type().equals("task.retried")) {
      ended.remove(id);
      listed.add(id);
    }
    while (listed.size() > PastFleet.MAX_TASKS && !ended.isEmpty()) {
      listed.remove(ended.removeFirst());
    }
  }

  /** The listed tasks, in the order of their submission. */
  List<String> ids() {
    return listed.stream().limit(PastFleet.MAX_TASKS).toList();
  }

  /** The ids of the tasks that have not ended. */
  List<String> openIds() {
    return listed.stream().filter(id -> !ended.contains(id)).limit(PastFleet.MAX_TASKS).toList();
  }

  /** The number of all tasks, listed or not. */
  long submitted() {
    return submitted;
  }

  void addAll(TaskWindow other) {
    listed.addAll(other.listed);
    ended.addAll(other.ended);
    submitted += other.submitted;
  }

  void write(SavedOutput out) {
    out.number(submitted).each(listed, out::sharedText).each(ended, out::sharedText);
  }

  void read(SavedInput in) {
    submitted = in.number();
    in.each(() -> listed.add(in.sharedText()));
    in.each(() -> ended.add(in.sharedText()));
  }
}
