package io.mycelium.consensus.bft;

import java.util.List;

/** A committed block without its content: the proof, and the digests of its values in order. */
record Receipt(long epoch, CommitProof proof, List<Bytes> values) implements Encodable {
  static Receipt read(Decoder in) {
    return new Receipt(
        in.number(), CommitProof.read(in), in.list(Block.MAX_VALUES, Decoder::digest));
  }

  @Override
  public void write(Encoder out) {
    out.number(epoch).add(proof).digests(values);
  }
}
