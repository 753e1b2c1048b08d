package io.mycelium.machine.journal;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.SharedRecords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Copies the shared records that move with a journal: the join tokens, the keys of erasable tasks,
 * the roster's workers and the departed ones. Members stay behind, because a member finds out that
 * its journal was restored by missing its own entry.
 */
public final class RecordCopies {
  /** The kind of the records of join tokens. */
  public static final String JOIN_TOKENS = "join-token";

  /** The kind of the roster's records. */
  public static final String ROSTER = "member";

  /** The kind of the record of the running members, which is not copied. */
  public static final String CLUSTER = "cluster";

  /** The kind of the records of departed workers that the roster no longer lists. */
  public static final String DEPARTED = "departed";

  /**
   * The keys of tasks are spread over so many kinds, since each kind is a partition in Cassandra.
   */
  private static final int TASK_KEY_KINDS = 256;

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
    copy(source, target, JOIN_TOKENS, _ -> true);
    copy(source, target, ROSTER, RecordCopies::isWorker);
    copy(source, target, DEPARTED, _ -> true);
    KEYS.forEach(kind -> copy(source, target, kind, _ -> true));
    UPLOADS.forEach(kind -> copy(source, target, kind, _ -> true));
  }

  private static void copy(
      SharedRecords source, SharedRecords target, String kind, Predicate<String> moves) {
    Map<String, String> wanted = new TreeMap<>(source.all(kind));
    wanted.values().removeIf(moves.negate());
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

  private static boolean isWorker(String record) {
    return Json.readObject(record.getBytes(StandardCharsets.UTF_8), "a record of the roster")
        .path("worker")
        .asBoolean();
  }
}
