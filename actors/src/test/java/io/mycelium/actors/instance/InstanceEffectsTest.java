package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.node.Drains;
import io.mycelium.api.Version;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** What a node says of a version that did something wrong while no task was concerned. */
class InstanceEffectsTest {
  private static final Version ONE = Version.parse("1.0.0");

  private final FakeReleases releases = new FakeReleases();
  private final InstanceEffects aftermath =
      new InstanceEffects(
          Histories.ID,
          () -> ComponentSettings.from(ConfigFactory.load()),
          new ComponentPorts(
              new RecordingAgent(Histories.ID.node()),
              releases,
              new RecordingEntities(),
              (lease, reason) -> {},
              new Drains(),
              InstantSource.fixed(Instant.EPOCH),
              () -> 0),
          TestInbox.<AgentReport>create().getRef(),
          () -> 1,
          new Deferring(() -> 0, () -> 0));

  private static ComponentState loaded() {
    return ComponentState.EMPTY
        .after(new ComponentEvent.Registered(1))
        .after(new ComponentEvent.DiscoveryStarted(ONE, FakeReleases.rootOf(ONE), 1))
        .after(new ComponentEvent.LoadStarted(ONE, 1, FakeReleases.rootOf(ONE), 1))
        .after(new ComponentEvent.SlotActivated(1, 1, 1));
  }

  private void happened(ComponentEvent event) {
    aftermath.carryOut(List.of(event), loaded().after(event));
  }

  @Test
  void slot_thatLeaks_isWitnessedAsAFailure() {
    happened(new ComponentEvent.SlotLeaked(1, "thread 'x'"));

    assertThat(releases.seen).containsExactly("1.0.0 false by null: leaked: thread 'x'");
  }

  @Test
  void slot_thatDiesWhileNoTaskRuns_isWitnessedAsAFailure() {
    happened(new ComponentEvent.SlotDied(ONE, 1, "its process ended with 137", 9));

    assertThat(releases.seen)
        .containsExactly("1.0.0 false by null: died: its process ended with 137");
  }

  @Test
  void load_thatFails_isWitnessedOnlyIfTheReleaseIsTheCause() {
    happened(new ComponentEvent.LoadFailed(ONE, 1, LoadStage.LOAD, "SERVICE_MISSING", true, 9));
    String full = new LoadException(LoadException.Reason.STORAGE_FAILED, "no room").coded();
    happened(new ComponentEvent.LoadFailed(ONE, 1, LoadStage.LOAD, full, false, 9));
    String open = new LoadException(LoadException.Reason.SANDBOX_MISSING, "no bwrap").coded();
    happened(new ComponentEvent.LoadFailed(ONE, 1, LoadStage.LOAD, open, false, 9));
    happened(new ComponentEvent.LoadFailed(ONE, 1, LoadStage.LOAD, "START_FAILED", false, 9));

    assertThat(releases.seen).containsExactly("1.0.0 false by null: load: START_FAILED");
  }
}
