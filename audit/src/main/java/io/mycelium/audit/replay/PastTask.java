package io.mycelium.audit.replay;

import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects, during the replay of a task, what its state does not keep. */
final class PastTask implements Consumer<History.Recorded<TaskEvent, TaskState>> {
  private String node = "";
  private String lostBecause = "";
  private String principal = "";
  private Instant submitted = Instant.EPOCH;
  private Instant ended = Instant.EPOCH;
  private @Nullable Lease ran;
  private byte @Nullable [] encryption;

  @Override
  public void accept(History.Recorded<TaskEvent, TaskState> recorded) {
    switch (recorded.event()) {
      case TaskEvent.Submitted event -> {
        submitted = recorded.time();
        principal = event.cause().principal();
        encryption = event.encryption();
      }
      case TaskEvent.Placed placed -> at(placed.node().value(), "");
      case TaskEvent.Running running -> ran = running.leases().getFirst();
      case TaskEvent.AttemptLost lost -> at("", lost.reason());
      case TaskEvent.AttemptFailed failed -> at("", failed.reason());
      case TaskEvent.Retried _ -> at("", "");
      case TaskEvent.Outcome _ -> ended = recorded.time();
      default -> {}
    }
  }

  private void at(String placedOn, String reason) {
    node = placedOn;
    lostBecause = reason;
  }

  /** The task with the version and the signers of the last attempt that ran. */
  Resource shown(
      TaskState.Known state,
      Supplier<ReleaseLog> releases,
      Function<TaskId, Optional<byte[]>> keys) {
    byte[] header = encryption;
    Resource task =
        RecordedViews.task(
            state,
            node,
            lostBecause,
            submitted,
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
                .flatMap(bundle -> bundle.verified().signers().stream())
                .map(KeyId::hex)
                .distinct()
                .collect(Collectors.joining(", "));
    return task.with(
            new TaskStatusFacts.Listed(
                state.order().body().work().operation(),
                state instanceof TaskState.Ended ? ended : null))
        .with(
            new TaskStatusFacts.Provenance(
                lease == null ? null : lease.version().toString(), signers, principal));
  }
}
