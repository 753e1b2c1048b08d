package io.mycelium.node.api.reuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.api.KeyValueStore;
import io.mycelium.fleet.api.Json;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.reuse.SharedTasks.Asker;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The {@linkplain Reruns reruns} of steps that have begun and not succeeded. Nobody knows which
 * items such a step would have had, so it outdates all earlier results of its operation.
 *
 * <p>Each beginning and end is a write to one key of a store of the core, whose events stay in the
 * journal when the run's own are sealed. Thread-safe; calls block.
 */
public final class UnfinishedReruns {
  /** The name of the core's key-value store. */
  public static final String STORE = "reruns";

  static final String ENTITY = KeyValueActor.KEY.name() + "|core:" + STORE;

  private static final String KEY = "change";

  private final JournalReader journal;
  private final AtomicReference<Reading> known = new AtomicReference<>(new Reading(0, Map.of()));

  /** A step of the submission or retry of a run that has this trace. */
  private record Name(String trace, String step) {
    ObjectNode json() {
      return Json.MAPPER.createObjectNode().put("trace", trace).put("step", step);
    }
  }

  /**
   * An unfinished rerun.
   *
   * @param operation as {@code COMPONENT/OPERATION}
   * @param token the limited token for which alone it counts; empty if it counts for all
   */
  private record Rerun(String operation, String token, long sinceMs) {}

  private record Reading(long sequenceNr, Map<Name, Rerun> unfinished) {
    Reading after(List<Envelope> events) {
      Map<Name, Rerun> next = new HashMap<>(unfinished);
      for (Envelope event : events) {
        if (KeyValueActor.EVENTS.decode(event.payload()) instanceof KeyValueEvent.Put put) {
          JsonNode json = Json.readObject(put.value(), "a change of a rerun");
          Name name = new Name(json.path("trace").asText(), json.path("step").asText());
          if (json.has("operation")) {
            String operation = json.path("operation").asText();
            next.put(
                name, new Rerun(operation, json.path("token").asText(), event.time().wallMs()));
          } else {
            next.remove(name);
          }
        }
      }
      return new Reading(events.getLast().sequenceNr(), next);
    }
  }

  public UnfinishedReruns(JournalReader journal) {
    this.journal = journal;
  }

  /** Reads the changes since the last call. */
  void refresh() {
    Reading before = reading();
    List<Envelope> events =
        EntityClient.reading(
            () -> {
              List<Envelope> news = new ArrayList<>();
              journal.forEach(ENTITY, before.sequenceNr() + 1, row -> news.add(row.envelope()));
              return news;
            });
    if (!events.isEmpty()) {
      var _ =
          known.accumulateAndGet(
              before.after(events),
              (one, other) -> one.sequenceNr() > other.sequenceNr() ? one : other);
    }
  }

  private Reading reading() {
    return Objects.requireNonNull(known.get());
  }

  /**
   * Whether a result is older than a rerun that was unfinished at the last {@link #refresh}. The
   * other steps of the rerun's own run are not affected.
   */
  boolean outdate(StoredTask task, Asker asker) {
    String operation = asker.recipe().component() + "/" + task.first().body().work().operation();
    List<String> exempt = List.of(asker.trace(), Reruns.unmarked(task.first().cause()));
    return task.hasSucceeded()
        && reading().unfinished().entrySet().stream()
            .filter(entry -> !exempt.contains(entry.getKey().trace()))
            .map(Map.Entry::getValue)
            .filter(rerun -> rerun.token().isEmpty() || rerun.token().equals(asker.who().name()))
            .anyMatch(
                rerun -> rerun.operation().equals(operation) && task.startedMs() < rerun.sinceMs());
  }

  /** Notes the beginning of a step's rerun; may be repeated. */
  public void begin(Asker asker, String step, String operation, KeyValueStore store) {
    Name name = new Name(asker.trace(), step);
    if (!isUnfinished(name)) {
      append(
          name.json()
              .put("operation", asker.recipe().component() + "/" + operation)
              .put("token", asker.who().components().isEmpty() ? "" : asker.who().name()),
          store);
    }
  }

  /** Notes the success of a step, if it is a rerun. */
  public void finish(String trace, String step, KeyValueStore store) {
    Name name = new Name(trace, step);
    if (isUnfinished(name)) {
      append(name.json(), store);
    }
  }

  private boolean isUnfinished(Name name) {
    refresh();
    return reading().unfinished().containsKey(name);
  }

  private static void append(JsonNode change, KeyValueStore store) {
    byte[] value = Json.write(change).getBytes(UTF_8);
    long version = store.get(KEY).map(KeyValueStore.Entry::version).orElse(0L);
    while (store.put(KEY, value, version) instanceof KeyValueStore.WriteResult.Conflict(long now)) {
      version = now;
    }
  }
}
