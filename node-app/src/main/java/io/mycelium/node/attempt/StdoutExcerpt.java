package io.mycelium.node.attempt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.exec.TerminalLine;
import io.mycelium.runtime.mask.MaskFile;
import io.mycelium.runtime.mask.SecretMask;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;

/** Copies the standard output of a program that has no result into its log, masked. */
final class StdoutExcerpt {
  /** Read at once; a multiple of the bytes in a line of Base64. */
  private static final int BLOCK_BYTES = 57 << 14;

  /** The bytes that the log adds to each line of text: its number, its time and the prefix. */
  private static final int LINE_BYTES = 44;

  /** The bytes that the log stores for each byte of binary output. */
  private static final double BASE64_BYTES = 2.25;

  /** The size of the sample that decides whether the output is text. */
  private static final int SAMPLE_BYTES = 64 << 10;

  /** With the prefix, this fits into one line of a log. */
  private static final int MAX_PART_CHARACTERS = 16_000;

  private StdoutExcerpt() {}

  /** Whether the output is UTF-8 without NUL. A stopped program may end within a character. */
  static boolean isText(StdoutFile stdout) throws IOException {
    byte[] sample = read(stdout, 0, SAMPLE_BYTES);
    CharBuffer text = CharBuffer.allocate(sample.length);
    return !UTF_8.newDecoder().decode(ByteBuffer.wrap(sample), text, false).isError()
        && text.flip().chars().noneMatch(each -> each == 0);
  }

  /**
   * Logs the output, and attaches its file to the log.
   *
   * @param isOutput as in {@link #log}
   */
  static void keep(StdoutFile stdout, boolean isOutput, AttemptLogs.Log log) {
    boolean isWhole = log(stdout, isOutput, log);
    if (stdout.sizeBytes() == 0) {
      return;
    }
    if (!isWhole) {
      String attempt = String.valueOf(stdout.attemptFolder().getFileName());
      log.append(
          "(stdout has %d bytes; to get all: mycelium task output %s >FILE)"
              .formatted(stdout.sizeBytes(), attempt.replace("@", " --stdout --attempt ")));
    }
    log.attach(stdout.path());
  }

  /**
   * Logs text as lines, and other bytes in Base64. If the log lacks the room, it gets both ends.
   *
   * @param isOutput whether an output file has all the bytes; then only text is logged
   * @return whether the log has the whole output
   */
  static boolean log(StdoutFile stdout, boolean isOutput, AttemptLogs.Log log) {
    return log(stdout, isOutput, log.roomBytes(), log::append);
  }

  /** The same into a part of a log. */
  static boolean log(StdoutFile stdout, boolean isOutput, long roomBytes, Consumer<String> log) {
    try {
      stdout.mask();
      boolean isText = isText(stdout);
      if (isOutput && !isText) {
        return false;
      }
      long size = stdout.sizeBytes();
      long half = roomBytes / 2;
      long head = reach(stdout, 0, size, half, isText);
      long tail = reach(stdout, size, head, half, isText);
      logRange(stdout, 0, head == tail ? size : head, isText, log);
      if (head != tail) {
        log.accept("(%d bytes of stdout are left out here)".formatted(tail - head));
        logRange(stdout, tail, size, isText, log);
      }
      return head == tail;
    } catch (IOException e) {
      log.accept("(stdout can't be read: %s)".formatted(e.getMessage()));
      return false;
    }
  }

  /** The position up to which the bytes fit into the room, forwards or backwards. */
  private static long reach(StdoutFile stdout, long from, long to, long roomBytes, boolean isText)
      throws IOException {
    int step = Long.signum(to - from);
    double left = (double) roomBytes;
    long at = from;
    while (at != to && left > 0) {
      int count = (int) Math.min(BLOCK_BYTES, Math.abs(to - at));
      byte[] block = read(stdout, step > 0 ? at : at - count, count);
      for (int i = 0; i < count && left > 0; i++, at += step) {
        left -= isText ? storedBytes(block[step > 0 ? i : count - 1 - i]) : BASE64_BYTES;
      }
    }
    return at;
  }

  private static int storedBytes(byte ofText) {
    return switch (ofText) {
      case '\n' -> LINE_BYTES;
      case '\\' -> 2;
      default -> 1;
    };
  }

  private static void logRange(
      StdoutFile stdout, long from, long to, boolean isText, Consumer<String> log)
      throws IOException {
    SecretMask mask = new MaskFile(stdout.attemptFolder()).read();
    long at = from;
    while (at < to) {
      byte[] block = read(stdout, at, (int) Math.min(BLOCK_BYTES, to - at));
      int end = isText && at + block.length < to ? endOfText(block) : block.length;
      logLines(Arrays.copyOf(block, end), isText, mask, log);
      at += end;
    }
  }

  /** After the last line end, or else before the last character, which may be incomplete. */
  private static int endOfText(byte[] block) {
    int character = 0;
    for (int i = block.length - 1; i > 0; i--) {
      if (block[i] == '\n') {
        return i + 1;
      }
      character = character == 0 && (block[i] & 0xc0) != 0x80 ? i : character;
    }
    return character == 0 ? block.length : character;
  }

  private static void logLines(
      byte[] bytes, boolean isText, SecretMask mask, Consumer<String> log) {
    if (isText) {
      TerminalLine.masked(new String(bytes, UTF_8), mask)
          .lines()
          .forEach(
              line -> split(line, MAX_PART_CHARACTERS, part -> log.accept("(stdout) " + part)));
    } else {
      Base64.getMimeEncoder()
          .encodeToString(bytes)
          .lines()
          .map("(stdout, Base64) "::concat)
          .forEach(log);
    }
  }

  /** Splits a long line before the log does, so that each part has the prefix. */
  static void split(String line, int maxLength, Consumer<String> parts) {
    int from = 0;
    do {
      int to = Math.min(line.length(), from + maxLength);
      if (to < line.length() && Character.isLowSurrogate(line.charAt(to))) {
        to--;
      }
      parts.accept(line.substring(from, to));
      from = to;
    } while (from < line.length());
  }

  /** Uses no channel, which a cancellation's interrupt would close. */
  private static byte[] read(StdoutFile stdout, long from, int most) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(stdout.path().toFile(), "r")) {
      byte[] bytes = new byte[Math.clamp(file.length() - from, 0, most)];
      file.seek(from);
      file.readFully(bytes);
      return bytes;
    }
  }
}
