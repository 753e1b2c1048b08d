package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that are lost and stolen: what the pages for operators say, word by word. */
@Tag("fleet")
final class KeysEndToEnd {
  private static final String COMPONENT = "empty";

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program fleet;

  @SuppressWarnings("NullAway.Init")
  private Program anew;

  @BeforeEach
  void start() throws Exception {
    fleet = new Program(temp, "fleet");
    anew = new Program(temp, "anew");
    for (String person : List.of("ada", "bea", "cyd", "dora", "publisher")) {
      fleet.doneAlone("keys", "generate", file(person));
    }
    fleet.doneAlone(
        "bundle",
        "create",
        Program.HOME.resolve("components/empty/target/bundle").toString(),
        "--key",
        file("publisher.key"),
        "-o",
        file("empty.bundle"));
  }

  @AfterEach
  void noOrphanSurvives() throws IOException, InterruptedException {
    fleet.run("down");
    anew.run("down");
    fleet.assertNoOrphan();
  }

  private String file(String name) {
    return temp.resolve(name).toString();
  }

  /** What was written with --draft, handed round and sent. */
  private void signAndSubmit(String... keys) throws Exception {
    for (String key : keys) {
      fleet.doneAlone("keys", "sign", file("draft"), "--key", key, "--yes");
    }
    fleet.done("keys", "submit", file("draft"));
    Files.delete(temp.resolve("draft"));
  }

  private void rotate(String... people) throws Exception {
    List<String> keys = Stream.of(people).map(person -> file(person + ".pub")).toList();
    Stream<String> more = Stream.of("--threshold", "2", "--draft", file("draft"));
    fleet.done(
        Stream.concat(Stream.concat(Stream.of("keys", "rotate"), keys.stream()), more)
            .toArray(String[]::new));
  }

  private static void runs(Program program) throws Exception {
    assertThat(
            program.done(
                "task", "submit", "--component", COMPONENT, "--operation", "nothing", "--wait"))
        .contains("succeeded");
  }

  @Test
  void fleet_thatLosesRootKeys_publishesAgainByThePagesForOperators() throws Exception {
    fleet.done("up", "--nodes", "3", "--detach");
    rotate("ada", "bea", "cyd");
    Path founding = fleet.data().resolve("root.key");
    signAndSubmit(founding.toString(), file("ada.key"), file("bea.key"));
    Files.delete(founding);

    // Ada's key is lost, and enough are left.
    Files.delete(temp.resolve("ada.key"));
    rotate("bea", "cyd", "dora");
    signAndSubmit(file("bea.key"), file("cyd.key"));
    fleet.done("release", "delegate", COMPONENT, file("publisher.pub"), "--draft", file("draft"));
    signAndSubmit(file("cyd.key"), file("dora.key"));
    fleet.done("release", "publish", file("empty.bundle"), "--key", file("publisher.key"));
    runs(fleet);

    // The disk of a node is stolen.
    fleet.done(
        "keys", "revoke-node", "node-2", "--reason", "its disk is gone", "--draft", file("draft"));
    signAndSubmit(file("bea.key"), file("dora.key"));
    Awaitility.await().atMost(Program.LIMIT).until(() -> fleet.nodes().size() == 2);
    Awaitility.await()
        .atMost(Program.LIMIT)
        .untilAsserted(
            () -> assertThat(fleet.refused("doctor")).contains("was revoked (its disk is gone)"));
    Awaitility.await()
        .atMost(Program.LIMIT)
        .untilAsserted(
            () ->
                assertThat(fleet.done("describe", "node", "node-2"))
                    .as("the version of a node that is no member is that of its last start")
                    .containsPattern("state: +removed")
                    .containsPattern("version: +" + ProgramVersion.CURRENT)
                    .containsPattern("removed: +true"));
    runs(fleet);

    // A new node takes its place, and another's; those beside it go on as they are.
    long first = fleet.node("node-1").pid();
    for (String name : List.of("node-2", "node-3")) {
      String old = fleet.node(name).node();
      assertThat(fleet.done("keys", "renew", name)).contains(name + " has key ");
      assertThat(fleet.node(name).node()).isNotEqualTo(old);
      Awaitility.await().atMost(Program.LIMIT).until(() -> fleet.nodes().size() == 3);
    }
    assertThat(fleet.node("node-1").pid()).isEqualTo(first);
    runs(fleet);
    fleet.done("release", "export", file("carried"));
    fleet.done("down");

    // Cyd's and Dora's keys are lost, too: nobody can change this root any more.
    anew.done("up", "--nodes", "1", "--detach");
    anew.done("release", "delegate", COMPONENT, file("publisher.pub"));
    try (Stream<Path> files = Files.list(temp.resolve("carried"))) {
      for (Path bundle : files.filter(each -> each.toString().endsWith(".bundle")).toList()) {
        anew.done("release", "publish", bundle.toString(), "--key", file("publisher.key"));
      }
    }
    runs(anew);
  }
}
