package io.mycelium.consensus.bft;

import java.util.List;

/** Signatures on one ballot. With a quorum of them, this is the block's quorum certificate. */
record Votes(Ballot ballot, List<Signed> signatures) implements Message {

  record Signed(int member, Bytes signature) implements Encodable {
    @Override
    public void write(Encoder out) {
      out.small(member).fixed(signature);
    }
  }

  /** The certificate of an epoch's first block, which needs no signatures. */
  static Votes genesis(Epoch epoch) {
    return new Votes(new Ballot(0, Header.genesis(epoch).id(), 0, epoch.id()), List.of());
  }

  static Votes read(Decoder in) {
    return new Votes(
        Ballot.read(in), in.list(Epoch.MAX_MEMBERS, _ -> new Signed(in.small(), in.signature())));
  }

  @Override
  public void write(Encoder out) {
    out.add(ballot).list(signatures);
  }

  long round() {
    return ballot.round();
  }

  void verifySignatures(Epoch epoch) {
    Bytes statement = ballot.statement(epoch);
    signatures.forEach(each -> epoch.requireSigned(each.member(), statement, each.signature()));
  }

  void verifyQuorum(Epoch epoch) {
    if (round() != 0 || !equals(genesis(epoch))) {
      epoch.requireQuorum(signatures.stream().map(Signed::member).toList());
      verifySignatures(epoch);
    }
  }
}
