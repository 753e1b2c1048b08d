package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.persistence.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases and files outlast the stop of their first holder, or else are named. */
@Tag("postgresql-fleets")
final class LastCopiesEndToEnd {
  private static final String INPUT = Digest.of(new byte[] {1}).hex();

  private final Path temp;
  private final Program first;
  private final Program second;

  LastCopiesEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.first = new Program(temp, "first");
    this.second = new Program(temp, "second");
  }

  @AfterEach
  void stop() throws Exception {
    first.run("down");
    second.run("down");
    first.assertNoOrphan();
  }

  @Test
  void lastCopies_areHandedOver_andListedOnceTheyAreDeleted() throws Exception {
    foundAndJoin();
    Path file =
        second.data().resolve("nodes/node-2/files/%s/%s".formatted(INPUT.substring(0, 2), INPUT));
    Path bundles = second.data().resolve("nodes/node-2/cache/bundles");
    Awaitility.await().atMost(Program.LIMIT).until(() -> Files.exists(file));
    Files.delete(file);
    assertThat(bundles).isEmptyDirectory();

    assertThat(first.done("down")).doesNotContain("warning");
    assertThat(file).exists();
    assertThat(bundles).isNotEmptyDirectory();

    Files.delete(file);
    FileTree.delete(bundles);
    Awaitility.await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(
            () ->
                assertThat(second.run("status").output())
                    .contains("no running member has: 1 (app@", INPUT));
  }

  private void foundAndJoin() throws Exception {
    // Bundles are never healed, and files only when a machine joins.
    Files.writeString(
        Files.createDirectories(first.data()).resolve("mycelium.conf"),
        "mycelium.cache.heal-after = 0s\nmycelium.files.heal-after = 1h\n");
    first.done(
        "up",
        "--journal",
        PostgresServer.shared().newJournal(),
        "--advertise",
        "127.0.9.1",
        "--detach");
    Path app = Files.createDirectory(temp.resolve("app"));
    Files.writeString(
        app.resolve("component.yaml"), "component: app\noperations:\n  main: {command: [echo]}\n");
    first.done("publish", app.toString());
    Path input = Files.write(temp.resolve("input"), new byte[] {1});
    first.done(
        "schedule",
        "add",
        "yearly",
        "--cron=@yearly",
        "--component=app",
        "--operation=main",
        "--file=" + input);
    Path token = Files.writeString(temp.resolve("token"), first.done("join-token", "create"));
    second.done("join", "127.0.9.1", "--token-file=" + token, "--advertise=127.0.9.2", "--detach");
  }
}
