package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.ONE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An attempt whose component needs a provider. */
final class RebindingTest {
  private static final ComponentId CLOCK = new ComponentId("clock");
  private static final ComponentId TIMER = new ComponentId("timer");
  private static final ComponentId BASE = new ComponentId("base");

  private final TaskModel task =
      TaskModel.submitted(Tasks.search())
          .apply(
              new TaskEvent.Placed(
                  1, node(1), 1, List.of(new NetworkTask.Need(CLOCK, VersionRange.exactly(ONE)))));

  private static Lease lease(ComponentId component) {
    return Tasks.lease(1, node(1), component);
  }

  private static FleetView providers(ComponentId... providers) {
    Besides needed = new Besides.Found(Stream.of(providers).map(Tasks::release).toList());
    return Tasks.fleet(List.of(Tasks.facts(node(1))), Map.of(SEARCH, needed), SEARCH, CLOCK);
  }

  private void start() {
    task.apply(new TaskEvent.Running(1, List.of(lease(SEARCH), lease(CLOCK))));
  }

  private TaskState.Running running() {
    return (TaskState.Running) task.state;
  }

  private List<Lease> leasesAfter(Lease granted) {
    task.decide(_ -> Rebinding.leased(running(), granted));
    return running().leases();
  }

  @Test
  void lostLease_canBeReplaced_onlyOnAProviderOfTheCurrentAttempt() {
    Lease ofAnotherAttempt = Tasks.lease(2, node(1), CLOCK);
    assertThat(Rebinding.isHeld(task.state, lease(CLOCK))).isTrue();
    assertThat(Rebinding.isHeld(task.state, ofAnotherAttempt)).isFalse();

    start();
    assertThat(Rebinding.isHeld(task.state, lease(CLOCK))).isTrue();
    assertThat(Rebinding.isHeld(task.state, lease(TIMER))).isFalse();
    assertThat(Rebinding.isHeld(task.state, lease(SEARCH))).isFalse();
    assertThat(TaskDecisions.leaseLost(task.state, lease(CLOCK), "died", providers(CLOCK)))
        .isEmpty();
  }

  @Test
  void lease_onAProviderThatWasLoadedAgain_replacesTheLostOne() {
    start();
    Lease again = new Lease(TASK, 1, node(1), CLOCK, ONE, 2, 1, 7);

    assertThat(leasesAfter(again)).containsExactly(lease(SEARCH), again);
  }

  @Test
  void provider_thatOthersReplace_isKeptUntilAllOfThemAreLeased() {
    start();
    assertThat(Rebinding.selected(task.state, providers(CLOCK))).isEmpty();
    task.decide(state -> Rebinding.selected(state, providers(BASE, TIMER)));

    assertThat(leasesAfter(lease(BASE))).containsExactly(lease(SEARCH), lease(CLOCK), lease(BASE));
    assertThat(leasesAfter(lease(TIMER))).containsExactly(lease(SEARCH), lease(BASE), lease(TIMER));
  }

  @Test
  void providers_whileTheRunningReleaseIsUnknown_stayAsTheyAre() {
    start();

    assertThat(Rebinding.selected(task.state, Tasks.fleet(List.of(), CLOCK))).isEmpty();
  }
}
