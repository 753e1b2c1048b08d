package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.List;

/** The ledger after a committed block, with the proof. */
record Checkpoint(Ledger ledger, CommitProof proof) implements Message {
  static Checkpoint genesis(Epoch epoch) {
    return new Checkpoint(
        epoch.base(), new CommitProof(List.of(Header.genesis(epoch)), Votes.genesis(epoch)));
  }

  static Checkpoint read(Decoder in) {
    return new Checkpoint(Ledger.read(in), CommitProof.read(in));
  }

  @Override
  public void write(Encoder out) {
    out.add(ledger).add(proof);
  }

  Header header() {
    return proof.header();
  }

  void verify(Epoch epoch) {
    if (!equals(genesis(epoch))) {
      require(proof.headers().size() == 1, "a checkpoint has more than one block");
      require(header().ledger().equals(ledger.digest()), "its ledger is not that of its block");
      proof.verify(epoch);
    }
  }
}
