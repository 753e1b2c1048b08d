package io.mycelium.node.api.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ViewsApi.VolumeFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.problem.CopyProblems;
import io.mycelium.node.problem.DamageProblems;
import io.mycelium.node.problem.Finding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The volumes of {@code storage-management}, read from the records in its key-value store. Asking
 * the component would take a task, which a viewer can't submit, and would load it.
 */
public final class VolumeList {
  public static final String STORE = "storage-management";
  private static final String PREFIX = "volumes/";
  private static final String SNAPSHOTS = "snapshots/";
  private static final int FORMAT = 1;

  private VolumeList() {}

  /** All volumes by name, given the ids of the nodes that are up. */
  static List<Resource> read(EntityClient asking, Collection<String> up) {
    List<Resource> volumes = new ArrayList<>();
    records(asking, PREFIX)
        .forEach((name, record) -> volumes.add(Resource.of(name, facts(name, record, up))));
    return volumes;
  }

  /** The problems of volumes and snapshots. More copies are no remedy for lost blocks. */
  public static List<Finding> problems(
      EntityClient asking, Collection<String> up, Instant accepted) {
    List<Finding> found = new ArrayList<>();
    records(asking, PREFIX)
        .forEach(
            (name, record) -> {
              DamageProblems.Damage damage = damage(record);
              found.addAll(DamageProblems.of(name, damage, accepted));
              VolumeFacts facts = facts(name, record, up);
              if (damage.lost().isEmpty() || !facts.state().equals("degraded")) {
                CopyProblems.of(facts).ifPresent(found::add);
              }
            });
    records(asking, SNAPSHOTS)
        .forEach(
            (name, record) ->
                DamageProblems.ofSnapshot(name, damage(record)).ifPresent(found::add));
    return found;
  }

  private static DamageProblems.Damage damage(JsonNode record) {
    JsonNode damage = record.at("/copies/damage");
    return new DamageProblems.Damage(
        damage.path("lost").asText(),
        damage.path("repaired").asText(),
        Instant.ofEpochSecond(damage.path("repaired-at").asLong()),
        damage.path("unchecked").asText(),
        damage.path("doubt").asText(),
        Instant.ofEpochSecond(damage.path("doubt-at").asLong()));
  }

  private static Map<String, JsonNode> records(EntityClient asking, String prefix) {
    Map<String, JsonNode> volumes = new TreeMap<>();
    String after = "";
    while (true) {
      String from = after;
      KeyValueReply.Entries page =
          (KeyValueReply.Entries)
              asking.untilAnswered(
                  KeyValueActor.KEY,
                  STORE,
                  (ActorRef<KeyValueReply> to) -> new KeyValueCommand.Page(prefix, from, to));
      for (KeyValueEntry entry : page.entries()) {
        Json.readObject(entry.value(), "the record " + entry.key()).forEachEntry(volumes::put);
        after = entry.key();
      }
      if (!page.more() || page.entries().isEmpty()) {
        return volumes;
      }
    }
  }

  private static VolumeFacts facts(String name, JsonNode record, Collection<String> up) {
    if (record.path("format").asInt() != FORMAT) {
      return new VolumeFacts(name, "unknown", null, null, null, null, "see 'mycelium volume list'");
    }
    JsonNode copies = record.path("copies");
    String primary = copies.path("primary").asText();
    List<String> current =
        Stream.concat(
                Stream.of(primary), copies.path("current").valueStream().map(JsonNode::asText))
            .distinct()
            .toList();
    int replicas = copies.path("nodes").size() - copies.path("leaving").size();
    String fault = copies.path("fault").asText();
    String difference = copies.path("difference").asText();
    DamageProblems.Damage damage = damage(record);
    boolean complete =
        current.stream().filter(up::contains).count() >= replicas
            && difference.isEmpty()
            && damage.lost().isEmpty();
    String health =
        !record.path("ready").asBoolean() ? "creating" : complete ? "healthy" : "degraded";
    boolean free = record.at("/claim/state").asText().equals("FREE");
    return new VolumeFacts(
        name,
        up.contains(primary) && fault.isEmpty() ? health : "unavailable",
        record.path("size").asLong(),
        replicas,
        current,
        free ? "" : record.at("/claim/user").asText(),
        !fault.isEmpty()
            ? fault
            : Stream.of(
                    damage.lost(),
                    damage.doubt(),
                    damage.unchecked(),
                    damage.repaired(),
                    !difference.isEmpty() ? difference : copies.path("note").asText())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; ")));
  }
}
