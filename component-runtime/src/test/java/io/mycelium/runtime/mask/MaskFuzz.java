package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * A target for a fuzzer: a secret, then {@code ~}, then the text that a program prints around it.
 * The masked text has no line of the secret, wherever a block of the stream ends.
 */
public final class MaskFuzz {
  /** A block is cut in its second half, so that must begin before the text. */
  private static final String PADDING = "-".repeat(1_000);

  private MaskFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String[] parts = (new String(input, ISO_8859_1) + "~").split("~", 2);
    String secret = parts[0];
    var _ = Credentials.namedIn(parts[1]).count();
    var _ = Credentials.hasLogin(parts[1]);
    SecretMask mask = SecretMask.decode(SecretMask.of(List.of(bytes(secret))).encode());
    byte[] text = bytes(PADDING + parts[1] + secret + parts[1]);
    int blockEnd = text.length - Math.floorMod(Arrays.hashCode(input), input.length + 1);
    int cut = mask.safeEnd(Arrays.copyOf(text, blockEnd));
    ByteArrayOutputStream masked = new ByteArrayOutputStream();
    var _ = mask.copy(new ByteArrayInputStream(text, 0, cut), masked);
    var _ = mask.copy(new ByteArrayInputStream(text, cut, text.length - cut), masked);
    // The mask's own stars may complete a secret that has some.
    if (secret
        .lines()
        .filter(line -> !line.contains("*"))
        .filter(line -> SecretForms.compared(bytes(line)).length >= SecretMask.MIN_BYTES)
        .anyMatch(masked.toString(ISO_8859_1)::contains)) {
      throw new AssertionError("the secret is in the masked text");
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
