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
import java.util.stream.Stream;

/**
 * One entry in the log of erasures: a request, or the order to delete a task's remaining data.
 *
 * @param task the first task; in the request for a job or a schedule, its kind and name
 * @param done false for the request, which is recorded before the key is destroyed
 * @param attempts the number of the task's last attempt
 * @param nodes where its attempts were placed, and other workers that have missed the order
 * @param files the files that nothing else needs; further entries follow if they are many. In a
 *     request, those that only the key reveals, for the repetition after a crash
 * @param untilMs a copy that was stored after this time belongs to later work
 * @param others further tasks that the entry stands for; the other fields then cover all
 */
public record Erasure(
    TaskId task,
    boolean done,
    long attempts,
    List<NodeId> nodes,
    List<Digest> files,
    long untilMs,
    List<TaskId> others) {
  /** The name of the core's key-value store. */
  public static final String STORE = "erasures";

  /** The key to which every entry is written. */
  public static final String KEY = "erasure";

  /** The persistence id of that store. */
  public static final String ENTITY = KeyValueActor.KEY.name() + "|core:" + STORE;

  /** The most files of an entry. With the most tasks and nodes, it still fits into a value. */
  public static final int MAX_FILES = 200;

  /** The most tasks of an entry. */
  public static final int MAX_TASKS = 100;

  /** The most nodes of an entry. */
  public static final int MAX_NODES = 50;

  /** The sentence on backups in the report of each erasure. */
  public static final String BACKUPS =
      "earlier backups, also those of the database, still have its keys and may have its files; delete them, or repeat the command after a restore";

  private static final EventCodec<KeyValueEvent> EVENTS = EventCodec.of(KeyValueEvent.class);

  /** Copies the lists. */
  public Erasure {
    nodes = List.copyOf(nodes);
    files = List.copyOf(files);
    others = List.copyOf(others);
  }

  /** An entry for one task. */
  public Erasure(
      TaskId task,
      boolean done,
      long attempts,
      List<NodeId> nodes,
      List<Digest> files,
      long untilMs) {
    this(task, done, attempts, nodes, files, untilMs, List.of());
  }

  /** The same entry for these tasks, of which there is at least one. */
  public Erasure ofAll(List<TaskId> tasks) {
    return new Erasure(
        tasks.getFirst(), done, attempts, nodes, files, untilMs, tasks.subList(1, tasks.size()));
  }

  /** The same entry with these nodes and files. */
  public Erasure part(List<NodeId> someNodes, List<Digest> someFiles) {
    return new Erasure(task, done, attempts, someNodes, someFiles, untilMs, others);
  }

  /** All its tasks. */
  public List<TaskId> tasks() {
    return Stream.concat(Stream.of(task), others.stream()).toList();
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
        json.path("until-ms").asLong(),
        json.path("others").valueStream().map(task -> new TaskId(task.asText())).toList());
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
    others.forEach(other -> json.withArrayProperty("others").add(other.value()));
    return Json.write(json);
  }
}
