package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.List;

/**
 * Proves that a block is committed.
 *
 * @param headers the block, and its descendants up to the one that the votes commit
 */
record CommitProof(List<Header> headers, Votes votes) implements Encodable {
  private static final int MAX_HEADERS = 128;

  static CommitProof read(Decoder in) {
    CommitProof proof = new CommitProof(in.list(MAX_HEADERS, Header::read), Votes.read(in));
    require(!proof.headers.isEmpty(), "a proof has no block");
    return proof;
  }

  @Override
  public void write(Encoder out) {
    out.list(headers).add(votes);
  }

  Header header() {
    return headers.getFirst();
  }

  void verify(Epoch epoch) {
    for (int i = 1; i < headers.size(); i++) {
      require(headers.get(i).parent().equals(headers.get(i - 1).id()), "its blocks form no chain");
    }
    require(
        votes.ballot().parent().equals(headers.getLast().id()), "its votes are for another block");
    require(votes.ballot().commitsParent(), "its votes commit no block");
    votes.verifyQuorum(epoch);
  }
}
