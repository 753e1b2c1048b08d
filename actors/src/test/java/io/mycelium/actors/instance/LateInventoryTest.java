package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.runtime.lifecycle.Slot;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An inventory from before a load does not end the loaded slot, nor forget its bundle. */
class LateInventoryTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stopActors() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void orderALoad() {
    instance.publish("1.0.0");
    instance.acquire("t-1", 1);
  }

  @Test
  void inventory_withoutTheBundleOfALoad_leavesItToBeRemovedAfterItsUse() {
    instance.works();
    instance.release(instance.granted());
    instance.leaves();
    instance.acquire("t-2", 1);
    instance.restart();

    // The load fetches the bundle again, and only its last report arrives.
    assertThat(instance.causes(emptyInventory())).noneMatch(event -> event.contains("removed"));
    instance.loaded();
    int before = instance.hands.orders(AgentCommand.Remove.class).size();
    instance.leaves();

    assertThat(instance.hands.orders(AgentCommand.Remove.class)).hasSizeGreaterThan(before);
  }

  @Test
  void inventory_forAnEarlierRecovery_isIgnored() {
    instance.works();
    AgentReport earlier = emptyInventory();
    instance.restart();

    instance.tell(earlier);
    assertThat(instance.lost).isEmpty();

    instance.tell(emptyInventory());
    assertThat(instance.lost).containsExactly("t-1: generation 1 is not on the node");
  }

  @Test
  void inventory_overtakenByTheReportOfALoad_leadsToAnotherOrder() {
    instance.restart();
    instance.works();

    instance.tell(emptyInventory());
    assertThat(instance.hands.orders(AgentCommand.Ensure.class)).hasSize(2);

    instance.works();
    assertThat(instance.last().phase()).isEqualTo(Slot.Phase.ACTIVE);
  }

  private AgentReport emptyInventory() {
    long writer = instance.hands.orders(AgentCommand.Inventory.class).getLast().writer();
    return new AgentReport.InventoryIs(List.of(), List.of(), Set.of(), writer);
  }
}
