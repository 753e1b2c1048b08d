package io.mycelium.actors.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.fleet.FleetState.Standing;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FleetDecisionsTest {
  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  private static FleetCommand.NodeJoined join(int number, long incarnation) {
    return new FleetCommand.NodeJoined(
        node(number),
        incarnation,
        NodeKind.RHIZOMORPH,
        100L * number + incarnation,
        TestInbox.<FleetReply>create().getRef());
  }

  private static FleetState fold(FleetState state, List<FleetEvent> events) {
    FleetState after = state;
    for (FleetEvent event : events) {
      after = after.after(event);
    }
    return after;
  }

  private static FleetState joined(int nodes) {
    FleetState state = FleetState.EMPTY;
    for (int number = 1; number <= nodes; number++) {
      state = fold(state, FleetDecisions.joined(state, join(number, 1)));
    }
    return state;
  }

  private static FleetState mourned(FleetState state, NodeId node) {
    FleetState lost = fold(state, FleetDecisions.removed(state, node, 1));
    assertThat(FleetDecisions.forgetWorker(lost, node)).isEmpty();
    return fold(lost, FleetDecisions.acknowledged(lost, node, 1, true));
  }

  @Test
  void forgetWorker_ofTenThousandThatHaveEnded_leavesTheStateAsItWas() {
    FleetState before = mourned(joined(4), node(4));
    assertThat(FleetDecisions.forgetWorker(before, node(4))).as("a member").isEmpty();
    ActorRef<FleetReply> replyTo = join(0, 0).replyTo();
    FleetState state = before;
    for (int number = 5; number < 10_005; number++) {
      NodeId worker = node(number);
      var join =
          new FleetCommand.NodeJoined(
              worker, 1, NodeKind.RHIZOMORPH, FleetState.WORKER_UID, replyTo);
      state = fold(state, FleetDecisions.joined(state, join));
      assertThat(FleetDecisions.forgetWorker(state, worker)).isEmpty();
      state = mourned(state, worker);
      state = fold(state, FleetDecisions.forgetWorker(state, worker));
    }
    assertThat(state).isEqualTo(before);
  }

  @Test
  void toldAtOnce_growsOnlyInALargeFleet() {
    assertThat(FleetDecisions.toldAtOnce(joined(128), 8)).isEqualTo(8);
    assertThat(FleetDecisions.toldAtOnce(joined(1_000), 8)).isEqualTo(63);
  }

  @Test
  void joined_theFirstThree_becomeTheBackboneUnderGrowingTerms() {
    FleetState state = joined(4);

    assertThat(state.dedicated()).isEqualTo(3);
    assertThat(state.term()).isEqualTo(3);
    assertThat(state.node(node(3)).orElseThrow().term()).isEqualTo(3);
    assertThat(state.node(node(4)).orElseThrow().kind()).isEqualTo(NodeKind.RHIZOMORPH);
    assertThat(FleetDecisions.joined(state, join(4, 1))).isEmpty();
  }

  @Test
  void removed_ofTheLastStart_isLostUntilAcknowledged() {
    FleetState lost = fold(joined(1), FleetDecisions.removed(joined(1), node(1), 1));

    assertThat(FleetDecisions.unmourned(lost)).containsExactly(node(1));
    assertThat(FleetDecisions.removed(lost, node(1), 1)).isEmpty();
    assertThat(FleetDecisions.acknowledged(lost, node(1), 1, false)).isEmpty();
    FleetState mourned = fold(lost, FleetDecisions.acknowledged(lost, node(1), 1, true));
    assertThat(FleetDecisions.unmourned(mourned)).isEmpty();
    assertThat(FleetDecisions.refusal(mourned, join(1, 1)).orElseThrow()).contains("restart it");
  }

  @Test
  void joined_underANewIncarnation_isKnownAgainAndKeepsItsKind() {
    FleetState lost = fold(joined(1), FleetDecisions.removed(joined(1), node(1), 1));
    FleetState back = fold(lost, FleetDecisions.joined(lost, join(1, 2)));

    FleetState.Node node = back.node(node(1)).orElseThrow();
    assertThat(node.standing()).isEqualTo(Standing.PRESENT);
    assertThat(node.kind()).isEqualTo(NodeKind.DEDICATED_SCLEROTIUM);
    assertThat(FleetDecisions.removed(back, node(1), 1)).as("removal of the old start").isEmpty();
    assertThat(FleetDecisions.memberGone(back, node(1), 101)).as("the old process").isEmpty();
    assertThat(FleetDecisions.memberGone(back, node(1), 102)).hasSize(1);
  }

  @Test
  void forgotten_kindOfADedicatedNode_isGivenAgainUnderANewTerm() {
    assertThat(FleetDecisions.forgotten(joined(3), node(1), NodeKind.RHIZOMORPH, 1))
        .containsExactly(new FleetEvent.SclerotiumDesignated(node(1), 4));
    assertThat(FleetDecisions.forgotten(joined(3), node(1), NodeKind.RHIZOMORPH, 0)).isEmpty();
    assertThat(FleetDecisions.forgotten(joined(3), node(1), NodeKind.DEDICATED_SCLEROTIUM, 1))
        .isEmpty();
  }

  @Test
  void snapshot_ofTheFirstVersion_isTheStateThatItsEventsGive() throws IOException {
    CBORMapper cbor = new CBORMapper();
    ObjectNode fields = (ObjectNode) cbor.readTree(FleetState.CODEC.encode(joined(4)).bytes());
    fields.remove("roles");

    assertThat(
            FleetState.CODEC.decode(new Payload("fleet.state", 1, cbor.writeValueAsBytes(fields))))
        .isEqualTo(joined(4));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {5, 20_261_123})
  void history_whateverHappens_keepsTheInvariants(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    FleetState state = FleetState.EMPTY;
    List<FleetEvent> log = new ArrayList<>();
    for (int fact = 0; fact < 2_000; fact++) {
      int number = 1 + random.nextInt(6);
      long incarnation = 1L + random.nextInt(1 + fact / 50);
      List<FleetEvent> events =
          switch (random.nextInt(3)) {
            case 0 -> FleetDecisions.joined(state, join(number, incarnation));
            case 1 -> FleetDecisions.removed(state, node(number), incarnation);
            default ->
                FleetDecisions.acknowledged(state, node(number), incarnation, random.nextBoolean());
          };
      FleetState after = fold(state, events);
      assertThat(after.term()).isGreaterThanOrEqualTo(state.term());
      assertThat(after.dedicated()).isLessThanOrEqualTo(FleetState.MAX_DEDICATED);
      state
          .nodes()
          .forEach(
              (id, node) ->
                  assertThat(after.node(id).orElseThrow().incarnation())
                      .isGreaterThanOrEqualTo(node.incarnation()));
      log.addAll(events);
      state = after;
    }
    assertThat(fold(FleetState.EMPTY, log)).as("replay").isEqualTo(state);
  }

  @Test
  void events_inTheirStoredForm_areReadAndWrittenAsEver() {
    Golden.verify(
        FleetEvent.class,
        FleetSupervisor.EVENTS,
        List.of(
            new FleetEvent.NodeJoined(node(1), 2, NodeKind.RHIZOMORPH, 3),
            new FleetEvent.SclerotiumDesignated(node(1), 4),
            new FleetEvent.NodeLost(node(1), 2),
            new FleetEvent.LossAcknowledged(node(1), 2),
            new FleetEvent.WorkerForgotten(node(1)),
            new FleetEvent.MemberForgotten(node(1)),
            new FleetEvent.StaleRefused(node(1), 2, 3),
            new FleetEvent.SclerotiaConfigured(5),
            RoleFleet.STARTED,
            new FleetEvent.PromotionPreloaded(
                node(4), List.of("a@1.0.0"), List.of(new ComponentId("b"))),
            new FleetEvent.PromotionReverted(node(4), "no", 5),
            new FleetEvent.SclerotiumPromoted(
                node(4), 6, NodeKind.DYNAMIC_SCLEROTIUM, node(1), RoleReason.LOSS),
            new FleetEvent.SclerotiumDemoted(node(1), 5, RoleReason.LOSS, "lost", 7),
            new FleetEvent.WitnessesAdopted(new WitnessSet(2, 1, List.of(node(1)))),
            new FleetEvent.WitnessesProposed(List.of(node(2))),
            new FleetEvent.WitnessesGranted(RoleFleet.GRANT)));
  }

  @Test
  void forgetMember_onlyOnceItIsRevokedHasEndedAndHasNoRole_leavesNothingOfIt() {
    Set<NodeId> revoked = Set.of(node(1));
    FleetState sclerotium = mourned(joined(4), node(1));
    FleetEvent demotion = new FleetEvent.SclerotiumDemoted(node(1), 9, RoleReason.LOSS, "", 0);
    FleetState ended = sclerotium.after(demotion);

    assertThat(FleetDecisions.forgetMember(joined(4).after(demotion), node(1), revoked)).isEmpty();
    assertThat(FleetDecisions.forgetMember(sclerotium, node(1), revoked)).isEmpty();
    assertThat(FleetDecisions.forgetMember(ended, node(1), Set.of())).isEmpty();
    FleetState after = fold(ended, FleetDecisions.forgetMember(ended, node(1), revoked));

    assertThat(after.toString()).doesNotContain(node(1).value()).contains(node(2).value());
    assertThat(FleetDecisions.forgetMember(after, node(1), revoked)).isEmpty();
  }

  @Test
  void joined_ofAWorker_makesNoSclerotiumAndNoMemberToMiss() {
    FleetCommand.NodeJoined worker =
        new FleetCommand.NodeJoined(
            node(1),
            4,
            NodeKind.RHIZOMORPH,
            FleetState.WORKER_UID,
            TestInbox.<FleetReply>create().getRef());

    FleetState state = fold(FleetState.EMPTY, FleetDecisions.joined(FleetState.EMPTY, worker));

    assertThat(state.sclerotia()).isEmpty();
    assertThat(FleetDecisions.present(state)).isEmpty();
    assertThat(FleetDecisions.presentWorkers(state)).isEqualTo(Map.of(node(1), 4L));
    assertThat(
            FleetDecisions.presentWorkers(
                fold(state, FleetDecisions.workerGone(state, node(1), 4))))
        .isEmpty();
    assertThat(FleetDecisions.workerGone(state, node(1), 5)).isEmpty();
    assertThat(FleetDecisions.workerGone(state, node(2), 1)).isEmpty();
  }
}
