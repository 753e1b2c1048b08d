package io.mycelium.consensus.bft;

/** A value with one binary form, which is what gets signed, sent and stored. */
interface Encodable {
  void write(Encoder out);

  default Bytes encoded() {
    return new Encoder().add(this).toBytes();
  }
}
