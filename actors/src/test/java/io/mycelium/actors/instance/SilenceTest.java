package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.runtime.lifecycle.Lease;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** How long a holder may be silent before its lease ends. */
class SilenceTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private Lease held() {
    instance.publish("1.0.0");
    instance.acquire("backup", 1);
    instance.works();
    return instance.granted();
  }

  @Test
  void holder_thatWasSilentForTooLong_losesItsLease() {
    Lease lease = held();

    instance.sweepAfter(LiveInstance.LONG.plusMillis(1));

    assertThat(instance.state().leases()).doesNotContain(lease);
    assertThat(instance.lost).hasSize(1);
  }

  @Test
  void holder_thatWasSilentWhileNothingCouldBeStored_hasItsFullTimeAgain() {
    Lease lease = held();

    instance.cannotStore();
    instance.sweepAfter(LiveInstance.LONG.plusMillis(1));
    instance.tell(new ComponentCommand.Sweep());

    assertThat(instance.state().leases()).containsExactly(lease);
    assertThat(instance.lost).isEmpty();
  }
}
