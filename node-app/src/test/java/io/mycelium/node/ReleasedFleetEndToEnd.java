package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.audit.ChainVerifier;
import io.mycelium.persistence.h2.H2Reader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fleet that a release stored starts with all its data, and answers as the release did. */
final class ReleasedFleetEndToEnd {
  // COMPAT(0.6): the list of 0.4.0 has these second names, which the changelog retires.
  private static final Pattern OLDER_METRIC =
      Pattern.compile(
          "_count gauge$|^mycelium_downloading_(bound_)?milliseconds_|^mycelium_mycelium_");

  private final Path temp;
  private final Program fleet;
  private final Surface surface;

  ReleasedFleetEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
    this.surface = new Surface(temp);
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  @Tag("slow")
  @Test
  void directory_ofTheLastRelease_opensWholeAndAnswersAsBefore() throws Exception {
    Path release = Samples.last();
    directory_ofARelease_opensWholeAndAnswersAsBefore(release);

    assertThat(Files.readAllLines(release.resolve("routes.txt")))
        .isNotEmpty()
        .isSubsetOf(surface.routes());
    // One metric needs the component that has just run.
    List<String> metrics = new ArrayList<>(Files.readAllLines(release.resolve("metrics.txt")));
    metrics.removeIf(OLDER_METRIC.asPredicate());
    Samples.eventually(() -> assertThat(metrics).isNotEmpty().isSubsetOf(surface.metrics()));
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.EARLIER)
  void directory_ofARelease_opensWholeAndAnswersAsBefore(Path release) throws Exception {
    Samples.unzip(release.resolve("fleet.zip"), fleet.data());
    for (String name : List.of("empty.bundle", "publisher.key", "publisher.pub")) {
      Samples.writePrivate(temp.resolve(name), Files.readAllBytes(release.resolve(name)));
    }
    fleet.done("up", "--detach");

    // Before any task, which would fetch a missing bundle again.
    assertThat(surface.command("cache list").getFirst().path("items")).hasSize(2);
    assertEventsAndToken(release);
    assertAudit(release);
    Samples.assertAnswers(release.resolve("answers.txt"), surface, "");
    if (!release.endsWith(Samples.FIRST)) {
      fleet.done("run", "empty", "nothing");
    }
  }

  @Tag("upgrade")
  @Test
  void directory_ofAnEarlierRelease_isClosedToItByTheFirstStart() throws Exception {
    Samples.unzip(Samples.last().resolveSibling("0.3.0").resolve("fleet.zip"), fleet.data());
    FleetDirectory directory = FleetDirectory.open(fleet.data()).orElseThrow();
    assertThat(directory.oldestVersion()).hasToString("0.1.0");

    fleet.done("up", "--detach");

    assertThat(directory.oldestVersion()).isEqualTo(ProgramVersion.PREVIOUS);
  }

  @Tag("slow")
  @Test
  void backup_ofTheLastRelease_restoresWhole() throws Exception {
    backup_ofARelease_restoresWhole(Samples.last());
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.EARLIER)
  void backup_ofARelease_restoresWhole(Path release) throws Exception {
    var _ = surface.command("restore " + release.resolve("fleet.backup"));
    fleet.done("journal", "end-hold");
    fleet.done("up", "--detach");

    assertEventsAndToken(release);
    Samples.assertAnswers(release.resolve("answers.txt"), surface, Surface.WITH_VALUES);
  }

  /** The replay of the old events agrees with the running fleet, and says what they lack. */
  private void assertAudit(Path release) throws IOException, InterruptedException {
    for (String kind : List.of("tasks", "releases")) {
      Samples.eventually(
          () ->
              assertThat(withoutProvenance(surface.command("audit at now " + kind).getFirst()))
                  .isNotEmpty()
                  .containsExactlyInAnyOrderElementsOf(surface.command("get " + kind).getFirst()));
    }
    String why = fleet.done("audit", "why", "task", "finished");
    assertThat(why)
        .contains("published empty@0.1.0", "from the trusted source", "Task finished succeeded");
    assertThat(why.contains("name no task, as in logs written by 0.1.0"))
        .as(why)
        .isEqualTo(release.endsWith(Samples.FIRST));
    JsonNode unchanged = surface.command("audit what-if").getFirst().path("items");
    assertThat(unchanged.findValues("what-if")).isEqualTo(unchanged.findValues("recorded"));
    assertThat(unchanged.findValue("recorded").asInt()).as("downloads").isEqualTo(2);
  }

  /** Only the audit says of each task what has run, and for whom. */
  private static JsonNode withoutProvenance(JsonNode items) {
    for (JsonNode item : items) {
      if (item.path("facts").has("task")) {
        assertThat(item.at("/facts/principal").asText()).isNotEmpty();
        item.withObjectProperty("facts").remove(List.of("version", "signer", "principal"));
      }
    }
    return items;
  }

  private void assertEventsAndToken(Path release) throws IOException, InterruptedException {
    List<String> events = new ArrayList<>();
    for (JsonNode event : surface.command("events")) {
      JsonNode facts = event.path("facts");
      events.add(
          "%s %s %s"
              .formatted(
                  facts.path("entity").asText(),
                  facts.path("number"),
                  facts.path("digest").asText()));
    }
    // The last event of an intact chain vouches for all before it.
    assertThat(Files.readAllLines(release.resolve("chains.txt"))).isNotEmpty().isSubsetOf(events);
    try (var journal = H2Reader.open(fleet.data().resolve("journal/journal.connection"))) {
      assertThat(new ChainVerifier(journal).verifyAll(""))
          .hasOnlyElementsOfType(ChainVerifier.Verdict.Intact.class);
    }
    String token = Files.readString(release.resolve("reader.token")).strip();
    assertThat(surface.http("GET /v1/whoami", token).body()).contains("reader");
  }
}
