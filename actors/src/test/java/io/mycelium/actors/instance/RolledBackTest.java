package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules go back to an older version while a long task holds a newer one. */
class RolledBackTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Version OLD = Version.parse("1.0.0");

  private final LiveInstance instance = new LiveInstance(ACTORS);
  private Lease lease;

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void newOneIsHeld() {
    instance.usedOnce("1.0.0");
    instance.publish("1.1.0");
    instance.acquire("long", 1);
    instance.works();
    lease = instance.granted();
    assertThat(lease.generation()).isEqualTo(2);
  }

  private void rollsBack() {
    instance.releases.pin(OLD);
    instance.sweepAfter(Duration.ZERO);
  }

  private Slot.Phase held() {
    return instance.state().slot(2).orElseThrow().phase();
  }

  @Test
  void oldVersion_isLoadedOnce_thenTheNewOneDrainsAndEnds() {
    rollsBack();
    assertThat(instance.last().version()).isEqualTo(OLD);
    assertThat(instance.last().generation()).isEqualTo(3);
    assertThat(held()).as("until there is something in its place").isEqualTo(Slot.Phase.ACTIVE);

    instance.loaded();
    instance.sweepAfter(LiveInstance.DRAIN.plusDays(1));
    assertThat(held()).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(instance.lost).hasSize(1).first().asString().startsWith("long: search 1.1.0");
  }

  @Test
  void oldVersion_thatDoesNotStart_isTriedAgainLaterAndDrainsNothing() {
    rollsBack();
    instance.fails(LoadStage.LOAD, "its start throws");
    instance.sweepAfter(Duration.ZERO);
    assertThat(instance.state().generation()).isEqualTo(3);
    assertThat(held()).isEqualTo(Slot.Phase.ACTIVE);

    instance.sweepAfter(LiveInstance.RETRY_MAX);
    assertThat(instance.state().generation()).isEqualTo(4);
  }

  @Test
  void newOne_leasedBeforeARecovery_drainsOnceItsHolderHasRenewed() {
    instance.restartsWith("1.0.0", "1.1.0");
    rollsBack();
    assertThat(instance.last().generation()).as("nobody has said what will do").isEqualTo(2);

    instance.tell(new ComponentCommand.Renew(lease, VersionRange.ANY));
    instance.tell(new ComponentCommand.Renew(lease, null));
    instance.sweepAfter(Duration.ZERO);
    assertThat(instance.last().version()).isEqualTo(OLD);
    instance.loaded();
    instance.sweepAfter(Duration.ZERO);
    assertThat(held()).isEqualTo(Slot.Phase.DRAINING);
  }
}
