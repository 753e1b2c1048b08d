package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.Base64;

/** Proves the position of a value in a group's order. */
record Certificate(String group, Receipt receipt, Value value) implements Encodable {
  private static final int FORMAT = 1;

  static Certificate read(Decoder in) {
    return new Certificate(in.format(FORMAT).text(), Receipt.read(in), Value.read(in));
  }

  /** Reads the text form, which may have a byte order mark and line breaks. */
  static Certificate parse(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text.replaceAll("[\\s\\uFEFF]", ""));
    } catch (IllegalArgumentException _) {
      throw new InvalidDataException("it is not base64url");
    }
    return Decoder.decode(bytes, Certificate::read);
  }

  @Override
  public void write(Encoder out) {
    out.small(FORMAT).text(group).add(receipt).add(value);
  }

  String toText() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(encoded().array());
  }

  /** The value's position, from 1. */
  long index() {
    return receipt.proof().header().firstIndex() + receipt.values().indexOf(value.digest());
  }

  void verify(Epoch epoch) {
    require(
        group.equals(epoch.group()) && receipt.epoch() == epoch.number(), "it is of another epoch");
    require(
        receipt.values().contains(value.digest())
            && Header.digestOf(receipt.values()).equals(receipt.proof().header().values()),
        "its value is not in its block");
    receipt.proof().verify(epoch);
    require(index() > epoch.base().count(), "its index is from before its epoch");
  }

  /**
   * The members of an ended epoch keep their keys, and may be fewer than the liars of a later one.
   */
  void verifyBefore(Epoch next) {
    require(index() <= next.base().count(), "its index is from after its epoch");
  }
}
