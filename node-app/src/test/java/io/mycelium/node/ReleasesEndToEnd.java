package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release reaches the nodes before it is needed, and a part of the fleet that is cut off. */
@Tag("fleet")
final class ReleasesEndToEnd {
  private static final String COMPONENT = "empty";
  private static final String VERSION = Program.versionOf(COMPONENT);

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program fleet;

  @SuppressWarnings("NullAway.Init")
  private Program cutOff;

  @SuppressWarnings("NullAway.Init")
  private Program far;

  @BeforeEach
  void start() {
    fleet = new Program(temp, "fleet");
    cutOff = new Program(temp, "cut-off");
    far = new Program(temp, "far");
  }

  @AfterEach
  void noOrphanSurvives() throws IOException, InterruptedException {
    fleet.run("down");
    cutOff.run("down");
    far.run("down");
    fleet.assertNoOrphan();
  }

  private static JsonNode json(String output) throws IOException {
    // What was shown while it went on stands before the answer.
    return Json.MAPPER.readTree(output.substring(output.indexOf("[ {")));
  }

  private void publish() throws Exception {
    String key = temp.resolve("publisher.key").toString();
    String bundle = temp.resolve("empty.bundle").toString();
    fleet.doneAlone("keys", "generate", temp.resolve("publisher").toString());
    fleet.doneAlone(
        "bundle",
        "create",
        Program.HOME.resolve("components/empty/target/bundle").toString(),
        "--key",
        key,
        "-o",
        bundle);
    fleet.done("release", "delegate", COMPONENT, temp.resolve("publisher.pub").toString());
    fleet.done("release", "publish", bundle, "--key", key);
  }

  /** Runs through the launcher, which tells {@code status} where the bundled components are. */
  private JsonNode status() throws Exception {
    Path output = temp.resolve("status.json");
    assertThat(fleet.start(output, "status", "-o", "json").waitFor()).isZero();
    return Json.MAPPER.readTree(output.toFile());
  }

  private void assertNewerBundledIsNotedAndPublished() throws Exception {
    PreparedBundle bundled =
        PreparedBundle.read(Program.HOME.resolve("components/word-count-wasm/bundle"));
    String release = "word-count-wasm@" + bundled.declaration().version();
    Path older = temp.resolve("older");
    new PreparedBundle(bundled.declaration().withVersion(Version.parse("0.9.0")), bundled.files())
        .write(older.resolve("components/word-count-wasm/bundle"));
    fleet.done("release", "install-bundled", "--home", older.toString());

    JsonNode noted = status();
    assertThat(noted.at("/facts/newer-bundled").asText()).isEqualTo(release);
    assertThat(noted.at("/notes/0").asText())
        .contains("'mycelium release install-bundled word-count-wasm --data " + fleet.data() + "'");

    String home = "--home=" + Program.HOME;
    assertThat(fleet.done("release", "install-bundled", "word-count-wasm", home))
        .containsPattern(release + " +published")
        .doesNotContain("text-search");
    assertThat(status().path("notes")).isEmpty();
    assertThat(fleet.done("release", "install-bundled", "--home", older.toString()))
        .containsPattern("0.9.0 +already published +the fleet has the newer");
    String root = fleet.data().resolve("root.key").toString();
    fleet.done("release", "yank", "word-count-wasm", "0.9.0", "--reason=old", "--key", root);
    assertThat(fleet.done("release", "install-bundled", "--home", older.toString()))
        .contains("it was withdrawn");

    String publisher = temp.resolve("publisher.pub").toString();
    fleet.done("release", "delegate", "text-search", publisher, "--threshold", "2");
    assertThat(fleet.refused("release", "install-bundled", home))
        .contains("text-search needs 2 signers, so nothing was published");
    assertThat(fleet.refused("release", "install-bundled", "nope", home))
        .contains("'nope' is not bundled");
  }

  private List<String> states(JsonNode copies) {
    List<String> states = new ArrayList<>();
    copies.forEach(copy -> states.add(copy.at("/facts/state").asText()));
    return states;
  }

  @Test
  void release_preheatedOnAllNodes_isCarriedToAPartThatIsCutOff() throws Exception {
    fleet.done("up", "--nodes", "2", "--detach");
    for (long pid : Stream.concat(Stream.of(fleet.state().pid()), fleet.pids().stream()).toList()) {
      assertThat(Files.readString(Path.of("/proc/%d/environ".formatted(pid))))
          .contains("MYCELIUM_SKIP_BUILD")
          .doesNotContain(Program.SECRET);
    }
    fleet.done("backup", temp.resolve("before.backup").toString());
    publish();

    JsonNode copies =
        json(
            fleet.done(
                "release", "preheat", COMPONENT, VERSION, "--copies", "2", "--wait", "-o", "json"));
    assertThat(states(copies)).containsExactly("cached", "cached");
    assertThat(fleet.done("events", "--wide", "--id", "Component"))
        .contains("component.preheat-started", "command=preheat", "component.removal-scheduled")
        .doesNotContain("component.load-started");
    assertThat(fleet.done("get", "statements"))
        .containsPattern("1 +20\\d\\d-\\d\\d-\\d\\dT\\S+Z +\\w{12} +Key \\w+ may publish")
        .containsPattern("2 +20\\d\\d-\\d\\d-\\d\\dT\\S+Z +\\w{12} +empty \\S+ is published");
    assertThat(fleet.refused("release", "preheat", COMPONENT, "9.9.9"))
        .contains("there is no release empty 9.9.9");

    Path carried = temp.resolve("carried");
    assertThat(fleet.done("release", "export", carried.toString())).containsPattern("bundles: +1");
    assertNewerBundledIsNotedAndPublished();
    fleet.done("down");

    cutOff.done("restore", temp.resolve("before.backup").toString());
    cutOff.done("journal", "end-hold");
    cutOff.done("up", "--detach");
    assertThat(cutOff.done("get", "releases")).doesNotContain(COMPONENT);
    assertThat(cutOff.done("release", "import", carried.toString()))
        .containsPattern("new-statements: +2")
        .containsPattern("bundles: +1");
    assertThat(cutOff.done("release", "import", carried.toString()))
        .as("once more changes nothing")
        .containsPattern("new-statements: +0");
    assertThat(
            cutOff.done(
                "task", "submit", "--component", COMPONENT, "--operation", "nothing", "--wait"))
        .contains("succeeded");
    cutOff.done("down");

    // A part that was never connected has nothing but the public half of the root.
    String root = fleet.data().resolve("root.pub").toString();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(taken.getLocalPort());
      assertThat(far.refused("up", "--root", root, "--http-port", port, "--detach")).contains(port);
    }
    far.done("up", "--root", root, "--detach");
    assertThat(far.done("release", "import", carried.toString()))
        .containsPattern("new-statements: +2")
        .containsPattern("bundles: +1");
    assertThat(
            far.done(
                "task", "submit", "--component", COMPONENT, "--operation", "nothing", "--wait"))
        .contains("succeeded");
    assertThat(
            far.refused("release", "delegate", "acme.*", temp.resolve("publisher.pub").toString()))
        .contains("root.key does not exist", "--draft FILE");
  }
}
