package io.mycelium.consensus.bft;

import java.util.List;

/**
 * The part of a block that its id covers.
 *
 * @param timeMs the leader's clock
 * @param firstIndex the position of the block's first value in the total order
 * @param values the digest of the digests of its values
 * @param ledger the digest of the ledger after the block
 */
record Header(
    long round, long height, Bytes parent, long timeMs, long firstIndex, Bytes values, Bytes ledger)
    implements Encodable {

  /** The block with which an epoch starts. */
  static Header genesis(Epoch epoch) {
    return new Header(0, 0, epoch.id(), 0, 0, digestOf(List.of()), epoch.base().digest());
  }

  static Bytes digestOf(List<Bytes> valueDigests) {
    return new Encoder().digests(valueDigests).toBytes().digest();
  }

  static Header read(Decoder in) {
    return new Header(
        in.number(), in.number(), in.digest(), in.number(), in.number(), in.digest(), in.digest());
  }

  @Override
  public void write(Encoder out) {
    out.number(round).number(height).fixed(parent);
    out.number(timeMs).number(firstIndex).fixed(values).fixed(ledger);
  }

  Bytes id() {
    return encoded().digest();
  }
}
