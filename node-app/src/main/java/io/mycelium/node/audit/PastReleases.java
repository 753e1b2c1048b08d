package io.mycelium.node.audit;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.actors.release.ReleaseLogState;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.node.api.Resource;
import io.mycelium.node.api.actors.RecordedViews;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The release log at a time.
 *
 * @param appends when and by whom each statement was appended, by its index
 */
record PastReleases(ReleaseLog log, Map<Long, Append> appends) {
  static final String ENTITY = History.Kind.prefixOf(ReleaseLogActor.KEY) + ReleaseLogActor.ID;

  /** The event that appended a statement, without the statement. */
  record Append(long feedIndex, long sequenceNr, HybridTime time, Cause cause) {}

  /**
   * Replays the statements up to a time.
   *
   * @param known a verified log of the same fleet, possibly empty. If it is a prefix of the wanted
   *     log, its signatures are not verified again and its memory is shared
   */
  static PastReleases at(History history, ReleaseLog known, Instant time) {
    Map<Long, Append> appends = new HashMap<>();
    long knownIndex = known.head().lastIndex();
    AtomicReference<ReleaseLogState> state =
        new AtomicReference<>(new ReleaseLogState(ReleaseLog.rootedIn(known.firstKey())));
    history.chain(
        ENTITY,
        time,
        (feedIndex, envelope) -> {
          ReleaseLogEvent.Appended event = appended(envelope);
          appends.put(
              event.index(),
              new Append(feedIndex, envelope.sequenceNr(), envelope.time(), envelope.cause()));
          if (event.index() == knownIndex && event.treeRoot().equals(known.head().root())) {
            state.set(new ReleaseLogState(known));
          }
        });

    long verified = Objects.requireNonNull(state.get()).log().head().lastIndex();
    if (verified < appends.size()) {
      history.chain(
          ENTITY,
          time,
          (_, envelope) -> {
            ReleaseLogEvent.Appended event = appended(envelope);
            if (event.index() > verified && appends.containsKey(event.index())) {
              state.set(Objects.requireNonNull(state.get()).after(event));
            }
          });
    }
    return new PastReleases(Objects.requireNonNull(state.get()).log(), appends);
  }

  private static ReleaseLogEvent.Appended appended(Envelope envelope) {
    return switch (ReleaseLogActor.EVENTS.decode(envelope.payload())) {
      case ReleaseLogEvent.Appended appended -> appended;
    };
  }

  /** All releases as {@code get} shows them. */
  List<Resource> shown() {
    Map<Long, Instant> times = new HashMap<>();
    appends.forEach((index, append) -> times.put(index, append.time().wall()));
    return RecordedViews.releases(log, times);
  }
}
