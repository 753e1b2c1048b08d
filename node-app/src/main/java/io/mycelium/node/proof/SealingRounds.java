package io.mycelium.node.proof;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealEvent;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SettledClock;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.node.problem.Finding;
import io.mycelium.persistence.JournalStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Seals old events when they are due, and removes them later. One caller of {@link #round}. */
final class SealingRounds {
  private static final Logger LOG = LoggerFactory.getLogger(SealingRounds.class);

  /**
   * Sealed events stay this long while the node runs. Meanwhile other nodes sign them, and entities
   * learn of the ends of their tasks, also after the fleet was off for longer than the retention.
   */
  private static final Duration MAX_GRACE = Duration.ofMinutes(10);

  /** Events are sealed this many times in each retention, since each removal reads the journal. */
  private static final int ROUNDS_OF_RETENTION = 4;

  private final Ports ports;
  private final LogSealer sealer;
  private long seenIndex;
  private long dueNanos;
  private volatile Optional<Finding> failure = Optional.empty();

  /**
   * The surroundings of the rounds.
   *
   * @param retention zero while this node is not to seal
   * @param isGivenUp whether the operator accepts the loss of a file
   * @param gate throws while a node is too old
   */
  record Ports(
      JournalProof log,
      JournalStore store,
      SealedFileKeeper files,
      Function<JobPlan, Stream<Digest>> stepKeys,
      Supplier<Duration> retention,
      Predicate<Seal> isGivenUp,
      Runnable gate,
      SettledClock settled,
      LongSupplier nanos) {}

  SealingRounds(Ports ports, long fileBytes) {
    this.ports = ports;
    this.sealer = new LogSealer(ports.log(), ports.store().events(), fileBytes);
    this.dueNanos = ports.nanos().getAsLong();
  }

  /** Why the last round has failed. */
  Optional<Finding> failure() {
    return failure;
  }

  /** Does the next step, if one is due. Blocks. */
  void round() {
    Duration retention = ports.retention().get();
    if (retention.isZero()) {
      failure = Optional.empty();
      return;
    }
    if (ports.nanos().getAsLong() - dueNanos < 0) {
      return;
    }
    Duration grace = retention.compareTo(MAX_GRACE) < 0 ? retention : MAX_GRACE;
    try {
      step(retention, grace);
      failure = Optional.empty();
    } catch (IOException | RuntimeException e) {
      LOG.warn("old events stay in the journal: {}", e.toString());
      failure = Optional.of(findingOf(e));
      pause(grace);
    }
  }

  private static Finding findingOf(Exception e) {
    String why = e instanceof IOException io ? RefusedException.reason(io) : e.getMessage();
    return Finding.of(
        ProblemCode.SEALING_FAILING,
        "journal",
        "old events stay in the journal: " + why,
        e instanceof LogSealer.LostFileException lost
            ? "put it into journal.sealed-folder or the fleet directory's archive/, or start the member that has it; to give it up, and delete the rest of its events for good, add %s to the setting problems.ignore"
                .formatted(SealedWatch.lossOf(lost.file()))
            : "mend that, and sealing goes on within 10 minutes; for more room, raise files.max-bytes or set journal.sealed-folder");
  }

  private void step(Duration retention, Duration grace) throws IOException {
    SealLog.State seals = ports.log().seals().current();
    if (seals.freedIndex() == seals.sealedIndex()) {
      Instant before = ports.settled().ago(retention);
      if (sealer.hasEventBefore(before.minus(retention.dividedBy(ROUNDS_OF_RETENTION)))) {
        ports.gate().run();
        sealer.sealBefore(
            before,
            ports.files(),
            seal -> LOG.info("sealed the events up to {} into {}", seal.latest(), seal.name()));
        seals = ports.log().seals().current();
        for (Seal seal : seals.seals()) {
          if (seal.lastIndex() > seals.freedIndex()) {
            ports.files().tend(seal);
          }
        }
      }
    }
    if (seals.sealedIndex() != seenIndex) {
      seenIndex = seals.sealedIndex();
      pause(seals.freedIndex() < seenIndex ? grace : Duration.ZERO);
    } else if (seals.freedIndex() < seenIndex
        && !sealer.replaceLost(ports.files(), ports.isGivenUp())) {
      free(seals);
    }
  }

  private void pause(Duration time) {
    dueNanos = ports.nanos().getAsLong() + time.toNanos();
  }

  private void free(SealLog.State seals) throws IOException {
    for (Seal seal : seals.seals()) {
      if (seal.lastIndex() > seals.freedIndex() && !ports.isGivenUp().test(seal)) {
        ports.files().confirm(seal);
      }
    }
    JournalStore store = ports.store();
    long through = seals.sealedIndex();
    long removed =
        new SealedRemoval(store.reader(), store.removal(), through, ports.stepKeys()).run();
    var _ =
        ports
            .log()
            .seals()
            .append(
                seals,
                new SealEvent.Freed(through, removed),
                store.events(),
                ports.log().clock().instant());
    LOG.info("removed {} entities and other sealed events up to {}", removed, seals.sealedTime());
  }
}
