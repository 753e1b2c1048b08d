package io.mycelium.actors.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Appointment;
import io.mycelium.distribution.trust.KeyId;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WitnessLedgerTest {
  private static final KeyId FLEET = KeyId.of(Cards.root(1));

  private final List<CardSigner> nodes = Stream.generate(Cards::newNode).limit(6).toList();
  private final WitnessSet first = WitnessSet.NONE.next(ids(0, 1, 2));
  private final WitnessLedger ledger =
      WitnessLedger.EMPTY.following(first, List.of(), FLEET, Set.of());

  private List<NodeId> ids(int... numbers) {
    return IntStream.of(numbers).mapToObj(number -> nodes.get(number).node()).sorted().toList();
  }

  private WitnessGrant grant(WitnessSet from, List<NodeId> to, int... signers) {
    byte[] handover = from.handover(FLEET, to);
    return new WitnessGrant(
        to,
        IntStream.of(signers)
            .mapToObj(nodes::get)
            .map(signer -> Endorsement.of(signer.publicKey(), signer.sign(handover)))
            .toList());
  }

  @Test
  void node_thatWasAwayWhileAllWitnessesWereReplaced_followsTheGrants() {
    WitnessChain chain = WitnessChain.startingAt(first);
    chain = chain.granted(grant(chain.current(), ids(1, 2, 3), 1, 2));
    WitnessSet second = chain.current();
    chain = chain.granted(grant(chain.current(), ids(2, 3, 4), 2, 3));
    chain = chain.granted(grant(chain.current(), ids(3, 4, 5), 3, 4));

    assertThat(ledger.following(chain.current(), chain.since(first), FLEET, Set.of()).set())
        .isEqualTo(new WitnessSet(0, 4, ids(3, 4, 5)));
    assertThat(chain.since(second)).isEqualTo(chain.grants().subList(1, 3));
  }

  @Test
  void grant_withoutAMajorityOfThePreviousSet_changesNothing() {
    List<NodeId> next = ids(3, 4, 5);
    List<WitnessGrant> invalid =
        List.of(
            grant(first, next),
            grant(first, next, 3, 4, 5),
            grant(first, next, 0, 3),
            grant(first, next, 0, 0),
            grant(first.next(first.nodes()), next, 0, 1),
            new WitnessGrant(next, grant(first, ids(1, 2, 3), 0, 1).endorsements()),
            new WitnessGrant(next, List.of(new Endorsement("!", "!"))));

    assertThat(ledger.following(first.next(next), invalid, FLEET, Set.of())).isEqualTo(ledger);
    assertThat(grant(first, next, 0, 1).follows(first, KeyId.of(Cards.root(2)), Set.of()))
        .isFalse();
  }

  @Test
  void grant_ofTheOneWitnessThatIsNotRevoked_isValid() {
    WitnessGrant alone = grant(first, ids(0), 0);

    assertThat(alone.follows(first, FLEET, Set.copyOf(ids(1)))).isFalse();
    assertThat(alone.follows(first, FLEET, Set.copyOf(ids(1, 2)))).isTrue();
  }

  @Test
  void witness_signsOneSuccessorOfASet() {
    NodeId self = nodes.getFirst().node();
    WitnessLedger signed = ledger.signing(self, first, ids(0, 1, 3));

    assertThat(signed.signing(self, first, ids(0, 1, 4)).signed()).isEqualTo(ids(0, 1, 3));
    assertThat(ledger.signing(nodes.get(3).node(), first, ids(3)).signed()).isEmpty();
  }

  @Test
  void appointment_countsOnlyFromTheReleaseLog_andOnlyOnce() {
    WitnessSet appointed = new WitnessSet(7, 1, ids(5));
    assertThat(WitnessLedger.EMPTY.following(appointed, List.of(), FLEET, Set.of()).set().nodes())
        .isEmpty();

    Appointment root = new Appointment(7, ids(5));
    WitnessLedger later =
        ledger
            .obeying(root)
            .following(appointed, List.of(grant(appointed, ids(4), 5)), FLEET, Set.of());
    assertThat(later.obeying(root).set()).isEqualTo(new WitnessSet(7, 2, ids(4)));
  }
}
