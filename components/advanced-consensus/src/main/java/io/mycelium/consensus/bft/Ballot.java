package io.mycelium.consensus.bft;

/** What a vote signs. It names the parent, so that one quorum of votes can prove a commit. */
record Ballot(long round, Bytes block, long parentRound, Bytes parent) implements Encodable {
  static Ballot read(Decoder in) {
    return new Ballot(in.number(), in.digest(), in.number(), in.digest());
  }

  @Override
  public void write(Encoder out) {
    out.number(round).fixed(block).number(parentRound).fixed(parent);
  }

  Bytes statement(Epoch epoch) {
    return epoch.statement("vote").add(this).toBytes();
  }

  /** The two-chain rule: whether a quorum for this ballot commits the parent. */
  boolean commitsParent() {
    return parentRound + 1 == round;
  }
}
