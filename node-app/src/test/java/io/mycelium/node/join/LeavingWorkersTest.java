package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState.Standing;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.gateway.WorkerDepartures;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class LeavingWorkersTest implements WorkerDepartures.Supervisor {
  private static final NodeId WORKER = new NodeId("a".repeat(64));

  private final WorkerDepartures departures =
      new WorkerDepartures(
          new WorkerDepartures.Ports(
              Optional.empty(),
              this,
              _ -> OptionalInt.empty(),
              (_, _) -> List.of(),
              (_, _) -> {},
              () -> 0));
  private Standing standing = Standing.PRESENT;

  @Test
  void step_fromACopyOfARunningWorker_neitherDrainsNorRemovesIt() {
    FleetCommands none =
        (FleetCommands)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {FleetCommands.class},
                (_, method, _) -> {
                  throw new AssertionError(method);
                });
    LeavingWorkers leaving = new LeavingWorkers(departures, none, _ -> List.of());

    for (boolean remove : List.of(false, true)) {
      var step = new JoinMessages.Leaving(new byte[0], "a", 1, remove, 0, 0, new byte[0]);
      assertThatThrownBy(() -> leaving.step(WORKER, step))
          .hasMessageContainingAll("holds its lease", "is a copy", "node remove");
    }
  }

  @Test
  void lease_keepsNeitherItsHolderNorAStoppedWorker() {
    assertThat(departures.isHeldByAnother(WORKER, 2)).isTrue();
    assertThat(departures.isHeldByAnother(WORKER, 3)).isFalse();
    assertThat(departures.isHeldByAnother(new NodeId("b".repeat(64)), 0)).isFalse();

    standing = Standing.LOST;

    assertThat(departures.isHeldByAnother(WORKER, 0)).isFalse();
  }

  @Test
  void boundTasks_areNamed() {
    assertThat(LeavingWorkers.stranded(List.of())).isEmpty();
    assertThat(LeavingWorkers.stranded(List.of("a", "b", "c", "d", "e", "f")))
        .singleElement()
        .asString()
        .endsWith("task cancel TASK': a, b, c, d, e and more");
  }

  @Override
  public List<FleetReply.NodeLine> nodes() {
    return List.of(new FleetReply.NodeLine(WORKER, 3, NodeKind.RHIZOMORPH, 1, standing, true));
  }

  @Override
  public void forget(NodeId worker) {}
}
