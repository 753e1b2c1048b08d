package io.mycelium.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.InstanceFacts.Download;
import io.mycelium.fleet.routes.InstanceFacts.InstanceBundle;
import io.mycelium.fleet.routes.ReleasesApi.PreheatCopy;
import io.mycelium.fleet.routes.ReleasesApi.PreheatFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ordered copies of a bundle, with the progress of each. */
final class Preheat {
  /** The columns of a table of copies. */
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
  private static final Duration POLL = Duration.ofMillis(250);

  private final ApiClient client;
  private final String version;
  private final List<Copy> copies = new ArrayList<>();

  /** One copy. Its row has the fields of the answers as they came. */
  private static final class Copy {
    final ObjectNode row = Json.MAPPER.createObjectNode();
    String state;
    @Nullable Download download;

    Copy(JsonNode json) {
      PreheatCopy ordered = Records.read(json, PreheatCopy.class);
      row.put("name", ordered.instance()).set("facts", json.deepCopy());
      state = ordered.state();
    }

    boolean isCached() {
      return state.equals("cached");
    }
  }

  /** The copies that an answer of the API names. */
  Preheat(ApiClient client, JsonNode ordered) {
    this.client = client;
    this.version = Answers.facts(ordered, PreheatFacts.class).version();
    ordered.at("/facts/copies").forEach(copy -> copies.add(new Copy(copy)));
  }

  /** All copies, one for each row. */
  JsonNode items() {
    return Json.MAPPER.createArrayNode().addAll(copies.stream().map(copy -> copy.row).toList());
  }

  /** Whether all copies are on disk. */
  boolean isDone() {
    return copies.stream().allMatch(Copy::isCached);
  }

  /** Shows the progress until no copy is pending; throws a refusal at the limit. */
  void await(Duration limit, Consumer<String> status) throws InterruptedException {
    Deadline end = Deadline.after(limit);
    String shown = "";
    while (true) {
      look();
      if (copies.stream().noneMatch(copy -> UNDER_WAY.contains(copy.state))) {
        return;
      }
      String line = line();
      if (!line.equals(shown)) {
        status.accept(line);
        shown = line;
      }
      if (end.isOver()) {
        throw new RefusedException(
            "after %d s: %s; preheating continues, see 'get instances'"
                .formatted(limit.toSeconds(), line));
      }
      Deadline.pause(POLL);
    }
  }

  /** Asks the fleet for the progress of the copies. */
  void look() {
    for (JsonNode instance : Answers.items(client.json(ResourcesApi.all(ResourceKind.INSTANCES)))) {
      for (Copy copy : copies) {
        if (Answers.name(copy.row).equals(Answers.name(instance))
            && !copy.state.equals("refused")) {
          instance.at("/facts/bundles").forEach(bundle -> take(copy, bundle));
        }
      }
    }
  }

  private void take(Copy copy, JsonNode json) {
    InstanceBundle bundle = Records.read(json, InstanceBundle.class);
    if (bundle.version().equals(version)) {
      copy.state = bundle.state();
      ObjectNode facts =
          Answers.editable(copy.row).put("state", bundle.state()).put("reason", bundle.detail());
      if (bundle.download() != null) {
        copy.download = bundle.download();
        facts.setAll(json.withObjectProperty("download"));
      }
    }
  }

  /** The progress of all copies in one line. */
  String line() {
    long done = sum(Download::doneBytes);
    long bytes = sum(Download::bytes);
    Set<String> peers = new HashSet<>();
    Set<String> sources = new HashSet<>();
    downloads()
        .map(Download::from)
        .forEach(
            from ->
                from.forEach(
                    (name, sent) -> (sent.link().equals("trusted") ? sources : peers).add(name)));
    long here = copies.stream().filter(Copy::isCached).count();
    return ("%s %d of %d copies, %d of %d bytes at %d KiB/s from %d peers and %d sources,"
            + " %d %% efficiency")
        .formatted(
            ProgressBar.of(bytes == 0 ? 0 : (double) done / bytes),
            here,
            copies.size(),
            done,
            bytes,
            sum(Download::bytesPerSecond) >> 10,
            peers.size(),
            sources.size(),
            efficiency());
  }

  private Stream<Download> downloads() {
    return copies.stream().flatMap(copy -> Stream.ofNullable(copy.download));
  }

  private long sum(ToLongFunction<Download> figure) {
    return downloads().mapToLong(figure).sum();
  }

  /** The lowest efficiency, since the command waits for all copies. */
  private long efficiency() {
    return downloads().mapToLong(Download::efficiency).min().orElse(0);
  }
}
