package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class BaselineTest {
  private static final Version VERSION = Version.parse("1.0.0");
  private static final NetworkTask.Need LIBRARY =
      new NetworkTask.Need(new ComponentId("library"), VersionRange.exactly(VERSION));
  private static final NetworkTask TASK =
      Tasks.search().withBaseline(new Baseline(VERSION, false, List.of(LIBRARY), Map.of()));

  @Test
  void baseline_fixesTheVersion_butMakesNoOtherTask() {
    assertThat(TASK.loads().getFirst().range()).isEqualTo(VersionRange.exactly(VERSION));
    assertThat(BodyDigest.of(TASK)).isEqualTo(BodyDigest.of(Tasks.search()));
  }

  @Test
  void placement_takesTheDependenciesOfTheBaseline_orNamesTheMissingOne() {
    List<FleetView.NodeFacts> nodes = List.of(Tasks.facts(Tasks.node(1)));
    FleetView both = Tasks.fleet(nodes, Tasks.SEARCH, LIBRARY.component());

    assertThat(Placement.of(Tasks.TASK, TASK, both, Set.of()))
        .isInstanceOfSatisfying(
            Placement.Here.class, here -> assertThat(here.besides()).containsExactly(LIBRARY));
    assertThat(Placement.of(Tasks.TASK, TASK, Tasks.fleet(nodes, Tasks.SEARCH), Set.of()))
        .isInstanceOfSatisfying(
            Placement.NoRelease.class, none -> assertThat(none.text()).contains("library"));
  }
}
