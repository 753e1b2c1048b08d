package io.mycelium.testbed.fault;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.NodeApi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Three replicas of BusyBox's web server on hosts, and the requests of the client host. */
final class WebService {
  private static final int PORT = 8080;
  private static final int REPLICAS = 3;
  private static final int ANSWER_MS = 5_000;
  private static final String PAGE = "the whole page";

  /** Beyond the longest wait before a failed replica's successor, and its replacement. */
  private static final Duration WHOLE_LIMIT = Duration.ofMinutes(3);

  private final HostFleet fleet;
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger answered = new AtomicInteger();

  WebService(HostFleet fleet) {
    this.fleet = fleet;
  }

  static void install(HostFleet fleet) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve("site"));
    Files.writeString(folder.resolve("index.html"), PAGE);
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: site
        memory: 16 MiB
        operations:
          serve: {command: [busybox, httpd, -f, -p, "127.0.0.1:$PORT"], health: {http: /}}
        """);
    fleet.nodes().getFirst().verbs().done("publish", folder.toString());
    HostInternals.awaitRelease(fleet, "site");
    Map<String, Object> service =
        Map.of(
            "name",
            "web",
            "component",
            "site",
            "operation",
            "serve",
            "replicas",
            "" + REPLICAS,
            "port",
            PORT);
    assertThat(fleet.anyReady().api().post("/v1/services", service)).matches(NodeApi.Reply::isDone);
  }

  /** Sends one counted request to the node's port, and does not try again. */
  void request(HostNode node) {
    sent.incrementAndGet();
    answered.addAndGet(answers(node) ? 1 : 0);
  }

  private boolean answers(HostNode node) {
    try (Socket socket = fleet.client().socket()) {
      socket.connect(new InetSocketAddress(node.host().address(), PORT), ANSWER_MS);
      socket.setSoTimeout(ANSWER_MS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII).endsWith(PAGE);
    } catch (IOException failed) {
      return false;
    }
  }

  /** Waits until all replicas are healthy, and each member answers enough requests to use all. */
  void awaitWhole() {
    await()
        .atMost(WHOLE_LIMIT)
        .untilAsserted(
            () -> {
              JsonNode facts = fleet.anyReady().api().get("/v1/services/web").body().path("facts");
              assertThat(facts.path("state").asText()).as("%s", facts).isEqualTo("running");
              assertThat(facts.path("endpoints")).hasSize(REPLICAS);
              for (int i = 0; i < 2 * REPLICAS; i++) {
                assertThat(fleet.nodes()).allMatch(this::answers);
              }
            });
  }

  int sent() {
    return sent.get();
  }

  int answered() {
    return answered.get();
  }
}
