package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Lease;
import org.junit.jupiter.api.Test;

final class BacklogTest {
  private static final Lease LEASE =
      new Lease(
          new TaskId("t"),
          1,
          new NodeId("ab".repeat(32)),
          new ComponentId("c"),
          Version.parse("1.0.0"),
          1,
          1,
          1);
  private static final ComponentCommand RENEW = new ComponentCommand.Renew(LEASE, null);

  private long nanos;
  private final Backlog backlog = new Backlog(() -> nanos);

  @Test
  void renewal_thatWaits_keepsItsLeaseAndIsNotQueuedAgain() {
    assertThat(backlog.admits(RENEW)).isTrue();
    assertThat(backlog.admits(RENEW)).isFalse();
    assertThat(backlog.renews(LEASE)).isTrue();

    backlog.taken(RENEW);

    assertThat(backlog.renews(LEASE)).isFalse();
    assertThat(backlog.admits(RENEW)).isTrue();
  }

  @Test
  void repetition_afterARestartOrALongWait_passes() {
    assertThat(backlog.admits(RENEW)).isTrue();
    backlog.clear();
    assertThat(backlog.admits(RENEW)).isTrue();
    nanos += Backlog.MAX_WAIT.toNanos();
    assertThat(backlog.admits(RENEW)).isTrue();
  }

  @Test
  void command_thatIsSentOnce_isNeverDropped() {
    assertThat(backlog.admits(new ComponentCommand.Lost(1))).isTrue();
    assertThat(backlog.admits(new ComponentCommand.Lost(1))).isTrue();
  }

  @Test
  void renewal_thatWasDroppedAndNotRepeated_keepsNoLeaseForEver() {
    assertThat(backlog.admits(RENEW)).isTrue();
    nanos += 2 * Backlog.MAX_WAIT.toNanos();

    backlog.taken(new ComponentCommand.Sweep());

    assertThat(backlog.renews(LEASE)).isFalse();
  }
}
