package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The leases of items that come in quick succession. */
class SharedLeasesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final ComponentCommand SWEEP = new ComponentCommand.Sweep();

  private final LiveInstance instance = new LiveInstance(ACTORS);
  private final List<String> stored = new ArrayList<>();

  SharedLeasesTest() {
    instance.publish("1.0.0");
    instance.acquire("first", 1);
    instance.works();
    instance.release(instance.granted());
    for (int item = 1; item < SharedLeases.MIN_STREAK; item++) {
      release(acquire("job.earlier." + item, 1));
    }
    stored.clear();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private Lease acquire(String task, long attempt) {
    stored.addAll(instance.causes(instance.request(task, attempt, "")));
    return instance.granted();
  }

  private void release(Lease lease) {
    stored.addAll(instance.causes(new ComponentCommand.Release(lease, Cause.of("ada", "job"))));
  }

  private void runItems(int count) {
    for (int item = 1; item <= count; item++) {
      release(acquire("job.a." + item, 1));
    }
  }

  private List<String> holders() {
    return instance.state().leases().stream()
        .map(lease -> lease.holder().isShared() ? "shared" : lease.task().value())
        .toList();
  }

  @Test
  void items_inQuickSuccession_costTwoEventsAndAreAllRemembered() {
    runItems(100);

    assertThat(stored).containsExactly("component.lease-granted null");
    assertThat(instance.hands.holds().getLast()).isOne();
    assertThat(instance.causes(SWEEP)).containsExactly("component.lease-shared null");
    assertThat(instance.hands.holds().getLast()).isZero();
    instance.restart();
    assertThat(holders()).isEmpty();
    assertThat(instance.state().attempts().oldestFirst())
        .filteredOn(holder -> holder.task().value().startsWith("job.a."))
        .hasSize(100);
  }

  @Test
  void items_beyondTheLimit_getAnotherSharedLease() {
    runItems(SharedLeases.MAX_TASKS + 2);

    assertThat(stored).hasSize(5).containsOnlyOnce("component.lease-shared null");
  }

  @Test
  void item_afterAPause_isRecordedSingly() {
    instance.passes(SharedLeases.MAX_GAP.plusMillis(1));

    var _ = acquire("job.a.1", 1);

    assertThat(holders()).containsExactly("job.a.1");
  }

  @Test
  void item_thatStillRunsAtASweep_getsItsOwnEvents() {
    Lease running = acquire("job.a.1", 1);

    assertThat(instance.causes(SWEEP))
        .containsExactly("component.lease-granted job.a.1", "component.lease-shared null");
    release(acquire("job.a.2", 1));
    release(running);
    assertThat(instance.causes(SWEEP))
        .containsExactly("component.lease-released job.a.1", "component.lease-shared null");
    assertThat(holders()).isEmpty();
  }

  @Test
  void request_repeated_getsTheSameLease() {
    assertThat(acquire("job.a.1", 1)).isEqualTo(acquire("job.a.1", 1));
    assertThat(holders()).containsExactly("job.a.1");
  }

  @Test
  void attempt_thatAsksForASecondLease_hasItRecorded() {
    var _ = acquire("job.earlier.1", 1);
    instance.tell(SWEEP);

    assertThat(holders()).containsExactly("job.earlier.1");
  }

  @Test
  void attempts_notYetRecorded_fenceEachOther() {
    var _ = acquire("job.a.1", 1);
    var _ = acquire("job.a.1", 2);
    release(acquire("job.a.2", 2));
    instance.acquire("job.a.2", 1);

    assertThat(instance.lost).containsExactly("job.a.1: superseded by attempt 2");
    assertThat(instance.refused().reason()).contains("is older than 2");
  }

  @Test
  void lossOfTheNode_tellsAnItemThatWasNotRecorded() {
    var _ = acquire("job.a.1", 1);

    instance.tell(new ComponentCommand.Lost(1));

    assertThat(instance.lost).containsExactly("job.a.1: node was lost with incarnation 1");
  }

  @Test
  void task_withAnIdLikeThatOfASharedLease_isFencedAndToldOfItsLoss() {
    var _ = acquire("fleet.shared-x", 2);
    instance.acquire("fleet.shared-x", 1);
    assertThat(instance.refused().reason()).contains("is older than 2");

    instance.tell(new ComponentCommand.Lost(1));

    assertThat(instance.lost).containsExactly("fleet.shared-x: node was lost with incarnation 1");
  }

  @Test
  void stop_whoseWriteFails_stillRecordsAndStops() {
    runItems(2);
    ActorRef<ComponentCommand> entity =
        instance.hands.orders(AgentCommand.Hold.class).getFirst().replyTo().unsafeUpcast();
    instance.cannotStore();

    entity.tell(new ComponentCommand.Stop());

    instance.replies.expectTerminated(entity, Duration.ofSeconds(10));
    instance.restart();
    assertThat(instance.state().attemptOf(new TaskId("job.a.2"))).isOne();
  }

  @Test
  void eviction_sparesTheSlotOfAnItemThatWasNotRecorded() {
    var _ = acquire("job.a.1", 1);

    instance.tell(new ComponentCommand.Evict(1, "memory"));

    assertThat(instance.last().phase()).isEqualTo(Slot.Phase.ACTIVE);
  }

  @Test
  void write_thatFails_losesNoRecord() {
    runItems(2);
    var _ = acquire("job.b.1", 1);
    instance.cannotStore();

    instance.hands.orders(AgentCommand.Hold.class).getFirst().replyTo().unsafeUpcast().tell(SWEEP);
    instance.tell(SWEEP);

    assertThat(holders()).containsExactly("job.b.1");
    assertThat(instance.state().attemptOf(new TaskId("job.a.2"))).isOne();
  }

  @Test
  void entity_lostBeforeItsRecord_keepsTheSlotUntilTheItemHasRenewed() {
    Lease running = acquire("job.a.1", 1);
    instance.restartsWith("1.0.0");

    instance.tell(new ComponentCommand.Evict(1, "memory"));
    assertThat(holders()).containsExactly("shared");
    instance.passes(LiveInstance.LONG);
    instance.tell(new ComponentCommand.Renew(running, null));
    instance.sweepAfter(Duration.ofSeconds(1));

    assertThat(holders()).containsExactly("job.a.1");
    assertThat(instance.last().phase()).isEqualTo(Slot.Phase.ACTIVE);
    assertThat(instance.lost).isEmpty();
    assertThat(instance.state().attempts().oldestFirst()).anyMatch(LeaseHolder::isShared);
  }

  @Test
  void renewal_ofALeaseThatWasNeverGranted_isRefused() {
    Lease granted = acquire("job.a.1", 1);

    instance.tell(
        new ComponentCommand.Renew(granted.of(new LeaseHolder(new TaskId("job.a.2"), 1)), null));

    assertThat(instance.lost).containsExactly("job.a.2: the lease has ended");
  }
}
