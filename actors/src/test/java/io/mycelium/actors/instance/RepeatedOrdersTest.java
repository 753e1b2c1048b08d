package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class RepeatedOrdersTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private Lease leased() {
    instance.publish("1.0.0");
    instance.acquire("t", 1);
    instance.works();
    return instance.granted();
  }

  @Test
  void unload_thatASweepDecides_isNotOrderedBeforeItIsStored() {
    Lease lease = leased();
    instance.tell(new ComponentCommand.Yanked(lease.version(), 2));
    instance.tell(new ComponentCommand.Sweep());
    instance.cannotStore();

    instance.passes(LiveInstance.LONG.plus(Duration.ofSeconds(1)));
    instance.tell(new ComponentCommand.Sweep());

    assertThat(instance.state().leases()).containsExactly(lease);
    assertThat(instance.hands.orders(AgentCommand.Unload.class)).isEmpty();
  }

  @Test
  void stop_goesToTheRunner_orIsAnsweredOnceTheSlotIsGone() {
    Lease lease = leased();
    TestProbe<RunnerReport> task = ACTORS.createTestProbe();
    ComponentCommand stop = new ComponentCommand.StopAttempt(lease, task.ref());

    instance.tell(stop);
    instance.runner.expectMessage(new RunnerCommand.Cancel(lease.task(), 1));
    instance.runner.expectMessage(new RunnerCommand.Watch(lease.task(), 1, task.ref()));

    instance.tell(new ComponentCommand.Lost(1));
    instance.tell(stop);
    task.expectMessage(new RunnerReport.NotRunning(lease.task(), 1));
  }

  @Test
  void lease_onAnUnavailableNode_lasts_andGetsItsWholeTimeAfterwards() {
    Lease lease = leased();
    NodeId node = instance.hands.node();
    instance.hands.belongTo(new NodeId("d".repeat(NodeId.LENGTH)));
    instance.sweepAfter(LiveInstance.LONG.multipliedBy(3));
    instance.hands.belongTo(node);
    assertLastsItsWholeTime(lease);
  }

  @Test
  void lease_beforeTheNodesInventory_lasts_andGetsItsWholeTimeAfterwards() {
    Lease lease = leased();
    instance.restart();
    instance.sweepAfter(LiveInstance.LONG.multipliedBy(3));
    instance.tell(
        new AgentReport.InventoryIs(
            List.of(
                new AgentReport.LoadedSlot(
                    lease.generation(), lease.version(), instance.runner.getRef(), 1_000)),
            List.of()));
    assertLastsItsWholeTime(lease);
  }

  private void assertLastsItsWholeTime(Lease lease) {
    instance.sweepAfter(LiveInstance.LONG);
    assertThat(instance.state().leases()).containsExactly(lease);

    instance.sweepAfter(Duration.ofNanos(1));
    assertThat(instance.state().leases()).isEmpty();
  }
}
