package io.mycelium.cli.exec;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.StandardOutput;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.runtime.exec.TerminalLine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * Prints a command's standard output: lines of its log while it runs, and the rest at its end. A
 * file or a pipe gets only the lines that the log has kept as they were.
 */
final class LivePrint {
  private static final int MAX_SHOWN_BYTES = 16 << 20;

  private final FleetCommand command;
  private final MessageDigest printed = Digest.sha256();

  /** How many bytes of the standard output the printed lines stand for. */
  private long length;

  LivePrint(FleetCommand command) {
    this.command = command;
  }

  boolean isEmpty() {
    return length == 0;
  }

  /** The standard output of this process, if that is a file or a pipe. */
  static Optional<StandardOutput> redirected(FleetCommand command) {
    return command.out() instanceof StandardOutput out && out.isRedirected()
        ? Optional.of(out)
        : Optional.empty();
  }

  /** A terminal shows a new attempt from its start; elsewhere that must repeat what was printed. */
  void restart() {
    if (redirected(command).isEmpty()) {
      printed.reset();
      length = 0;
    }
  }

  /** Takes the line that ends at this position; a plain one had no control character. */
  void add(String line, long end, boolean isPlain) {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
    Optional<StandardOutput> exact = redirected(command);
    if (exact.isEmpty()) {
      var _ = command.print(line);
    } else if (isPlain && length + bytes.length == end && !line.contains("\uFFFD")) {
      exact.get().writeExactly(target -> target.write(bytes));
    } else {
      return;
    }
    printed.update(bytes);
    length = end;
  }

  /**
   * Prints the part of the whole output that follows the printed lines. May be called once.
   *
   * @param hasGaps whether the log may lack lines
   * @param saving the command that gets the whole output
   */
  void finish(StandardOutput.Source whole, long size, boolean hasGaps, String saving) {
    Optional<StandardOutput> exact = redirected(command);
    if (exact.isPresent()) {
      exact.get().writeExactly(target -> copyRest(whole, target, true, saving));
    } else if (size - length > MAX_SHOWN_BYTES) {
      command.note("mycelium: the rest is too long for a terminal; get it with " + saving);
    } else {
      ByteArrayOutputStream rest = new ByteArrayOutputStream();
      try {
        copyRest(whole, rest, hasGaps, saving);
      } catch (IOException e) {
        throw new RefusedException("the standard output can't be read: " + e.getMessage(), e);
      }
      TerminalLine.shown(rest.toString(StandardCharsets.UTF_8)).lines().forEach(command::print);
    }
  }

  private void copyRest(
      StandardOutput.Source whole, OutputStream target, boolean mustMatch, String saving)
      throws IOException {
    Rest rest = new Rest(target, mustMatch);
    whole.writeTo(rest);
    if (!rest.follows) {
      throw new RefusedException(
          "the printed lines differ from the standard output, as they may if the command has started again; get it with "
              + saving);
    }
  }

  /** Skips the printed part of the output, and passes on the rest if that part is the same. */
  private final class Rest extends OutputStream {
    private final OutputStream target;
    private final MessageDigest skipped = Digest.sha256();
    private long left = length;
    private boolean follows;

    Rest(OutputStream target, boolean mustMatch) {
      this.target = target;
      this.follows = !mustMatch;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      int skip = (int) Math.min(left, count);
      skipped.update(bytes, from, skip);
      left -= skip;
      if (skip > 0 && left == 0) {
        follows |= MessageDigest.isEqual(skipped.digest(), printed.digest());
      }
      if (follows) {
        target.write(bytes, from + skip, count - skip);
      }
    }
  }
}
