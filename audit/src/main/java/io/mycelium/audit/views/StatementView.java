package io.mycelium.audit.views;

import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the release log says, from the log that was verified here. */
public final class StatementView {
  private StatementView() {}

  /**
   * All statements in words.
   *
   * @param times when they came into the log, as far as that is known
   */
  public static List<Resource> statements(ReleaseLog log, Map<Long, Instant> times) {
    return log.entriesFrom(1).stream().map(entry -> of(entry, times)).toList();
  }

  private static Resource of(LogEntry entry, Map<Long, Instant> times) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("statement", entry.index());
    putTime(facts, "time", entry.index(), times);
    facts.put("signers", names(entry.signers()));
    facts.put("says", StatementMeaning.of(entry.statement()));
    return new Resource(Long.toString(entry.index()), facts);
  }

  /** A statement as it was signed, for whoever checks the log again. */
  public static Resource signed(LogEntry entry) {
    return new Resource(
        Long.toString(entry.index()),
        Map.of("statement", Base64.getEncoder().encodeToString(entry.signed().cose())));
  }

  /** Keys as the list of keys names them. */
  static List<String> names(Collection<KeyId> keys) {
    return keys.stream().map(KeyId::hex).toList();
  }

  /** Puts the time of a statement under a name, if it is known. */
  static void putTime(
      Map<String, Object> facts, String name, long index, Map<Long, Instant> times) {
    Instant time = times.get(index);
    if (time != null) {
      facts.put(name, time.toString());
    }
  }
}
