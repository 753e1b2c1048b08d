package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real start-up cache, made in the background of a first {@code up}, without bubblewrap. */
@Tag("startup-cache")
@SuppressWarnings("NullAway.Init")
final class StartupCacheEndToEnd {
  private static final Duration TRAINING_LIMIT = Duration.ofMinutes(8);

  @TempDir private static Path temp;
  private static BareShell shell;
  private static Program program;
  private static Path cache;

  @BeforeAll
  static void make() throws Exception {
    shell = new BareShell(temp);
    program = new Program(temp, "fleet");
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("MYCELIUM_SKIP_BUILD", "1");
    shell.environment().put("XDG_CACHE_HOME", temp.resolve("home/my caches").toString());
    done("up", "--nodes", "1", "--detach");
    done("down");
    await()
        .atMost(TRAINING_LIMIT)
        .until(() -> find("startup.aot").isPresent() || find("failed").isPresent());
    assertThat(find("failed")).as(Files.readString(find("log").orElseThrow())).isEmpty();
    assertThat(find("log").orElseThrow()).content().contains("they have run a job");
    cache = find("startup.aot").orElseThrow();
  }

  @AfterEach
  void noOrphanSurvives() throws Exception {
    program.run("down");
    program.assertNoOrphan();
  }

  @Test
  void nodeAndWarden_mapTheirOwnCaches_andKeepC2() throws Exception {
    done("up", "--nodes", "1", "--detach");
    for (long pid : List.of(program.state().pid(), program.node("node-1").pid())) {
      assertThat(Files.readString(Path.of("/proc", Long.toString(pid), "cmdline")))
          .doesNotContain("TieredStopAtLevel", "ArchiveRelocationMode");
    }
    assertThat(Files.readString(Path.of("/proc", Long.toString(program.state().pid()), "maps")))
        .contains(cache.resolveSibling("warden.aot").toRealPath().toString());
    String maps =
        Files.readString(Path.of("/proc", Long.toString(program.node("node-1").pid()), "maps"));
    assertThat(maps).contains(cache.toRealPath().toString());
  }

  @Test
  void start_withADamagedCache_works() throws Exception {
    Path whole = Files.move(cache, temp.resolve("whole.aot"));
    try {
      Files.writeString(cache, "no cache at all");
      assertThat(done("up", "--nodes", "1", "--detach")).contains("READY node-1");
    } finally {
      Files.delete(cache);
      Files.move(whole, cache);
    }
    assertThat(program.nodes()).hasSize(1);
  }

  private static String done(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(Program.HOME.resolve("mycelium").toString()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--data", program.data().toString()));
    return shell.done(command);
  }

  // Only names are read: the training run renames files meanwhile.
  private static Optional<Path> find(String name) throws IOException {
    try (Stream<Path> folders = Files.list(temp.resolve("home/my caches/mycelium"))) {
      return folders.map(folder -> folder.resolve(name)).filter(Files::exists).findFirst();
    }
  }
}
