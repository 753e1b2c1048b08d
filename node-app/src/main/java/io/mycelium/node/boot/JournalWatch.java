package io.mycelium.node.boot;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.journal.JournalLoss;
import io.mycelium.machine.journal.JournalMove;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RollbackGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member off a store outside of the fleet that the journal has left, or that has lost an
 * event which a member has seen.
 */
final class JournalWatch {
  private static final Logger LOG = LoggerFactory.getLogger(JournalWatch.class);
  private static final Duration EVERY = Duration.ofSeconds(1);

  /** A migration waits longer than this for a sign of a running member. */
  private static final int TICKS_PER_MOVE = 4;

  private final JournalStore store;
  private final Path file;
  private final Consumer<String> lasting;
  private final Consumer<String> halt;
  private RollbackGuard.Mark saved;
  private int ticksToMove;

  /**
   * A watch that goes on from the node's last run.
   *
   * @param lasting is called with the reason why the node can't run until an operator acts
   * @param halt ends the running node at once
   */
  JournalWatch(JournalStore store, Path file, Consumer<String> lasting, Consumer<String> halt) {
    this.halt = halt;
    this.store = store;
    this.file = file;
    this.lasting = lasting;
    this.saved = JournalLoss.seen(file);
    store.guard().ifPresent(guard -> guard.demand(saved));
  }

  /** Refuses the start if the node must not run on the store; false if that does not answer. */
  boolean check() {
    try {
      // A starting node announces no loss: the fleet may have accepted it long ago.
      Optional<String> refusal =
          JournalMove.refusal(store.records())
              .or(() -> lostIndex().map(JournalWatch::ownLoss))
              .or(() -> JournalLoss.refusal(store.records()));
      if (refusal.isPresent()) {
        lasting.accept(refusal.get());
        throw new WardenException(refusal.get());
      }
      return true;
    } catch (JournalUnavailableException e) {
      LOG.debug("the journal can't be checked yet", e);
      return false;
    }
  }

  /** Checks as soon as the store answers, and from then on halts the node if it must not run. */
  void start() {
    while (!check()) {
      Deadline.pauseUnlessInterrupted(EVERY);
    }
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("journal-watch").factory())
            .scheduleWithFixedDelay(this::tick, 0, EVERY.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** One check of the running node. */
  void tick() {
    // Also while the store is away, since the node may end before it returns.
    save();
    try {
      // An orderly stop would act on a state that the journal no longer has.
      lostIndex().ifPresent(this::haltAll);
      // A migration takes a member that is cut off from the store for a stopped one.
      if (--ticksToMove <= 0) {
        JournalMove.outdated(store.records()).or(this::announcedLoss).ifPresent(halt);
        ticksToMove = TICKS_PER_MOVE;
      }
    } catch (RuntimeException e) {
      ticksToMove = 0;
      LOG.debug("the journal can't be checked now", e);
    }
  }

  private Optional<Long> lostIndex() {
    Optional<RollbackGuard> failed = store.guard().filter(guard -> !guard.advance());
    save();
    return failed.map(guard -> guard.mark().index());
  }

  private static String ownLoss(long index) {
    return JournalLoss.describe(Long.toString(index), "this node");
  }

  private Optional<String> announcedLoss() {
    return store.guard().flatMap(_ -> JournalLoss.refusal(store.records()));
  }

  private void haltAll(long index) {
    try {
      JournalLoss.announce(store.records(), index);
    } finally {
      halt.accept(ownLoss(index));
    }
  }

  /** Notes the newest event in the node's directory. */
  synchronized void save() {
    RollbackGuard.Mark mark = store.guard().map(RollbackGuard::mark).orElse(saved);
    if (!mark.equals(saved)) {
      try {
        AtomicFile.replace(
            file, draft -> Files.writeString(draft, mark.index() + " " + mark.digest() + "\n"));
        saved = mark;
      } catch (IOException e) {
        // The node reports a full disk by itself.
        LOG.debug("{} can't be written", file, e);
      }
    }
  }
}
