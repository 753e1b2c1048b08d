package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HeldWrites;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that arrive at an instance while its journal holds up a write. */
class LeaseBatchesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);
  private final HeldWrites writes;
  private final Lease first;
  private final ActorRef<ComponentCommand> entity;

  LeaseBatchesTest() {
    instance.publish("1.0.0");
    instance.acquire("first", 1);
    instance.works();
    first = instance.granted();
    entity = instance.hands.orders(AgentCommand.Hold.class).getFirst().replyTo().unsafeUpcast();
    writes = new HeldWrites(instance.journal());
  }

  @AfterEach
  void resetJournal() {
    instance.journal().resetPolicy();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  /** Sends the commands during the write of another lease, and returns the write after that. */
  private List<Object> duringAWrite(List<ComponentCommand> commands) {
    entity.tell(instance.request("second", 1, ""));
    var _ = writes.next();
    commands.forEach(entity::tell);
    writes.store();
    assertThat(instance.granted().task().value()).isEqualTo("second");
    return writes.next();
  }

  private ComponentCommand release() {
    return new ComponentCommand.Release(first, Cause.of("bob", "release"));
  }

  private static List<String> described(List<Object> write) {
    return write.stream()
        .map(Envelope.class::cast)
        .map(is -> is.payload().type() + " " + is.cause().principal() + " " + is.cause().task())
        .toList();
  }

  @Test
  void commands_thatWait_shareOneWriteAndAreAnsweredAfterIt() {
    List<Object> write =
        duringAWrite(
            List.of(instance.request("a", 1, ""), release(), instance.request("a", 2, "")));

    assertThat(described(write))
        .containsExactly(
            "component.lease-granted ada a",
            "component.lease-released bob first",
            "component.lease-superseded ada a",
            "component.lease-granted ada a");
    instance.replies.expectNoMessage(Duration.ofMillis(50));
    assertThat(instance.hands.holds()).containsExactly(1, 2);
    assertThat(instance.lost).isEmpty();

    writes.store();

    assertThat(List.of(instance.granted(), instance.granted()))
        .extracting(Lease::attempt)
        .containsExactly(1L, 2L);
  }

  @Test
  void command_ofAnotherKind_keepsItsPlace() {
    List<Object> write =
        duringAWrite(
            List.of(release(), new ComponentCommand.Lost(1), instance.request("a", 1, "")));
    writes.store();
    writes.store();

    assertThat(described(write)).containsExactly("component.lease-released bob first");
    assertThat(instance.refused().kind()).isEqualTo(LeaseVerdict.Kind.NODE_ENDED);
  }

  @ParameterizedTest(name = "stored: {0}")
  @ValueSource(booleans = {false, true})
  void write_thatFails_answersNobodyAndItsJoinedCommandsAreRepeated(boolean stored) {
    List<Object> write =
        duringAWrite(
            List.of(instance.request("a", 1, ""), release(), instance.request("b", 1, "")));
    instance.journal().resetPolicy();
    if (stored) {
      instance.journal().persistForRecovery(((Envelope) write.getFirst()).persistenceId(), write);
    }

    writes.fail();

    // The recovered entity first asks its node what is loaded.
    instance.replies.expectMessageClass(LeaseReply.Preparing.class);
    AgentReport.LoadedSlot slot =
        new AgentReport.LoadedSlot(1, first.version(), instance.runner.getRef(), 1_000);
    entity.tell(new AgentReport.InventoryIs(List.of(slot), List.of()));
    assertThat(instance.granted().task().value()).isEqualTo("b");
    assertThat(instance.state().leases())
        .extracting(lease -> lease.task().value())
        .isEqualTo(stored ? List.of("second", "a", "b") : List.of("second", "b"));
  }
}
