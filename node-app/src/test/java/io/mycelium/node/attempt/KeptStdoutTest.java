package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The standard output of a program that has left no result. */
class KeptStdoutTest {
  private final Path root;
  private final LogFolder logs;

  KeptStdoutTest(@TempDir Path root) {
    this.root = root;
    this.logs =
        new LogFolder(
            root.resolve("logs"),
            new LogSettings(16 << 20, 16 << 20, Duration.ofDays(1)),
            InstantSource.system());
  }

  @Test
  void stdout_ofSeveralBlocks_keepsItsLinesAndCharacters() throws IOException {
    String text = ("é".repeat(499) + "\n").repeat(1_000) + "€".repeat(400_000);
    Files.writeString(new StdoutFile(root).path(), text);
    AttemptLogs.Log log = logs.open(new LeaseHolder(new TaskId("t"), 1));

    assertThat(StdoutExcerpt.log(new StdoutFile(root), false, log)).isTrue();

    List<String> lines = Files.readAllLines(log.close().orElseThrow());
    assertThat(lines).allMatch(line -> line.contains("Z (stdout) "));
    assertThat(lines.subList(0, 1_000)).allMatch(line -> line.endsWith(" " + "é".repeat(499)));
    assertThat(String.join("", lines).chars().filter(each -> each == '€').count())
        .isEqualTo(400_000);
  }

  @ParameterizedTest
  @CsvSource({"NO_ROOM, 1, true", "UNAVAILABLE, 17, true", "NO_ROOM, 17, false"})
  void stdout_thatIsRefused_staysWithinTheFoldersLimit(
      FileStoreException.Reason reason, long mebibytes, boolean stays) throws IOException {
    Path waiting = Files.createDirectories(root.resolve("logs/stdout")).resolve("t@1");
    try (RandomAccessFile sparse = new RandomAccessFile(waiting.toFile(), "rw")) {
      sparse.setLength(mebibytes << 20);
    }

    assertThatThrownBy(
            () ->
                logs.stdouts()
                    .handOver(
                        (_, _) -> {
                          throw new FileStoreException(reason, "refused");
                        }))
        .hasMessage("refused");

    assertThat(Files.exists(waiting)).isEqualTo(stays);
  }
}
