package io.mycelium.audit.replay;

import io.mycelium.actors.event.BrokenChainException;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.actors.release.ReleaseLogState;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The release log at a time.
 *
 * @param appends when and by whom each statement was appended, by its index
 */
record PastReleases(ReleaseLog log, Map<Long, Append> appends) {
  static final String ENTITY = History.Kind.prefixOf(ReleaseLogActor.KEY) + ReleaseLogActor.ID;

  /** The event that appended a statement, without the statement. */
  record Append(long feedIndex, HybridTime time, Cause cause) {}

  /**
   * Replays the statements up to a time.
   *
   * @param known a verified log of the same fleet, possibly empty. Its statements are not verified
   *     again, and their memory is shared
   */
  static PastReleases at(History history, ReleaseLog known, Instant time) {
    Map<Long, Append> appends = new HashMap<>();
    AtomicReference<ReleaseLog> log = new AtomicReference<>(known);
    StatementStore store = StatementStore.temporary();
    history.chain(
        ENTITY,
        time,
        (feedIndex, envelope) -> {
          ReleaseLogEvent event = ReleaseLogActor.EVENTS.decode(envelope.payload());
          log.set(after(Objects.requireNonNull(log.get()), event, store));
          // Each event appends one statement.
          appends.put(
              envelope.sequenceNr(), new Append(feedIndex, envelope.time(), envelope.cause()));
        });
    return new PastReleases(Objects.requireNonNull(log.get()).upTo(appends.size()), appends);
  }

  private static ReleaseLog after(ReleaseLog log, ReleaseLogEvent event, StatementStore store) {
    if (event instanceof ReleaseLogEvent.Appended(long index, var _, byte[] statement)
        && index <= log.head().lastIndex()) {
      if (!log.entriesFrom(index, 1).getFirst().isOf(statement)) {
        throw new BrokenChainException(
            "statement %d differs from the release log that this node verified".formatted(index));
      }
      return log;
    }
    try {
      return new ReleaseLogState(log).after(event, store).log();
    } catch (IllegalStateException e) {
      throw new EventFormatException(String.valueOf(e.getMessage()), e);
    }
  }

  /** A release as {@code get} shows it. */
  Resource shown(Release release) {
    return ReleaseView.of(
        release,
        log,
        index -> Optional.ofNullable(appends.get(index)).map(is -> is.time().wall()).orElse(null));
  }
}
