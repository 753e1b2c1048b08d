package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged program as its users run it: one warden, three real nodes, the command line. */
@Tag("fleet")
final class FleetEndToEnd {
  /** With the Java runtime, so many bytes of jars make an archive just below its 100 MB. */
  private static final long MAX_INSTALLATION_BYTES = 74_000_000;

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program program;

  @BeforeEach
  void start() {
    program = new Program(temp, "fleet");
  }

  @AfterEach
  void noOrphanSurvives() throws IOException, InterruptedException {
    program.run("down");
    program.assertNoOrphan();
  }

  @Test
  void fleet_fromOneCommand_survivesTheDeathOfItsFounder() throws Exception {
    assertThat(program.done("up", "--nodes", "3", "--detach"))
        .contains("READY node-1", "READY node-2", "READY node-3");
    assertThat(program.nodes()).hasSize(3);
    assertThat(program.refused("up", "--nodes", "3", "--detach")).contains("already");

    program.done("node-process", "hold", "node-1");
    program.done("node-process", "kill", "node-1");
    Awaitility.await().atMost(Program.LIMIT).until(() -> program.nodes().size() == 2);
    program.refused("doctor");

    program.done("node-process", "release", "node-1");
    Awaitility.await().atMost(Program.LIMIT).until(() -> program.nodes().size() == 3);
    program.done("down");
  }

  @Test
  void installation_withoutJavaAndCache_isSmall() throws IOException {
    try (Stream<Path> files = Files.list(Program.HOME.resolve("node-app/target/mycelium/lib"))) {
      long bytes = files.mapToLong(file -> file.toFile().length()).sum();
      assertThat(bytes).isBetween(1L, MAX_INSTALLATION_BYTES);
    }
  }
}
