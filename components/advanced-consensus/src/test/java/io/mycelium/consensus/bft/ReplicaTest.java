package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Members;
import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import io.mycelium.consensus.trust.MissedRounds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaTest {
  private static Votes vote(Epoch epoch, int claimed, int signer, Ballot ballot) {
    Bytes signature = epoch.scheme().sign(SimulatedGroup.secret(signer), ballot.statement(epoch));
    return new Votes(ballot, List.of(new Votes.Signed(claimed, signature)));
  }

  private static Ballot ballot(Epoch epoch, String block) {
    return new Ballot(1, Bytes.of(block).digest(), 0, Header.genesis(epoch).id());
  }

  private static void observe(SimulatedGroup group, FleetView view, int... members) {
    Arrays.stream(members).forEach(member -> group.get(member).replica.observe(view));
    group.run(2);
  }

  @Test
  void quorums_ofAnySize_shareACorrectMemberAndSurviveTheFaults() {
    List<Epoch> epochs =
        IntStream.rangeClosed(1, 7)
            .mapToObj(size -> SimulatedGroup.epoch(size, SimulatedGroup.DIGESTS))
            .toList();

    assertThat(epochs).extracting(Epoch::faults).containsExactly(0, 0, 0, 1, 1, 1, 2);
    assertThat(epochs).extracting(Epoch::quorum).containsExactly(1, 2, 2, 3, 4, 4, 5);
  }

  @Test
  void values_inGroupsOfAnySize_getConsecutiveIndexes_andThenTheGroupIsIdle() {
    for (int size : List.of(1, 2, 3, 4, 7)) {
      SimulatedGroup group = SimulatedGroup.of(size);

      assertThat(Stream.of("a", "b", "a", "c").map(text -> group.order(size - 1, text).index()))
          .containsExactly(1L, 2L, 1L, 3L);
      long round = group.get(0).replica.status().round();
      group.run(20);
      assertThat(group.get(0).replica.status().round()).isEqualTo(round);
    }
  }

  @Test
  void largestValues_fitIntoMessages() {
    SimulatedGroup group = SimulatedGroup.of(4);
    List<Integer> sizes = new ArrayList<>();
    group.links = (_, _, message) -> sizes.add(Message.tagged(message).encoded().length());
    for (char letter = 'a'; letter < 'e'; letter++) {
      var _ =
          group
              .get(0)
              .replica
              .submit(SimulatedGroup.value(String.valueOf(letter).repeat(Value.MAX_BYTES)));
    }

    assertThat(group.order(0, "last").index()).isEqualTo(5);
    assertThat(Collections.max(sizes)).isBetween(Value.MAX_BYTES, Messaging.MAX_MESSAGE_BYTES - 64);
  }

  @Test
  void silentLeader_isRecordedAndPassedOver_untilTheEvidenceHasDecayed() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.cutOff(1);
    group.order(0, "waits for a timeout");
    long beforeMs = group.nowMs;
    IntStream.range(0, 8).forEach(i -> group.order(2, "needs no timeout " + i));

    assertThat(group.nowMs).isEqualTo(beforeMs);
    assertThat(group.get(3).ledger().missed())
        .extracting(Ledger.Missed::node)
        .containsExactly(SimulatedGroup.node(1));
    assertThat(group.get(3).ledger().leaders(group.epoch))
        .hasSize(3)
        .doesNotContain(SimulatedGroup.node(1));

    group.cutOff();
    group.nowMs += 2 * MissedRounds.HALF_LIFE.toMillis();
    group.run(4);
    observe(group, FleetView.NONE, 0);
    assertThat(group.get(1).ledger().leaders(group.epoch)).hasSize(4);
  }

  @Test
  void threeMembers_withOneSilent_stillCommit() {
    SimulatedGroup group = SimulatedGroup.of(3);
    group.cutOff(2);

    assertThat(Stream.of("a", "b", "c").map(text -> group.order(0, text).index()))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void group_withoutAQuorum_commitsNothing_andGoesOnLater() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.cutOff(2, 3);
    var _ = group.get(0).replica.submit(SimulatedGroup.value("waits"));
    group.run(30);

    assertThat(group.get(0).replica.status().heard()).isEqualTo(2);
    assertThat(group.get(0).ledger()).isEqualTo(Ledger.EMPTY);
    group.cutOff();
    assertThat(group.order(0, "waits").index()).isEqualTo(1);
  }

  @Test
  void member_thatWasAway_catchesUpByBlocksOrByACheckpoint() {
    for (int missed : List.of(3, BlockTree.MAX_HISTORY)) {
      SimulatedGroup group = SimulatedGroup.of(4);
      group.cutOff(3);
      IntStream.range(0, missed).forEach(i -> group.order(0, "value " + i));
      group.cutOff();
      group.run(5);

      assertThat(group.get(3).ledger()).isEqualTo(group.get(0).ledger());
      assertThat(group.get(3).receipts.isEmpty()).isEqualTo(missed == BlockTree.MAX_HISTORY);
      group.cutOff(0);
      assertThat(group.order(3, "needs its vote").index()).isEqualTo(missed + 1);
    }
  }

  @Test
  void requestsToCatchUp_areAnsweredOnceInATick() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.order(0, "a");
    Replica replica = group.get(0).replica;
    replica.tick(group.nowMs);
    var _ = replica.step();
    Message.Heartbeat behind = new Message.Heartbeat(0, 0, 1, true);

    replica.receive(3, behind);
    assertThat(replica.step().sends()).isNotEmpty();
    replica.receive(3, behind);
    assertThat(replica.step().sends()).isEmpty();
  }

  @Test
  void allMembers_restartedInTheMiddleOfARound_keepTheOrder() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.order(0, "committed");
    group.links = (_, _, message) -> !(message instanceof Votes votes && votes.round() > 3);
    var _ = group.get(0).replica.submit(SimulatedGroup.value("certified"));
    group.settle(0);
    group.instances.forEach(SimulatedGroup.Instance::restart);
    group.cutOff();
    group.run(1);

    assertThat(group.order(1, "after the restart").index()).isEqualTo(3);
  }

  @Test
  void forgedVotes_areCounted_andChangeNothing() {
    Epoch epoch = SimulatedGroup.epoch(4, new Ed25519Scheme());
    Replica replica =
        new Replica(
            epoch, SimulatedGroup.secret(0), VotingRule.JOLTEON, DurableState.genesis(epoch));
    Ballot ballot = ballot(epoch, "forged");
    Votes.Signed own = vote(epoch, 3, 3, ballot).signatures().getFirst();
    replica.receive(3, new Votes(ballot, List.of(own, own, own)));
    replica.receive(3, vote(epoch, 9, 3, ballot));
    for (int claimed = 1; claimed <= 3; claimed++) {
      replica.receive(3, vote(epoch, claimed, 3, ballot));
    }

    assertThat(replica.step()).isEqualTo(new Replica.Step(null, List.of(), List.of()));
    assertThat(replica.status().round()).isEqualTo(1);
    assertThat(replica.status().rejected()).isEqualTo(4);
    assertThat(replica.status().lastRejection())
        .isEqualTo("from 030303030303: a signature of member 020202020202 is forged or damaged");
  }

  @Test
  void doubleVote_seenByOneMember_isCommittedAsEvidence_andLeavesTheQuorum() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.get(0).replica.receive(3, vote(group.epoch, 3, 3, ballot(group.epoch, "one")));
    group.get(0).replica.receive(3, vote(group.epoch, 3, 3, ballot(group.epoch, "other")));
    group.run(2);

    assertThat(group.get(2).ledger().evidence(group.epoch))
        .extracting(group.get(2).ledger().trust(group.epoch)::score)
        .containsExactly(1.0, 1.0, 1.0, 0.0);
    assertThat(group.order(0, "a").receipt().proof().votes().signatures()).hasSize(3);
  }

  @Test
  void ratings_ofMoreMembersThanMayLie_lowerTheScoreOfAnyNode() {
    SimulatedGroup group = SimulatedGroup.of(4);
    NodeId source = SimulatedGroup.node(9);
    List<Members.Member> fleet =
        List.of(
            new Members.Member(source, Members.Kind.RHIZOMORPH, "", true, 0.1),
            new Members.Member(SimulatedGroup.node(8), Members.Kind.RHIZOMORPH, "", true, 0.5));
    FleetView view = new FleetView(List.of(), FleetView.ratingsOf(fleet));
    Supplier<Double> score =
        () -> {
          Ledger ledger = group.get(3).ledger();
          return ledger.trust(group.epoch).score(ledger.evidence(group.epoch).getLast());
        };

    observe(group, view, 0);
    assertThat(score.get()).isEqualTo(1);
    observe(group, view, 1);
    assertThat(score.get()).isEqualTo(0.2);
  }

  @Test
  void epoch_endsOnlyWhenAQuorumNamesTheSameMembers_andTheOrderGoesOn() {
    SimulatedGroup group = SimulatedGroup.of(4);
    group.order(0, "first");
    List<Member> five = SimulatedGroup.members(5, SimulatedGroup.DIGESTS);
    observe(group, new FleetView(five, List.of()), 0, 1);
    observe(group, new FleetView(five.subList(0, 1), List.of()), 3);
    assertThatThrownBy(() -> group.epoch.next(group.get(0).replica.status().committed()))
        .hasMessage("no quorum has named the next members");

    observe(group, new FleetView(five, List.of()), 2);
    Checkpoint last = group.get(3).replica.status().committed();
    SimulatedGroup next = new SimulatedGroup(group.epoch.next(last), VotingRule.JOLTEON);
    next.run(1);

    assertThat(next.epoch.members()).isEqualTo(five);
    assertThat(next.order(4, "second").index()).isEqualTo(2);
    assertThatThrownBy(
            () -> group.epoch.next(new Checkpoint(last.ledger().withoutReports(), last.proof())))
        .hasMessage("its ledger is not that of its block");
  }
}
