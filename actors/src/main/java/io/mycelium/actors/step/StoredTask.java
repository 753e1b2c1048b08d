package io.mycelium.actors.step;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCauses;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.exec.KilledMarker;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A task as its events have it, which reuse reads without starting its entity.
 *
 * @param first its submission
 * @param leases all that its last attempt has held; the first is that of its own component
 * @param startedMs when that attempt began to run
 * @param changedMs when its state last changed
 * @param hiddenInput that of the attempt which has succeeded; null for none
 */
public record StoredTask(
    TaskState.Known state,
    TaskEvent.Submitted first,
    List<Lease> leases,
    long startedMs,
    long changedMs,
    @Nullable HiddenInput hiddenInput) {
  /** The task with these events; empty if there are none. */
  public static Optional<StoredTask> of(List<Envelope> events) {
    TaskState state = new TaskState.Absent();
    TaskEvent.Submitted first = null;
    List<Lease> leases = new ArrayList<>();
    long startedMs = 0;
    long changedMs = 0;
    HiddenInput hiddenInput = null;
    for (Envelope envelope : events) {
      TaskEvent event = TaskActor.EVENTS.decode(envelope.payload());
      state = state.after(event);
      changedMs = event instanceof TaskEvent.LogKept ? changedMs : envelope.time().wallMs();
      if (event instanceof TaskEvent.Submitted submitted) {
        first = submitted;
      } else if (event instanceof TaskEvent.Running running) {
        leases = new ArrayList<>(running.leases());
        startedMs = changedMs;
      } else if (event instanceof TaskEvent.Rebound rebound) {
        leases.addAll(rebound.leases());
      } else if (event instanceof TaskEvent.Adopted adopted) {
        leases.addAll(adopted.leases());
      } else if (event instanceof TaskEvent.Succeeded) {
        hiddenInput = TaskCauses.hiddenInputIn(envelope.cause()).orElse(null);
      }
    }
    return first != null && state instanceof TaskState.Known known
        ? Optional.of(new StoredTask(known, first, leases, startedMs, changedMs, hiddenInput))
        : Optional.empty();
  }

  /** Whether the task has succeeded. */
  public boolean hasSucceeded() {
    return state instanceof TaskState.Ended end && end.outcome() == TaskState.Outcome.SUCCEEDED;
  }

  /** The output files of a task that has ended, or lists of them. */
  public List<TaskFile> outputs() {
    return state instanceof TaskState.Ended end ? end.outputs() : List.of();
  }

  /** The result as it is stored, so encrypted if the task is erasable; empty without one. */
  public byte[] result() {
    byte[] result = state instanceof TaskState.Ended end ? end.result() : null;
    return result == null ? new byte[0] : result;
  }

  /** Whether the task was submitted with a key. */
  public boolean isErasable() {
    return first.encryption() != null;
  }

  /** A result as the file {@code stdout}, which a run may ask of any of its tasks. */
  public static TaskFile asFile(byte[] result) {
    return TaskFile.of(StdoutFile.NAME, InlineFiles.identify(result));
  }

  /** The file {@code stdout} that a task passes on if it has no output files; may be empty. */
  public static Optional<TaskFile> printed(List<TaskFile> outputs, byte[] result) {
    return outputs.stream().allMatch(file -> file.name().equals(KilledMarker.NAME))
        ? Optional.of(asFile(result))
        : Optional.empty();
  }
}
