package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.runtime.event.Openness;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The ids of the tasks that a replay lists. Beyond the limit, it drops the task that ended first.
 * It decodes no event and keeps no summary, because every saved point has a copy. Not thread-safe.
 */
final class TaskWindow {
  private final Set<String> listed = new LinkedHashSet<>();
  private final SequencedSet<String> ended = new LinkedHashSet<>();
  private long submitted;

  /** Folds the next event of any task. */
  void add(Envelope envelope) {
    String id = envelope.persistenceId().substring(History.Kind.TASK.prefix().length());
    Openness openness = History.Kind.TASK.events().openness(envelope.payload());
    submitted += envelope.sequenceNr() == 1 ? 1 : 0;
    if (openness == Openness.CLOSED) {
      ended.add(id);
    } else if (openness == Openness.OPENED) {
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
