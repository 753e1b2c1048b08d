package io.mycelium.actors.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.version.FakeVersions;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.Waves;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class GivenUpVersionsTest {
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final Instant NOW = Instant.parse("2026-11-28T12:00:00Z");
  private static final RolloutPlan PLAN =
      new RolloutPlan(
          List.of(new NodeId("a".repeat(NodeId.LENGTH))),
          0,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO);

  private final FakeVersions versions = new FakeVersions().publish("acme.hello", "1.0.0");
  private ReleaseState state =
      ReleaseState.EMPTY
          .after(new ReleaseEvent.PolicySet(UpdatePolicy.MINOR))
          .after(new ReleaseEvent.CurrentMoved(Version.parse("1.0.0"), "asked"));

  private void fails(String version) {
    versions.publish("acme.hello", version);
    RolloutDecisions.start(state, Version.parse(version), PLAN, Waves.NONE, NOW)
        .forEach(event -> state = state.after(event));
    state = state.after(new ReleaseEvent.RolloutEnded(Rollout.Stage.ROLLED_BACK, 0, "1 failures"));
  }

  private List<ReleaseEvent> taken() {
    return new ReleaseDecisions(HELLO, versions).advance(state, NOW);
  }

  @Test
  void version_thatAnEarlierRolloutHasGivenUp_isNotTakenAfterALaterOneFailed() {
    fails("1.1.0");
    fails("1.2.0");

    assertThat(taken()).isEmpty();
    versions.publish("acme.hello", "1.3.0");
    assertThat(taken()).as("a newer one").hasSize(1);
  }
}
