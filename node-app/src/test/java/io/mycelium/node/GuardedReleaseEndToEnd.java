package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A confidential release on a real node, with a witness outside and sources that cost. */
@Tag("fleet")
final class GuardedReleaseEndToEnd {
  private static final String COMPONENT = "empty";
  private static final String VERSION = Program.versionOf(COMPONENT);

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program fleet;

  @BeforeEach
  void start() throws Exception {
    fleet = new Program(temp, "fleet");
    fleet.doneAlone("keys", "generate", file("auditor"));
    fleet.doneAlone("keys", "generate", file("publisher"));
    fleet.doneAlone("keys", "generate", file("edge"), "--group");
    String prepared = Program.HOME.resolve("components/empty/target/bundle").toString();
    fleet.doneAlone(
        "bundle",
        "create",
        prepared,
        "--key",
        file("publisher.key"),
        "--for",
        file("edge.pub"),
        "-o",
        file("empty.bundle"));
    Files.writeString(
        Files.createDirectories(fleet.data()).resolve("mycelium.conf"),
        """
      mycelium.witnesses = ["%s"]
      mycelium.sources = [
        { url = "%s", budget { max-bytes = 1, every = 1 d } }
        { url = "%s", budget { max-bytes = 1 MiB, every = 1 d } }
      ]
      """
            .formatted(address("auditor.head"), address("dear"), address("cheap")));
    fleet.done("up", "--nodes", "1", "--detach");
    Path groups = Files.createDirectories(fleet.data().resolve("nodes/node-1/groups"));
    Files.move(temp.resolve("edge.key"), groups.resolve("edge.key"));
  }

  @AfterEach
  void noOrphanSurvives() throws Exception {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  private String file(String name) {
    return temp.resolve(name).toString();
  }

  private String address(String name) {
    return temp.resolve(name).toUri().toString();
  }

  @Test
  void release_waitsForItsWitnessAndABudget_andItsRevocationForNobody() throws Exception {
    fleet.done("release", "delegate", COMPONENT, file("publisher.pub"));
    fleet.done(
        "keys",
        "rotate",
        fleet.data().resolve("root.pub").toString(),
        "--witness",
        file("auditor.pub"),
        "--draft",
        file("root.statement"));
    String root = fleet.data().resolve("root.key").toString();
    fleet.doneAlone("keys", "sign", file("root.statement"), "--key", root, "--yes");
    fleet.done("keys", "submit", file("root.statement"));
    assertThat(
            fleet.done("release", "publish", file("empty.bundle"), "--key", file("publisher.key")))
        .contains("has not applied it yet");
    assertThat(fleet.refused("doctor")).contains("NO_WITNESSES");

    fleet.done("release", "witness", file("auditor.head"), "--key", file("auditor.key"));
    Awaitility.await()
        .atMost(Program.LIMIT)
        .until(() -> !fleet.run("doctor").output().contains("NO_WITNESSES"));

    fleet.done("release", "mirror", "--to", address("dear"));
    try (Stream<Path> own = Files.list(fleet.data().resolve("source"))) {
      for (Path bundle : own.toList()) {
        Files.delete(bundle);
      }
    }
    assertThat(fleet.refused("release", "preheat", COMPONENT, VERSION, "--wait", "-o", "json"))
        .contains("is used up");

    Files.move(temp.resolve("dear"), temp.resolve("cheap"));
    assertThat(
            fleet.done(
                "task", "submit", "--component", COMPONENT, "--operation", "nothing", "--wait"))
        .contains("succeeded");

    assertThat(
            fleet.done(
                "release",
                "revoke",
                COMPONENT,
                VERSION,
                "--key",
                file("publisher.key"),
                "--reason",
                "it leaks"))
        .contains("is revoked", "This is entry ")
        .doesNotContain("has not applied it yet");
  }
}
