package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.persistence.audit.ChainVerifier;
import io.mycelium.persistence.h2.H2Reader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fleet that a release stored starts with all its data, and answers as the release did. */
final class ReleasedFleetEndToEnd {
  private static final String RELEASES = "io.mycelium.node.ReleasedSamplesTest#releases";
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(30);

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

  @ParameterizedTest
  @MethodSource(RELEASES)
  void directory_ofARelease_opensWholeAndAnswersAsBefore(Path release) throws Exception {
    unzip(release.resolve("fleet.zip"), fleet.data());
    for (String name : List.of("empty.bundle", "publisher.key", "publisher.pub")) {
      writePrivate(temp.resolve(name), Files.readAllBytes(release.resolve(name)));
    }
    fleet.done("up", "--detach");

    // Before any task, which would fetch a missing bundle again.
    assertThat(surface.command("cache list").getFirst().path("items")).hasSize(2);
    assertEventsAndToken(release);
    assertAudit();
    assertThat(Files.readAllLines(release.resolve("routes.txt")))
        .isNotEmpty()
        .isSubsetOf(surface.routes());
    assertAnswers(release, "");
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void backup_ofARelease_restoresWhole(Path release) throws Exception {
    var _ = surface.command("restore " + release.resolve("fleet.backup"));
    fleet.done("up", "--detach");

    assertEventsAndToken(release);
    assertAnswers(release, Surface.WITH_VALUES);
  }

  /** The replay of the old events agrees with the running fleet, and says what they lack. */
  private void assertAudit() throws IOException, InterruptedException {
    for (String kind : List.of("tasks", "releases")) {
      Awaitility.await()
          .pollDelay(Duration.ZERO)
          .atMost(CATCH_UP_LIMIT)
          .untilAsserted(
              () ->
                  assertThat(surface.command("audit at now " + kind).getFirst())
                      .isNotEmpty()
                      .containsExactlyInAnyOrderElementsOf(
                          surface.command("get " + kind).getFirst()));
    }
    assertThat(fleet.done("audit", "why", "task", "finished"))
        .contains("published empty@0.1.0", "from the trusted source", "Task finished succeeded")
        .contains("name no task, as in logs written by 0.1.0");
    JsonNode unchanged = surface.command("audit what-if").getFirst().path("items");
    assertThat(unchanged.findValues("what-if")).isEqualTo(unchanged.findValues("recorded"));
    assertThat(unchanged.findValue("recorded").asInt()).as("downloads").isEqualTo(2);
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

  /** Repeats the recorded requests that begin with the prefix. */
  private void assertAnswers(Path release, String prefix) throws IOException, InterruptedException {
    Map<String, List<String>> answers = new LinkedHashMap<>();
    List<String> last = new ArrayList<>();
    for (String line : Files.readAllLines(release.resolve("answers.txt"))) {
      if (line.startsWith(Surface.INDENT)) {
        last.add(line.substring(Surface.INDENT.length()));
      } else {
        last = new ArrayList<>();
        answers.put(line, last);
      }
    }
    answers.keySet().removeIf(request -> !request.startsWith(prefix));
    assertThat(answers).isNotEmpty();
    for (var answer : answers.entrySet()) {
      String request = answer.getKey();
      if (request.matches("(= )?(GET|get|describe|memory) .*")) {
        // A node updates these views in the background.
        Awaitility.await()
            .pollDelay(Duration.ZERO)
            .atMost(CATCH_UP_LIMIT)
            .untilAsserted(() -> assertAnswer(request, answer.getValue()));
      } else {
        assertAnswer(request, answer.getValue());
      }
    }
  }

  private void assertAnswer(String request, List<String> recorded)
      throws IOException, InterruptedException {
    assertThat(surface.fields(request)).as(request).containsAll(recorded);
  }

  static void unzip(Path archive, Path folder) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.createDirectories(file.resolveSibling(""));
          writePrivate(file, zip.readAllBytes());
        }
      }
    }
  }

  /** The program refuses a key that others can read. */
  private static void writePrivate(Path file, byte[] content) throws IOException {
    Files.setPosixFilePermissions(
        Files.write(file, content), PosixFilePermissions.fromString("rw-------"));
  }
}
