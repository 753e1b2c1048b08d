package io.mycelium.audit.views;

import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ResourcesApi.StatementFacts;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows the statements of the release log that was verified here. */
public final class StatementView {
  private StatementView() {}

  /**
   * All statements in words.
   *
   * @param times when they came into the log, as far as that is known
   */
  public static List<Resource> statements(ReleaseLog log, Map<Long, Instant> times) {
    return log.entriesFrom(1).stream().map(entry -> of(entry, times.get(entry.index()))).toList();
  }

  /** One statement in words. */
  public static Resource of(LogEntry entry, @Nullable Instant time) {
    return Resource.of(
        Long.toString(entry.index()),
        new StatementFacts(
            entry.index(), time, names(entry.signers()), StatementMeaning.of(entry)));
  }

  /** A statement as it was signed, for independent verification. */
  public static Resource signed(LogEntry entry) {
    return Resource.of(
        Long.toString(entry.index()), new StatementFacts(entry.signed().cose(), null, null, null));
  }

  /** Keys as the list of keys names them. */
  static List<String> names(Collection<KeyId> keys) {
    return keys.stream().map(KeyId::hex).toList();
  }
}
