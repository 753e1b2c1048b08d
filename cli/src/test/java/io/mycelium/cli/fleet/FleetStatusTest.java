package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Records;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FleetStatusTest {
  @Test
  void olderNodes_areNoted_andTheFleetIsHealthy() throws IOException {
    JsonNode nodes =
        Json.MAPPER.readTree(
            """
            {"items": [
              {"name": "a", "facts": {"name": "node-1", "state": "up", "version": "0.1.0"}},
              {"name": "b", "facts": {"state": "lost", "removed": true}},
              {"name": "d", "facts": {"name": "node-4", "state": "lost", "removed": true}},
              {"name": "c", "facts": {"state": "up"}}]}
            """);
    FleetStatus status = new FleetStatus();
    status.nodes(ListedNode.of(nodes.path("items")));
    status.versions(Records.read(nodes, ListPage.class).items());

    assertThat(status.json().at("/facts/health").asText()).isEqualTo("healthy");
    assertThat(status.json().at("/notes/0").asText())
        .contains("but node-1 (up) has 0.1.0; start each with")
        .doesNotContain("counts as");
  }

  @Test
  void nodesThatTakeNoPrograms_areNoted_andTheFleetIsHealthy() throws IOException {
    FleetStatus status = new FleetStatus();
    status.nodes(
        ListedNode.of(
            Json.MAPPER.readTree(
                """
            [{"name": "a", "facts": {"name": "node-1", "state": "up"}},
             {"name": "b", "facts": {"name": "pi", "state": "up", "worker": true, "no-programs": "install it"}},
             {"name": "c", "facts": {"name": "nas", "state": "up", "no-programs": "install it"}},
             {"name": "d", "facts": {"name": "open", "state": "up", "unconfined": true}},
             {"name": "e", "facts": {"state": "lost", "no-programs": "allow it"}}]
            """)));

    assertThat(status.problems()).isEmpty();
    assertThat(status.notes()).containsExactly("no programs run on nas, pi: install it");
  }

  @Test
  void aFailedBundle_isAProblem_unlessItsNodeIsGoneOrARestartHasInterruptedIt() throws IOException {
    FleetStatus status = new FleetStatus();

    status.instances(
        Json.MAPPER.readTree(
            """
            [{"name": "gone/web", "facts": {"bundle": "failed", "incarnation": 1, "lost-incarnation": 1}},
             {"name": "back/web", "facts": {"bundle": "failed", "incarnation": 2, "lost-incarnation": 1}},
             {"name": "restarted/web", "facts": {"bundle": "failed", "version": "1.0.0", "incarnation": 2,
               "bundles": [{"version": "1.0.0", "state": "failed", "detail": "restarted", "retry-at": "1970-01-01T00:00:00Z"}],
               "slots": [{"version": "1.0.0", "detail": "restarted"}]}},
             {"name": "preheated/web", "facts": {"bundle": "failed", "version": "1.0.0", "incarnation": 2,
               "bundles": [{"version": "1.0.0", "state": "failed", "detail": "no source", "retry-at": "1970-01-01T00:00:00Z"}],
               "slots": [{"version": "1.0.0", "detail": "restarted"}]}},
             {"name": "here/web", "facts": {"bundle": "failed", "incarnation": 1, "lost-incarnation": 0}}]
            """));

    assertThat(status.problems())
        .containsExactly(
            "a bundle is failed: see 'mycelium describe instance back/web'",
            "a bundle is failed: see 'mycelium describe instance preheated/web'",
            "a bundle is failed: see 'mycelium describe instance here/web'");
  }

  @Test
  void offlineWorker_failsOnlyStrictly() {
    FleetStatus status = new FleetStatus();
    status.localNode("a", "up", "", "");
    assertThat(status.failsStrictly()).isFalse();

    status.localNode("a", "offline", "", "");

    assertThat(status.problems()).isEmpty();
    assertThat(status.failsStrictly()).isTrue();
  }
}
