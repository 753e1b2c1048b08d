package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet that is backed up while it runs lives on elsewhere as the same fleet. */
@Tag("fleet")
final class BackupEndToEnd {
  private static final int MAX_ROWS = JournalReader.MAX_LIMIT;

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program fleet;

  @SuppressWarnings("NullAway.Init")
  private Program elsewhere;

  private final AtomicInteger messages = new AtomicInteger();
  private final HttpServer monitor =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  BackupEndToEnd() throws IOException {}

  @BeforeEach
  void start() {
    monitor.createContext(
        "/",
        exchange -> {
          messages.incrementAndGet();
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    monitor.start();
    fleet = new Program(temp, "fleet");
    elsewhere = new Program(temp, "elsewhere");
  }

  @AfterEach
  void noOrphanSurvives() throws IOException, InterruptedException {
    monitor.stop(0);
    fleet.run("down");
    elsewhere.run("down");
    fleet.assertNoOrphan();
  }

  private static List<String> events(Path connection) {
    try (JournalReader reader = H2Reader.open(connection)) {
      List<String> events = new ArrayList<>();
      reader
          .eventsAfter(0, MAX_ROWS)
          .forEach(row -> events.add(row.persistenceId() + " " + row.sequenceNr()));
      return events;
    }
  }

  private static List<String> stoppedEvents(Path journal) {
    try (JournalServer server = JournalServer.start(journal, 0)) {
      return events(server.connectionFile());
    }
  }

  private void assertHeldUntilItsOwnerEndsThat(String token) throws Exception {
    URI api = URI.create(elsewhere.state().nodes().getFirst().http());
    String ofDirectory = FleetDirectory.open(elsewhere.data()).orElseThrow().client().token();
    for (String each : List.of(token, ofDirectory)) {
      assertThatThrownBy(() -> whoHas(api, each)).hasMessageContaining("journal end-hold");
    }
    assertThat(elsewhere.done("get", "problems")).contains("restore-held");
    // Longer than a round of the notifier.
    Awaitility.await().during(Duration.ofSeconds(6)).until(() -> messages.get() == 0);

    elsewhere.done("journal", "end-hold");

    assertThat(whoHas(api, token)).contains("ci");
    Samples.eventually(
        () -> assertThat(elsewhere.done("get", "problems")).doesNotContain("restore-held"));
    Samples.eventually(() -> assertThat(messages).hasPositiveValue());
  }

  private static String whoHas(URI api, String token) {
    return ApiClient.ofAny(List.of(api), token).json(SecurityApi.GET_PRINCIPAL.at()).toString();
  }

  @Test
  void fleet_backedUpWhileItRuns_livesOnElsewhere() throws Exception {
    fleet.done("up", "--nodes", "2", "--detach");
    List<String> ids = fleet.state().nodes().stream().map(WardenState.NodeState::node).toList();
    Path bundle = Files.writeString(fleet.data().resolve("source/ab.bundle"), "content");
    List<String> before = events(fleet.data().resolve("journal/journal.connection"));

    String token = fleet.done("token", "create", "ci", "--role", "viewer").strip();
    String url = "http://127.0.0.1:" + monitor.getAddress().getPort();
    fleet.done("notify", "add", "monitor", "--heartbeat", "5s", "--url", url);

    Path running = temp.resolve("running.backup");
    assertThat(fleet.done("backup", running.toString())).contains("2 nodes");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(running)))
        .isEqualTo("rw-------");
    assertThat(fleet.refused("backup", running.toString())).contains("not overwritten");
    fleet.done("down");
    Path stopped = temp.resolve("stopped.backup");
    assertThat(fleet.done("backup", stopped.toString())).contains("2 nodes");

    assertThat(fleet.refused("restore", running.toString())).contains("not empty");
    assertThat(elsewhere.refused("restore", bundle.toString())).contains("not a backup");
    assertThat(elsewhere.done("restore", running.toString())).contains("2 nodes");
    List<String> restored = stoppedEvents(elsewhere.data().resolve("journal"));
    assertThat(restored).startsWith(before.toArray(String[]::new));

    messages.set(0);
    elsewhere.done("up", "--detach");
    assertHeldUntilItsOwnerEndsThat(token);
    assertThat(elsewhere.state().nodes().stream().map(WardenState.NodeState::node).toList())
        .isEqualTo(ids);
    assertThat(elsewhere.nodes()).hasSize(2);
    assertThat(elsewhere.data().resolve("source/ab.bundle")).hasContent("content");
    elsewhere.done("down");

    Program third = new Program(temp, "third");
    third.done("restore", stopped.toString());
    assertThat(stoppedEvents(third.data().resolve("journal")))
        .isEqualTo(stoppedEvents(fleet.data().resolve("journal")));
  }
}
