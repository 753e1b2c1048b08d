package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.api.ComponentId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LoadOrderTest {
  private static final ComponentId MANAGER = new ComponentId("vm-manager");
  private static final ComponentId RAM = new ComponentId("distributed-ram");

  @ParameterizedTest
  @ValueSource(strings = {"distributed-ram", "below distributed-ram above"})
  void machine_leasesEachProviderBeforeItsConsumer(String providers) {
    var found =
        new Besides.Found(
            Stream.of(providers.split(" ", -1)).map(ComponentId::new).map(Tasks::release).toList());
    FleetView view =
        Tasks.fleet(List.of(Tasks.facts(Tasks.node(1))), Map.of(MANAGER, found), MANAGER, RAM);
    TaskState absent = new TaskState.Absent();
    var submitted =
        (TaskDecisions.Submission.New)
            TaskDecisions.submit(absent, Tasks.TASK, Tasks.machine(), Tasks.CAUSE, view);
    var placed = (TaskState.Placed) TaskDecisions.fold(absent, submitted.events());

    assertThat(LoadOrder.of(placed, new FakeFleet(view)))
        .map(need -> need.component().value())
        .containsExactly((providers + " vm-manager").split(" ", -1));
  }
}
