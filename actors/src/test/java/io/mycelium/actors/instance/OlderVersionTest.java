package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.Slot;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The newest release can't be had, and older ones lie on the disk: no task gets one of these. */
class OlderVersionTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void newestIsNotOnDisk() {
    instance.usedOnce("1.0.0");
    instance.usedOnce("1.1.0");
    instance.publish("1.2.0");
    instance.acquire("waits", 1);
    assertThat(instance.last().version()).isEqualTo(Version.parse("1.2.0"));
  }

  @Test
  void newest_thatCannotBeFetched_isRefused_alsoForWhoComesLater() {
    instance.fails(LoadStage.FETCH, "no source has it");
    assertThat(instance.state().liveSlots()).isEmpty();
    assertThat(instance.refused().reason()).isEqualTo("no source has it");

    instance.acquire("late", 1);
    assertThat(instance.refused().kind()).isEqualTo(LeaseVerdict.Kind.LOAD_FAILED);
    assertThat(instance.state().liveSlots()).isEmpty();
  }

  @Test
  void newest_thatDoesNotStart_isTriedAgainLater() {
    instance.fails(LoadStage.LOAD, "its start throws");

    instance.sweepAfter(LiveInstance.RETRY_MAX);
    instance.acquire("late", 1);
    assertThat(instance.state().liveSlots())
        .extracting(Slot::version)
        .containsExactly(Version.parse("1.2.0"));
  }

  @Test
  void newest_onceItIsYanked_givesWay() {
    instance.fails(LoadStage.LOAD, "its start throws");
    instance.releases.yank(Version.parse("1.2.0"));
    instance.acquire("late", 1);

    assertThat(instance.last().version()).isEqualTo(Version.parse("1.1.0"));
  }

  @Test
  void pinned_thatDoesNotStart_isInsistedOn() {
    instance.releases.pin(Version.parse("1.2.0"));
    instance.fails(LoadStage.LOAD, "its start throws");

    assertThat(instance.refused().reason()).isEqualTo("its start throws");
    assertThat(instance.state().liveSlots()).isEmpty();
  }

  @Test
  void newest_withoutMemoryForIt_isRefusedHere() {
    instance.fails(LoadStage.MEMORY, "all is in use");

    assertThat(instance.refused().reason()).isEqualTo("all is in use");
    assertThat(instance.state().liveSlots()).isEmpty();
  }
}
