package io.mycelium.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.stream.Stream;

/** The inputs and checks of this module's targets for a fuzzer. */
public final class FuzzInput {
  private FuzzInput() {}

  /** The parts between the lines {@code ~}, whose lengths a mutation can thus change. */
  public static List<byte[]> parts(byte[] input) {
    return Stream.of(new String(input, ISO_8859_1).split("\n~\n", -1))
        .map(part -> part.getBytes(ISO_8859_1))
        .toList();
  }

  /** Reports a finding unless the condition holds. */
  public static void check(boolean holds, String expectation) {
    if (!holds) {
      throw new AssertionError("expected that " + expectation);
    }
  }
}
