package io.mycelium.distribution.release;

import io.mycelium.distribution.trust.VerificationException;
import java.util.Arrays;

/**
 * A target for a fuzzer: the payload of a release statement, which a host reads from a web server.
 * Decoding either refuses the payload, or gives a statement that encodes to the same bytes.
 */
public final class StatementFuzz {
  private StatementFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    StatementCodec.Decoded decoded;
    try {
      decoded = StatementCodec.decode(input);
    } catch (VerificationException expected) {
      return;
    }
    if (!Arrays.equals(StatementCodec.encode(decoded.statement(), decoded.fleet()), input)) {
      throw new AssertionError("another encoding of " + decoded.statement());
    }
  }
}
