package io.mycelium.testbed.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Four real sclerotia that commit while one is silent or lies. */
@Tag("consensus")
final class BftEndToEnd {
  private static final String COMPONENT = "advanced-consensus";
  private static final String LIAR = "io.mycelium.consensus.bft.Liar";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(4)
              .withSetting("mycelium.promotion.sclerotia", "5")
              .publishing(COMPONENT, "1h"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();

  @Test
  void fourSclerotia_commitWhileOneIsSilentOrLies_andFollowADemotion() throws Exception {
    followThePage();
    liarIsConvictedAndDemoted();
  }

  private void followThePage() throws Exception {
    Path work = Files.createDirectories(fleet.work().resolve("page"));
    Shell.program(
        work.resolve("mycelium"),
        "MYCELIUM_DATA=%s MYCELIUM_SKIP_BUILD=1 exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(verbs)));
    Shell shell = new Shell(work, work, work);
    String output = "";
    for (Block block :
        Tutorial.read(fleet.projectHome().resolve("components/advanced-consensus/bft.md"))
            .blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else if (block.argument().equals("install")) {
        // The extension has started this fleet, and has published only the one component.
        assertThat(block.text()).contains("sclerotia = 5", "--nodes 4");
      } else {
        Shell.Ended ended = shell.run(block.text());
        output = ended.output();
        assertThat(ended.code()).as("line %d: %s", block.line(), output).isZero();
      }
    }
  }

  private void liarIsConvictedAndDemoted() throws IOException {
    FleetNode liar = fleet.node("node-3");
    String lying = Bundled.newer(COMPONENT, 1);
    verbs.done("release", "pin", COMPONENT, Bundled.version(COMPONENT));
    publishLiar(lying);
    verbs.done("release", "pin", COMPONENT, lying, "--on", liar.name());
    fleet.heal();
    Waiting.awaitTrue(
        "the liar",
        Waiting.LIMIT,
        () ->
            verbs.done("describe", "resident", "consensus").contains(lying)
                && run("node-1", "bft.status").path("answering").asInt() == 4
                && run("node-1", "bft.submit", "value=provoke").has("index")
                && run("node-1", "trust.scores").toString().contains("equivocation"));

    // The liar casts no valid vote, so these also need node-4, which has had to catch up.
    long before = run("node-1", "bft.status").path("values").asLong();
    String certificate = "";
    for (int i = 1; i <= 4; i++) {
      JsonNode ordered = run("node-4", "bft.submit", "value=truth " + i);
      assertThat(ordered.path("index").asLong()).isEqualTo(before + i);
      certificate = ordered.path("certificate").asText();
    }
    assertThat(run("node-2", "bft.status").toString()).contains("is forged or damaged");
    assertThat(convicted()).containsExactly(liar.id());

    verbs.done("node", "demote", liar.name());
    Waiting.awaitTrue(
        "an epoch of three",
        Waiting.LIMIT,
        () -> run("node-1", "bft.status").path("members").size() == 3);
    JsonNode outside = run(liar.name(), "bft.submit", "value=from a node that is no member");
    assertThat(outside.path("index").asLong()).isEqualTo(before + 5);
    assertThat(outside.path("tolerance").asText()).startsWith("no fault is tolerated");
    assertThat(run("node-2", "bft.verify", "certificate=" + certificate).path("value").asText())
        .isEqualTo("truth 4");
    assertThat(convicted()).containsExactly(liar.id());
    assertThat(verbs.refused("run", COMPONENT, "bft.verify", "certificate=AAAA", "--on", "node-1"))
        .contains("the certificate is not valid");
  }

  private List<String> convicted() {
    return TestJson.items(run("node-2", "trust.scores").path("nodes")).stream()
        .filter(node -> node.has("equivocation") && node.path("score").asDouble() == 0)
        .map(node -> node.path("node").asText())
        .toList();
  }

  private JsonNode run(String node, String... operation) {
    Stream<String> command = Stream.of("run", "--on", node, COMPONENT);
    String output = verbs.done(Stream.concat(command, Stream.of(operation)).toArray(String[]::new));
    return TestJson.parse(output.strip().lines().toList().getLast());
  }

  /** Publishes the component with a main class from its own tests. */
  private void publishLiar(String version) throws IOException {
    Path prepared = fleet.publisher().prepared(COMPONENT);
    Path copy = fleet.work().resolve("liar");
    try (Stream<Path> files = Files.walk(prepared)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(prepared.relativize(file).toString()));
      }
    }
    String entry = LIAR.replace('.', '/') + ".class";
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(copy.resolve("content/lib/liar.jar")))) {
      jar.putNextEntry(new JarEntry(entry));
      Files.copy(prepared.resolveSibling("test-classes").resolve(entry), jar);
    }
    Path declaration = copy.resolve("declaration.json");
    ObjectNode declared = (ObjectNode) TestJson.parse(Files.readString(declaration));
    Files.writeString(
        declaration, TestJson.write(declared.put("version", version).put("mainClass", LIAR)));
    fleet.publisher().release(fleet.publisher().sign(copy, "1h", "liar.bundle"));
  }
}
