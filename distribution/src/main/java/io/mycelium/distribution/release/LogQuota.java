package io.mycelium.distribution.release;

import io.mycelium.distribution.trust.KeyId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A quota of the release log, and its use.
 *
 * @param key empty for the whole log
 * @param since the index of the statement with which the use passed the threshold
 */
public record LogQuota(Kind kind, Optional<KeyId> key, long usedBytes, long maxBytes, long since) {
  /** The subject of a quota. */
  public enum Kind {
    /** The size up to which the log takes publications. */
    LOG,
    /** The publications of one key. */
    PUBLICATIONS,
    /** The withdrawals and bounds of one key. */
    WITHDRAWALS;

    /** The quota of a statement's signers; {@link #LOG} for the root's, which has none. */
    static Kind of(LogEntry entry) {
      return switch (entry.other().orElse(null)) {
        case null -> PUBLICATIONS;
        case ReleaseStatement.Yank _, ReleaseStatement.Revoke _, ReleaseStatement.Bound _ ->
            WITHDRAWALS;
        default -> LOG;
      };
    }
  }

  private record Id(Kind kind, Optional<KeyId> key) {}

  /**
   * The quotas of which more than a percentage is used, in a log that is full at {@code maxBytes}.
   * Those of a key count only if it has signed the last publication of a component, or the last
   * withdrawal or bound, so a key that was replaced drops out.
   */
  public static List<LogQuota> above(int percent, List<LogEntry> log, long maxBytes) {
    Map<Id, LogQuota> all = new LinkedHashMap<>();
    Map<String, List<Id>> current = new HashMap<>();
    Id whole = new Id(Kind.LOG, Optional.empty());
    for (LogEntry entry : log) {
      count(all, whole, entry, percent, maxBytes);
      for (Id id : ofSigners(entry, current)) {
        count(all, id, entry, percent, maxBytes);
      }
    }
    Set<Id> inUse = new HashSet<>(Set.of(whole));
    current.values().forEach(inUse::addAll);
    all.keySet().retainAll(inUse);
    return all.values().stream().filter(quota -> quota.since > 0).toList();
  }

  private static List<Id> ofSigners(LogEntry entry, Map<String, List<Id>> current) {
    Kind kind = Kind.of(entry);
    String component = entry.publication().map(is -> is.component().value()).orElse("");
    return kind == Kind.LOG ? List.of() : noted(current, kind, component, entry);
  }

  private static List<Id> noted(
      Map<String, List<Id>> current, Kind kind, String component, LogEntry entry) {
    List<Id> ids = entry.signers().stream().map(key -> new Id(kind, Optional.of(key))).toList();
    current.put(component, ids);
    return ids;
  }

  private static void count(
      Map<Id, LogQuota> all, Id id, LogEntry entry, int percent, long logBytes) {
    long max =
        switch (id.kind()) {
          case LOG -> LogUsage.publishable(logBytes);
          case PUBLICATIONS -> LogUsage.publishableByKey(logBytes);
          case WITHDRAWALS -> LogUsage.withdrawableByKey(logBytes);
        };
    LogQuota before = all.getOrDefault(id, new LogQuota(id.kind(), id.key(), 0, max, 0));
    long used = before.usedBytes + entry.measure().cost;
    long since = before.since == 0 && used * 100 > max * percent ? entry.index() : before.since;
    all.put(id, new LogQuota(id.kind(), id.key(), used, max, since));
  }
}
