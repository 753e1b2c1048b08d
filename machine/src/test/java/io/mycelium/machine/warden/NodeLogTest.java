package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLogTest {
  @TempDir private Path directory;

  private static byte[] line(String text) {
    return (text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void log_thatIsFull_beginsAnew_andTheOneBeforeIsKept() throws IOException {
    Path file = NodeLog.of(directory);
    Files.write(file, line("of an earlier start"));
    try (OutputStream inherited = new FileOutputStream(file.toFile(), true);
        PrintStream log = new PrintStream(new NodeLog(file, 30, inherited), true)) {
      log.write(line("second"));
      assertThat(file).hasContent("of an earlier start\nsecond");

      Thread.currentThread().interrupt();
      log.write(line("third"));
      assertThat(Thread.interrupted()).isTrue();
      inherited.write(line("by the JVM"));

      assertThat(file).hasContent("third\nby the JVM");
      assertThat(directory.resolve("node.log.1")).hasContent("of an earlier start\nsecond");

      log.write(line("fourth, and too much"));
      assertThat(file).hasContent("fourth, and too much");
      assertThat(directory.resolve("node.log.1")).hasContent("third\nby the JVM");
    }
  }
}
