package io.mycelium.runtime.layer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.mask.ReadSecrets;
import io.mycelium.runtime.supervisor.LineSplitter;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;

/**
 * Keeps the secrets of this JVM's components out of a standard stream. A container passes the
 * node's log on to readers who have no access to its files.
 */
public final class MaskedPrinting extends OutputStream {
  private final LineSplitter lines;

  private MaskedPrinting(PrintStream target) {
    ReadSecrets secrets = ReadSecrets.IN_THIS_JVM;
    lines =
        new LineSplitter(
            secrets::mask,
            line -> target.writeBytes((secrets.mask().apply(line) + "\n").getBytes(UTF_8)));
  }

  /** A stream that passes each line on once it is complete. */
  public static PrintStream to(PrintStream target) {
    return new PrintStream(new MaskedPrinting(target), true, UTF_8);
  }

  @Override
  public void write(int one) {
    lines.add(new byte[] {(byte) one}, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) {
    lines.add(Arrays.copyOfRange(bytes, offset, offset + count), count);
  }
}
