package io.mycelium.actors.release;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.StatementKeeper;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the state of {@link ReleaseLogActor} up to the journal's end on one node, a page at a
 * time. An ordinary replay would put all events into the entity's mailbox, faster than they are
 * verified. Thread-safe.
 */
public final class ReleaseLogReplay {
  private static final String ENTITY =
      PersistenceId.of(ReleaseLogActor.KEY.name(), ReleaseLogActor.ID).id();

  private static final Logger LOG = LoggerFactory.getLogger(ReleaseLogReplay.class);
  private static final int REPORT_EVERY = 10_000;

  private final Supplier<ReleaseLog> verified;
  private final LongFunction<List<Envelope>> events;
  private final StatementKeeper store;

  private @Nullable CompletableFuture<Audited<ReleaseLogState>> running;

  /** How far a replay has come whose result the entity has not taken. */
  private volatile @Nullable ReleaseLog reached;

  /**
   * Creates the replay of a node.
   *
   * @param verified the longest log that the node has verified and its witnesses have signed
   * @param events a page of the entity's events from a sequence number on; blocks
   */
  public ReleaseLogReplay(
      Supplier<ReleaseLog> verified, LongFunction<List<Envelope>> events, StatementKeeper store) {
    this.verified = verified;
    this.events = events;
    this.store = store;
  }

  /**
   * The state after all events. Fails after the limit, while the replay goes on for a later call.
   */
  synchronized CompletableFuture<Audited<ReleaseLogState>> state(Duration limit) {
    if (running == null || running.isDone()) {
      running = CompletableFuture.supplyAsync(this::replay, Thread::startVirtualThread);
    }
    return running
        .copy()
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (state, failure) -> {
              if (failure instanceof TimeoutException) {
                throw new IllegalStateException("this node is still verifying the release log");
              }
              if (state == null) {
                throw failure instanceof CompletionException is
                    ? is
                    : new CompletionException(failure);
              }
              taken();
              return state;
            });
  }

  private synchronized void taken() {
    if (running != null && running.isDone()) {
      running = null;
      reached = null;
    }
  }

  private Audited<ReleaseLogState> replay() {
    Audited<ReleaseLogState> state = start();
    List<Envelope> page = events.apply(state.sequenceNr() + 1);
    while (!page.isEmpty()) {
      for (Envelope event : page) {
        state = state.after(event, ReleaseLogActor.EVENTS, (before, is) -> before.after(is, store));
        if (state.sequenceNr() % REPORT_EVERY == 0) {
          LOG.info("verified the release log up to statement {}", state.sequenceNr());
        }
      }
      reached = state.state().log();
      page = events.apply(state.sequenceNr() + 1);
    }
    return state;
  }

  /** The longest known log whose head the journal's event at that index states too. */
  private Audited<ReleaseLogState> start() {
    ReleaseLog own = verified.get();
    Optional<Audited<ReleaseLogState>> known =
        Stream.concat(Stream.of(own), Stream.ofNullable(reached))
            .filter(log -> log.lastIndex() > 0)
            .flatMap(log -> inJournal(log).stream())
            .max(Comparator.comparingLong(Audited::sequenceNr));
    known.ifPresent(
        is ->
            LOG.info(
                "the release log continues from statement {}, as verified here", is.sequenceNr()));
    return known.orElseGet(
        () -> Audited.empty(ENTITY, new ReleaseLogState(ReleaseLog.rootedIn(own.firstKey()))));
  }

  private Optional<Audited<ReleaseLogState>> inJournal(ReleaseLog log) {
    // INVARIANT: each event appends one statement, so its sequence number is that index.
    return events.apply(log.lastIndex()).stream()
        .findFirst()
        .filter(
            last ->
                last.sequenceNr() == log.lastIndex()
                    && ReleaseLogActor.EVENTS.decode(last.payload())
                        instanceof ReleaseLogEvent.Appended appended
                    && appended.treeRoot().equals(log.head().root()))
        .map(last -> Audited.at(last, new ReleaseLogState(log)));
  }
}
