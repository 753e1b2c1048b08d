package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.Replacing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whose holder is told to look for another version. */
class OutdatedTest {
  private static final Version ONE = Version.parse("1.0.0");
  private static final Version TWO = Version.parse("2.0.0");

  private final FakeReleases releases = new FakeReleases();
  private final Deferring deferring = new Deferring(() -> 0, () -> 0);
  private final Replacing replacing = new Replacing(Histories.ID.component(), releases, deferring);
  private final List<Deferring.Verdict.Ask> questions = new ArrayList<>();
  private ComponentState state = ComponentState.EMPTY.after(new ComponentEvent.Registered(1));
  private final Lease first = works(ONE);

  private Lease works(Version version) {
    releases.publish(Histories.ID.component(), version);
    long generation = state.generation() + 1;
    Lease lease =
        new Lease(
            new TaskId("t" + generation),
            1,
            Histories.ID.node(),
            Histories.ID.component(),
            version,
            generation,
            1,
            1);
    happened(
        new ComponentEvent.DiscoveryStarted(version, FakeReleases.rootOf(version), 1),
        new ComponentEvent.LoadStarted(version, generation, FakeReleases.rootOf(version), 1),
        new ComponentEvent.SlotActivated(generation, 1, 1),
        new ComponentEvent.LeaseGranted(lease));
    return lease;
  }

  private void happened(ComponentEvent... events) {
    for (ComponentEvent event : events) {
      state = state.after(event);
    }
  }

  private boolean isOutdated(Lease lease) {
    return replacing.isOutdated(state, lease, questions::add);
  }

  @Test
  void lease_onTheOnlyVersionThatWorks_isNot_alsoWhenANewerIsPublished() {
    releases.publish(Histories.ID.component(), TWO);

    assertThat(isOutdated(first)).isFalse();
  }

  @Test
  void lease_besideTheVersionThatTheRulesTake_is_andThatOneIsNot() {
    Lease second = works(TWO);
    assertThat(isOutdated(first)).isTrue();
    assertThat(isOutdated(second)).isFalse();

    releases.pin(ONE);
    assertThat(isOutdated(first)).isFalse();
    assertThat(isOutdated(second)).isTrue();
  }

  @Test
  void lease_onWhatDrains_is() {
    happened(new ComponentEvent.DrainStarted(1, "yanked"));

    assertThat(isOutdated(first)).isTrue();
  }

  @Test
  void lease_onWhatMayPutThatOff_isNotBeforeItHasAnswered() {
    works(TWO);
    deferring.mayDefer(1);
    assertThat(isOutdated(first)).isFalse();
    assertThat(questions)
        .containsExactly(new Deferring.Verdict.Ask(state.slot(1).orElseThrow(), TWO));

    happened(new ComponentEvent.UpdateDeferred(ONE, 1, TWO, 0, 1_000));
    assertThat(isOutdated(first)).isFalse();
    assertThat(questions).hasSize(1);
  }
}
