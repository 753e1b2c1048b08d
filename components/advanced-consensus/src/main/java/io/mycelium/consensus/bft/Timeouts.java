package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Signed timeouts of one round. With a quorum of them, this is the round's timeout certificate.
 *
 * @param highest a quorum certificate at least as high as that of every signer
 */
record Timeouts(long round, List<Signed> signatures, Votes highest) implements Message {

  /**
   * One member's timeout.
   *
   * @param leader the member that it has waited for
   * @param highestRound the round of its highest quorum certificate
   */
  record Signed(int member, int leader, long highestRound, Bytes signature) implements Encodable {
    @Override
    public void write(Encoder out) {
      out.small(member).small(leader).number(highestRound).fixed(signature);
    }
  }

  static Bytes statement(Epoch epoch, long round, int leader, long highestRound) {
    return epoch.statement("timeout").number(round).small(leader).number(highestRound).toBytes();
  }

  static Timeouts read(Decoder in) {
    return new Timeouts(
        in.number(),
        in.list(
            Epoch.MAX_MEMBERS,
            _ -> new Signed(in.small(), in.small(), in.number(), in.signature())),
        Votes.read(in));
  }

  @Override
  public void write(Encoder out) {
    out.number(round).list(signatures).add(highest);
  }

  void verifySignatures(Epoch epoch) {
    require(highest.round() < round, "a timeout has a certificate of its own or a later round");
    highest.verifyQuorum(epoch);
    for (Signed each : signatures) {
      require(each.highestRound() <= highest.round(), "a timeout lacks its certificate");
      require(each.leader() < epoch.size(), "a timeout names a leader that is no member");
      Bytes statement = statement(epoch, round, each.leader(), each.highestRound());
      epoch.requireSigned(each.member(), statement, each.signature());
    }
  }

  void verifyQuorum(Epoch epoch) {
    epoch.requireQuorum(signatures.stream().map(Signed::member).toList());
    verifySignatures(epoch);
  }

  /** The leader that most signers have waited for; in a quorum, a correct member is among them. */
  Optional<Integer> missedLeader() {
    List<Integer> named = signatures.stream().map(Signed::leader).toList();
    return named.stream()
        .filter(leader -> 2 * Collections.frequency(named, leader) > named.size())
        .findFirst();
  }
}
