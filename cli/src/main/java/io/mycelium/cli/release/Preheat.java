package io.mycelium.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The copies of a bundle that were ordered, and how far each of them is. */
final class Preheat {
  /** What a table of copies shows. */
  static final List<String> COLUMNS =
      List.of(
          "instance",
          "zone",
          "state",
          "done-bytes",
          "bytes-per-second",
          "peers",
          "sources",
          "efficiency",
          "reason");

  private static final Set<String> UNDER_WAY = Set.of("discovering", "downloading", "verifying");
  private static final long POLL_MS = 250;

  private final ApiClient client;
  private final String version;
  private final List<ObjectNode> copies = new ArrayList<>();

  /** The copies that an answer of the API names. */
  Preheat(ApiClient client, JsonNode ordered) {
    this.client = client;
    this.version = Names.fact(ordered, "version");
    for (JsonNode copy : ordered.path("facts").path("copies")) {
      ObjectNode item = Json.MAPPER.createObjectNode();
      item.set("name", copy.path("instance"));
      item.set("facts", copy.deepCopy());
      copies.add(item);
    }
  }

  /** All copies, one for each row. */
  JsonNode items() {
    return Json.MAPPER.createArrayNode().addAll(copies);
  }

  /** Whether all are on disk. */
  boolean isDone() {
    return copies.stream().allMatch(Preheat::isCached);
  }

  /** Shows how far they are until none is on its way; refused when the time is over. */
  void await(Duration limit, Consumer<String> status) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    CountDownLatch never = new CountDownLatch(1);
    String shown = "";
    while (true) {
      look();
      if (copies.stream().noneMatch(Preheat::isUnderWay)) {
        return;
      }
      String line = line();
      if (!line.equals(shown)) {
        status.accept(line);
        shown = line;
      }
      if (System.nanoTime() > end || never.await(POLL_MS, TimeUnit.MILLISECONDS)) {
        throw new RefusedException(
            "after %d s: %s; preheating continues, see 'get instances'"
                .formatted(limit.toSeconds(), line));
      }
    }
  }

  private static boolean isCached(JsonNode copy) {
    return Names.fact(copy, "state").equals("cached");
  }

  private static boolean isUnderWay(JsonNode copy) {
    return UNDER_WAY.contains(Names.fact(copy, "state"));
  }

  /** Asks the fleet how far they are. */
  void look() {
    JsonNode instances = client.json(ResourcesApi.all(ResourceKind.INSTANCES)).path("items");
    for (JsonNode instance : instances) {
      for (ObjectNode copy : copies) {
        if (copy.path("name").equals(instance.path("name"))
            && !Names.fact(copy, "state").equals("refused")) {
          instance.path("facts").path("bundles").forEach(bundle -> take(copy, bundle));
        }
      }
    }
  }

  private void take(ObjectNode copy, JsonNode bundle) {
    if (bundle.path("version").asText().equals(version)
        && copy.path("facts") instanceof ObjectNode facts) {
      facts.set("state", bundle.path("state"));
      facts.set("reason", bundle.path("detail"));
      if (bundle.path("download") instanceof ObjectNode download) {
        facts.setAll(download);
      }
    }
  }

  /** One line for all of them. */
  String line() {
    long done = sum("done-bytes");
    long bytes = sum("bytes");
    Set<String> peers = new LinkedHashSet<>();
    Set<String> sources = new LinkedHashSet<>();
    for (JsonNode copy : copies) {
      copy.path("facts")
          .path("from")
          .properties()
          .forEach(
              from ->
                  (from.getValue().path("link").asText().equals("trusted") ? sources : peers)
                      .add(from.getKey()));
    }
    long here = copies.stream().filter(Preheat::isCached).count();
    return ("%s %d of %d copies, %d of %d bytes at %d KiB/s from %d peers and %d sources,"
            + " %d %% efficiency")
        .formatted(
            ProgressBar.of(bytes == 0 ? 0 : (double) done / bytes),
            here,
            copies.size(),
            done,
            bytes,
            sum("bytes-per-second") >> 10,
            peers.size(),
            sources.size(),
            efficiency());
  }

  private long sum(String fact) {
    return copies.stream().mapToLong(copy -> copy.path("facts").path(fact).asLong()).sum();
  }

  /** That of the copy that uses least of what it could have, for all are waited for. */
  private int efficiency() {
    return copies.stream()
        .map(copy -> copy.path("facts").path("efficiency"))
        .filter(JsonNode::isNumber)
        .mapToInt(JsonNode::asInt)
        .min()
        .orElse(0);
  }
}
