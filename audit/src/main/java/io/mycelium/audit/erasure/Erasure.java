package io.mycelium.audit.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * One entry in the log of erasures: a request, or the order to delete a task's remaining data.
 *
 * @param done false for the request, which is recorded before the key is destroyed
 * @param attempts the number of the task's last attempt
 * @param nodes where its attempts were placed
 * @param files the files that nothing else needs; further entries follow if they are many
 * @param untilMs a copy that was stored or needed after this time belongs to later work
 */
public record Erasure(
    TaskId task,
    boolean done,
    long attempts,
    List<NodeId> nodes,
    List<Digest> files,
    long untilMs) {
  /** The name of the core's key-value store. */
  public static final String STORE = "erasures";

  /** The key to which every entry is written. */
  public static final String KEY = "erasure";

  /** The persistence id of that store. */
  public static final String ENTITY = KeyValueActor.KEY.name() + "|core:" + STORE;

  /** The most files, and the most nodes, of an entry. */
  public static final int MAX_NAMED = 200;

  private static final EventCodec<KeyValueEvent> EVENTS = EventCodec.of(KeyValueEvent.class);

  /** Copies the lists. */
  public Erasure {
    nodes = List.copyOf(nodes);
    files = List.copyOf(files);
  }

  /** The entry in an event of the store; empty for its other events. */
  public static Optional<Erasure> of(Envelope event) {
    return EVENTS.decode(event.payload()) instanceof KeyValueEvent.Put put
        ? Optional.of(parse(new String(put.value(), StandardCharsets.UTF_8)))
        : Optional.empty();
  }

  /** Reads the form of {@link #json}. */
  public static Erasure parse(String text) {
    JsonNode json = Json.readObject(text.getBytes(StandardCharsets.UTF_8), "an erasure");
    return new Erasure(
        new TaskId(json.path("task").asText()),
        json.path("done").asBoolean(),
        json.path("attempts").asLong(),
        json.path("nodes").valueStream().map(node -> new NodeId(node.asText())).toList(),
        json.path("files").valueStream().map(file -> new Digest(file.asText())).toList(),
        json.path("until-ms").asLong());
  }

  /** The stored form. */
  public String json() {
    ObjectNode json =
        Json.MAPPER
            .createObjectNode()
            .put("task", task.value())
            .put("done", done)
            .put("attempts", attempts)
            .put("until-ms", untilMs);
    nodes.forEach(node -> json.withArrayProperty("nodes").add(node.value()));
    files.forEach(file -> json.withArrayProperty("files").add(file.hex()));
    return Json.write(json);
  }
}
