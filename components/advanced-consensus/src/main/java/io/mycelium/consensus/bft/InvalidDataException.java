package io.mycelium.consensus.bft;

/** A message, certificate or file is malformed, or a signature in it is wrong. */
final class InvalidDataException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  InvalidDataException(String reason) {
    super(reason);
  }

  static void require(boolean condition, String reason) {
    if (!condition) {
      throw new InvalidDataException(reason);
    }
  }
}
