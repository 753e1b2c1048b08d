package io.mycelium.machine.journal;

import io.mycelium.fleet.api.Json;
import io.mycelium.persistence.SharedRecords;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Copies the shared records that move with a journal: the join tokens, and the roster's workers.
 * Members stay behind, because a member finds out that its keyspace was restored by missing its own
 * entry.
 */
public final class RecordCopies {
  /** The kind of the records of join tokens. */
  public static final String JOIN_TOKENS = "join-token";

  /** The kind of the roster's records. */
  public static final String ROSTER = "member";

  private RecordCopies() {}

  /** Copies into a store that no fleet uses yet, and replaces what an earlier attempt left. */
  static void copy(SharedRecords source, SharedRecords target) {
    copy(source, target, JOIN_TOKENS, _ -> true);
    copy(source, target, ROSTER, RecordCopies::isWorker);
  }

  private static void copy(
      SharedRecords source, SharedRecords target, String kind, Predicate<String> moves) {
    Map<String, String> wanted = new TreeMap<>(source.all(kind));
    wanted.values().removeIf(moves.negate());
    Map<String, String> found = target.all(kind);
    found.keySet().forEach(name -> wanted.putIfAbsent(name, ""));
    wanted.forEach(
        (name, text) -> {
          if (!target.swap(kind, name, found.getOrDefault(name, ""), text)) {
            throw new IllegalStateException(
                "another process writes to the copy of the journal; let only one command run");
          }
        });
  }

  private static boolean isWorker(String record) {
    return Json.readObject(record.getBytes(StandardCharsets.UTF_8), "a record of the roster")
        .path("worker")
        .asBoolean();
  }
}
