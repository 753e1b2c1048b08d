package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds the projects in {@code src/test/projects} with Maven, and runs them on one fleet. */
@Tag("libraries")
final class LibrariesEndToEnd {
  private static final String INDEX = "target/bundle/content/lib/mycelium-classpath.jar";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(1).withSetting("mycelium.instance.idle-grace", "1s"));

  private static String buildLog = "";

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void build() throws Exception {
    Path home = FLEET.fleet().projectHome();
    Path work = FLEET.fleet().work();
    AuthorRepository repository = AuthorRepository.create(work.resolve("repository"), home);
    Shell.Ended built =
        new Shell(work, work, work)
            .run(
                "cp -R '%s' projects; mvn -B -ntp -f projects '-Dmaven.repo.local=%s' package"
                    .formatted(
                        home.resolve("multi-jvm-tests/src/test/projects"), repository.folder()));
    assertThat(built.code()).as("the build: %s", built.output()).isZero();
    buildLog = built.output();
  }

  private Path project(String name) {
    return fleet.work().resolve("projects").resolve(name);
  }

  @Test
  void build_withLibraries_runsTheHarnessChoosesTheLoadingAndWarns() {
    assertThat(buildLog.lines().filter(line -> line.matches(".*Tests run: 1, .*acme.MainTest")))
        .hasSize(2);
    assertThat(project("database").resolve(INDEX)).doesNotExist();
    assertThat(project("odd-name").resolve(INDEX)).exists();
    assertThat(project("rpc").resolve(INDEX)).exists();
    assertThat(buildLog).contains("text.Shout (text-default-1.0-SNAPSHOT.jar) calls");
    assertThat(project("rpc").resolve("target/library-pins.txt")).content().contains("unsafe in ");
  }

  @ParameterizedTest
  @CsvSource({
    "odd-name, layer, ''",
    "odd-name, process, ''",
    "database, layer, shouting through SLF4J",
    "database, process, shouting through SLF4J",
    "rpc, layer, shouting through SLF4J",
    "rpc, process, shouting through SLF4J"
  })
  void component_withLibraries_runsUnloadsWithProofAndRunsAgain(
      String project, String tier, String logged) throws IOException {
    String component = publish(project, tier);

    try (EventLog log = fleet.openLog()) {
      for (int load = 1; load <= 2; load++) {
        TaskOrder order = TaskOrder.running(component, "shout").with(Map.of("text", "spore"));
        assertThat(fleet.tasks().run(order).path("text").asText()).isEqualTo("SPORE");
        if (!logged.isEmpty()) {
          assertThat(fleet.verbs().done("task", "logs", order.id())).contains(logged);
        }
        int loads = load;
        Waiting.awaitTrue(
            "the end of load %d of %s".formatted(load, component),
            Waiting.LIMIT,
            () -> slotEnds(log, component).size() >= loads);
        assertThat(slotEnds(log, component))
            .allSatisfy(end -> assertThat(end.type()).as("%s", end).endsWith("slot-unloaded"));
      }
    }
    assertThat(fleet.nodes().getFirst().directory().resolve("node.log"))
        .content()
        .doesNotContain("NoClassDefFoundError", "A restricted method");
  }

  /** Publishes a project under a name of its own for the tier, and returns the name. */
  private String publish(String project, String tier) throws IOException {
    String component = project + "-" + tier;
    Path prepared = project(project).resolve("target/bundle");
    Path file = prepared.resolve("declaration.json");
    ObjectNode declared = (ObjectNode) TestJson.parse(Files.readString(file));
    assertThat(declared.path("version").asText()).isEqualTo("1.0.0-SNAPSHOT");
    Files.writeString(
        file, TestJson.write(declared.put("component", component).put("isolation", tier)));
    Path bundle = fleet.publisher().sign(prepared, "10m", component + ".bundle");
    String publicKey = fleet.work().resolve("publisher.pub").toString();
    fleet.verbs().done("release", "delegate", component, publicKey);
    fleet.publisher().release(bundle);
    return component;
  }

  private List<LoggedEvent> slotEnds(EventLog log, String component) {
    return log.ofInstance(fleet.nodes().getFirst(), component).stream()
        .filter(event -> event.type().matches("component\\.slot-(unloaded|leaked|died|lost)"))
        .toList();
  }
}
