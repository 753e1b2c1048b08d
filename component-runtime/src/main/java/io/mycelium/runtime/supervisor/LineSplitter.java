package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.mask.SecretMask;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Splits UTF-8 into lines. The lines do not depend on the parts in which the bytes arrive. */
public final class LineSplitter {
  /** Longer lines are split, between two characters and outside of secrets. */
  public static final int MAX_LINE_LENGTH = 16_384;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Supplier<SecretMask> mask;
  private final Consumer<String> lines;
  private int length;

  /** The bytes that the current character still lacks. */
  private int missing;

  /** Passes each line on without its line end, for the receiver to mask. */
  public LineSplitter(Supplier<SecretMask> mask, Consumer<String> lines) {
    this.mask = mask;
    this.lines = lines;
  }

  /** Takes the first {@code count} bytes. */
  public void add(byte[] bytes, int count) {
    int from = 0;
    for (int i = 0; i < count; i++) {
      int leadingOnes = Integer.numberOfLeadingZeros(~(bytes[i] << 24));
      if (leadingOnes == 1 && missing > 0) {
        missing--;
        continue;
      }
      boolean isEnd = bytes[i] == '\n';
      int width = leadingOnes == 4 ? 2 : 1;
      if (isEnd || length + width > MAX_LINE_LENGTH) {
        line.write(bytes, from, i - from);
        from = isEnd ? i + 1 : i;
        if (isEnd) {
          flush();
        } else {
          split();
        }
      }
      length += isEnd ? 0 : width;
      missing = leadingOnes <= 4 ? leadingOnes - 1 : 0;
    }
    line.write(bytes, from, count - from);
  }

  /** Passes on a last line that has no line end. */
  public void finish() {
    if (line.size() > 0) {
      flush();
    }
  }

  /** The bytes of the line that has not ended yet. */
  int pendingBytes() {
    return line.size();
  }

  private void split() {
    byte[] full = line.toByteArray();
    int end = mask.get().safeEnd(full);
    line.reset();
    line.write(full, 0, end);
    flush();
    add(Arrays.copyOfRange(full, end, full.length), full.length - end);
  }

  private void flush() {
    String text = line.toString(UTF_8);
    line.reset();
    length = 0;
    lines.accept(text);
  }
}
