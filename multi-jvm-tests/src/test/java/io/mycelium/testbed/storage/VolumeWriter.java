package io.mycelium.testbed.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@code qemu-io} that writes and flushes numbered blocks over one NBD connection, which it
 * restores.
 */
final class VolumeWriter implements AutoCloseable {
  static final int BLOCK_BYTES = 4096;

  private final Process process;
  private final Writer commands;
  private final BufferedReader answers;

  VolumeWriter(Path socket, String export, int reconnectSeconds) throws IOException {
    String options =
        "driver=nbd,server.type=unix,server.path=%s,export=%s,reconnect-delay=%d"
            .formatted(socket, export, reconnectSeconds);
    process =
        TestPrograms.builder(List.of("qemu-io", "-t", "writethrough", "--image-opts", options))
            .redirectErrorStream(true)
            .start();
    commands = process.outputWriter(UTF_8);
    answers = process.inputReader(UTF_8);
  }

  /** Never zero, which an unwritten block holds. */
  static byte patternOf(int block) {
    return (byte) (block % 255 + 1);
  }

  /** Whether the write was acknowledged. */
  boolean tryWrite(int block) throws IOException {
    commands.write(
        "write -P %d %d %d\n"
            .formatted(Byte.toUnsignedInt(patternOf(block)), block * BLOCK_BYTES, BLOCK_BYTES));
    commands.flush();
    for (String line = answers.readLine(); line != null; line = answers.readLine()) {
      if (line.contains("wrote ") || line.contains("write failed")) {
        return line.contains("wrote ");
      }
    }
    return false;
  }

  void write(int block) throws IOException {
    assertThat(tryWrite(block)).as("the write of block %d", block).isTrue();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
