package io.mycelium.testbed.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A counter in the Raft group for each node, which its client reads and raises by compare-and-set.
 * A lost write shows at the next read, and the check needs no history, however long the run.
 */
public final class RaftCounters {
  public static final String COMPONENT = "advanced-consensus";

  private static final String CALL = "/components/%s/call".formatted(RaftClients.NAME);

  private final HostFleet fleet;
  private final Map<String, Long> known;

  /** Continues from the values that were read or acknowledged last, by key. */
  public RaftCounters(HostFleet fleet, Map<String, Long> known) {
    this.fleet = fleet;
    this.known = new ConcurrentHashMap<>(known);
  }

  public static void install(HostFleet fleet) throws IOException {
    Map<String, String> resident =
        Map.of(
            "name", "consensus", "component", COMPONENT, "operation", "serve", "on", "sclerotia");
    assertThat(fleet.anyReady().api().post("/v1/residents", resident).isDone()).isTrue();
    RaftClients.addRelay(fleet, "sclerotia");
  }

  /** Raises the node's counter through that node, which answers only if it is a sclerotium. */
  public void raise(HostNode node) {
    var _ = raised(node.host().name(), node);
  }

  private boolean raised(String key, HostNode through) {
    NodeApi.Reply read = through.api().post(CALL, Map.of("key", key));
    if (!read.isDone()) {
      return false;
    }
    String text = read.body().path("result").asText();
    long value = text.isEmpty() ? 0 : Long.parseLong(text);
    long least = known.getOrDefault(key, 0L);
    // The last write may have taken effect without an answer.
    assertThat(value).as("the Raft counter %s", key).isBetween(least, least + 1);
    Map<String, String> swap = Map.of("key", key, "expected", text, "value", "" + (value + 1));
    boolean swapped = through.api().post(CALL, swap).body().path("result").asBoolean();
    known.put(key, swapped ? value + 1 : value);
    return swapped;
  }

  /** Waits until each counter was read and raised once more; returns their values. */
  public Map<String, Long> awaitWrites() {
    for (HostNode owner : fleet.nodes()) {
      Waiting.awaitTrue(
          "a Raft write",
          Waiting.LIMIT,
          () -> fleet.nodes().stream().anyMatch(node -> raised(owner.host().name(), node)));
    }
    return Map.copyOf(known);
  }
}
