package io.mycelium.machine.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.SharedRecords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Copies the shared records that move with a journal: the join tokens, the keys of erasable tasks,
 * the versions in use, the hold after a restore, the roster's workers and the departed ones.
 * Members stay behind, because a member finds out that its journal was restored by missing its own
 * entry. Only their ids and names move, under another kind.
 */
public final class RecordCopies {
  /** The kind of the records of join tokens. */
  public static final String JOIN_TOKENS = "join-token";

  /** The kind of the roster's records. */
  public static final String ROSTER = "member";

  /** The kind of the record of the running members, which is not copied. */
  public static final String CLUSTER = "cluster";

  /** The kind of the record of test writes; an old one in the target would show a false outage. */
  public static final String OUTAGES = "outages";

  /** The kind of the records of departed workers that the roster no longer lists. */
  public static final String DEPARTED = "departed";

  /**
   * The keys of tasks are spread over so many kinds, since each kind is a partition in Cassandra.
   */
  private static final int TASK_KEY_KINDS = 256;

  /** The kind of the names of the members at the time of a copy, by their ids. */
  private static final String EARLIER_MEMBERS = "earlier-member";

  private static final String TASK_KEYS = "task-key-";

  /** The kinds of the records of encrypted pages of items that no job has taken yet. */
  public static final List<String> UPLOADS =
      IntStream.range(0, 16).mapToObj(kind -> "page-upload-" + kind).toList();

  /** The kinds of the records with the keys of tasks, jobs and schedules. */
  public static final List<String> KEYS =
      IntStream.range(0, TASK_KEY_KINDS).mapToObj(kind -> TASK_KEYS + kind).toList();

  private RecordCopies() {}

  /** The kind of the record with a task's key. */
  public static String kindOfKey(TaskId task) {
    return kindOf(task.value(), KEYS);
  }

  /** The one of these kinds to which a name belongs. */
  public static String kindOf(String name, List<String> kinds) {
    return kinds.get(Math.floorMod(name.hashCode(), kinds.size()));
  }

  /**
   * Copies into a store that no fleet uses yet, and replaces the leftovers of an earlier attempt.
   */
  static void copy(SharedRecords source, SharedRecords target) {
    Map<String, String> workers = new TreeMap<>(source.all(ROSTER));
    workers.values().removeIf(text -> !entry(text).path("worker").asBoolean());
    copy(source.all(JOIN_TOKENS), target, JOIN_TOKENS);
    copy(workers, target, ROSTER);
    copy(members(source), target, EARLIER_MEMBERS);
    Stream.of(List.of(DEPARTED, OUTAGES, OldestVersion.KIND, RestoreHold.KIND), KEYS, UPLOADS)
        .flatMap(List::stream)
        .forEach(kind -> copy(source.all(kind), target, kind));
    JournalMove.followHold(target);
  }

  /** The names of the members at the time of the last copy, by their ids, in a new map. */
  public static Map<String, String> earlierMembers(SharedRecords store) {
    return new TreeMap<>(store.all(EARLIER_MEMBERS));
  }

  /**
   * The names of the members by their ids, also of those that have not started since the journal
   * was copied. Some of the latter may have been revoked.
   */
  public static Map<String, String> members(SharedRecords store) {
    Map<String, String> members = earlierMembers(store);
    for (String text : store.all(ROSTER).values()) {
      JsonNode node = entry(text);
      if (node.path("worker").asBoolean() || node.path("removed").asBoolean()) {
        members.remove(node.path("id").asText());
      } else {
        members.put(node.path("id").asText(), node.path("name").asText());
      }
    }
    return members;
  }

  private static void copy(Map<String, String> records, SharedRecords target, String kind) {
    Map<String, String> wanted = new TreeMap<>(records);
    Map<String, String> found = target.all(kind);
    found.forEach(
        (name, text) -> {
          String next = wanted.getOrDefault(name, "");
          if (next.isEmpty() && kind.equals(ROSTER)) {
            // A store may refuse a deleted name, and that node could then never register.
            throw new WardenException(
                "an unfinished copy of another state of the fleet lists %s as a worker; choose an empty keyspace or schema"
                    .formatted(name));
          }
          if (!next.equals(text) && !target.swap(kind, name, text, next)) {
            throw new IllegalStateException(
                "another process writes to the copy of the journal; let only one command run");
          }
        });
    wanted.keySet().removeAll(found.keySet());
    target.addAll(kind, wanted);
  }

  private static JsonNode entry(String record) {
    return Json.readObject(record.getBytes(StandardCharsets.UTF_8), "a record of the roster");
  }
}
