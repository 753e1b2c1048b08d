package io.mycelium.audit.replay;

import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A task in a replay: its summary, and the provenance that only the audit shows. */
final class PastTask implements Consumer<History.Recorded<TaskEvent, TaskState>> {
  private TaskEvent.@Nullable Submitted submitted;
  private @Nullable TaskLine line;
  private @Nullable Lease ran;

  @Override
  public void accept(History.Recorded<TaskEvent, TaskState> recorded) {
    long timeMs = recorded.envelope().time().wallMs();
    if (recorded.event() instanceof TaskEvent.Submitted event) {
      submitted = event;
      line = TaskLine.of(event, recorded.index(), timeMs);
    } else if (line != null) {
      line = line.after(recorded.event(), timeMs);
    }
    if (recorded.event() instanceof TaskEvent.Running running) {
      ran = running.leases().getFirst();
    }
  }

  /** The task with the version and the signers of the last attempt that ran. */
  Resource shown(
      TaskState.Known state,
      Supplier<ReleaseLog> releases,
      Function<TaskId, Optional<byte[]>> keys) {
    TaskEvent.Submitted first = Objects.requireNonNull(submitted);
    byte[] header = first.encryption();
    Resource task =
        RecordedViews.task(
            state,
            Objects.requireNonNull(line),
            stored ->
                header == null
                    ? stored
                    : TaskCipher.decrypted(
                        stored,
                        keys.apply(stored.task()).flatMap(key -> TaskCipher.of(key, header)),
                        TaskReply.Content.ENCRYPTED));
    Lease lease = ran;
    String signers =
        lease == null
            ? null
            : releases.get().bundle(lease.component(), lease.version()).stream()
                .flatMap(Release::bundles)
                .flatMap(bundle -> bundle.publication().signers().stream())
                .map(KeyId::hex)
                .distinct()
                .collect(Collectors.joining(", "));
    String version = lease == null ? null : lease.version().toString();
    return task.with(new TaskStatusFacts.Provenance(version, signers, first.cause().principal()));
  }
}
