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
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.node.problem.Finding;
import io.mycelium.persistence.JournalStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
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

  /** A longer wait for a second copy is a problem. A daily backup ends it in time. */
  private static final Duration MAX_WAIT = Duration.ofDays(2);

  private final Ports ports;
  private final LogSealer sealer;
  private boolean isOn;
  private long seenIndex;
  private long dueNanos;

  /** The files whose events stay until each has a second copy. */
  private List<Seal> awaited = List.of();

  private volatile Optional<Finding> failure = Optional.empty();

  /**
   * The surroundings of the rounds.
   *
   * @param retention empty while this node is not to seal
   * @param isGivenUp whether the operator accepts the loss of a file
   */
  record Ports(
      JournalProof log,
      JournalStore store,
      SealedFileKeeper files,
      SecondCopies copies,
      Function<JobPlan, Stream<Digest>> stepKeys,
      Supplier<Optional<Duration>> retention,
      Predicate<Seal> isGivenUp,
      SettledClock settled,
      LongSupplier nanos) {}

  SealingRounds(Ports ports, long fileBytes) {
    this.ports = ports;
    this.sealer = new LogSealer(ports.log(), ports.store().events(), fileBytes);
    this.dueNanos = ports.nanos().getAsLong();
  }

  /** Why the last round has failed, or that it has waited for long. */
  Optional<Finding> failure() {
    return failure;
  }

  /** Does the next step, if one is due. Blocks. */
  void round() {
    Duration retention = ports.retention().get().orElse(null);
    if (retention == null) {
      failure = Optional.empty();
      return;
    }
    boolean waitHasEnded = !awaited.isEmpty() && ports.copies().firstWithout(awaited).isEmpty();
    boolean isSwitched = isOn == retention.isZero();
    if (ports.nanos().getAsLong() - dueNanos < 0 && !waitHasEnded && !isSwitched) {
      return;
    }
    // A switch ends the earlier pause, also if no event is old enough yet.
    pause(Duration.ZERO);
    isOn = !retention.isZero();
    awaited = List.of();
    Duration grace = isOn ? Collections.min(List.of(retention, MAX_GRACE)) : MAX_GRACE;
    try {
      if (isOn) {
        step(retention, grace);
      } else {
        // The files of an earlier retention are still needed by audits.
        var _ = replaceLost();
        seenIndex = 0;
        pause(grace);
      }
      failure = isOn ? withoutCopy().flatMap(seal -> longWait(seal, retention)) : Optional.empty();
    } catch (IOException | RuntimeException e) {
      LOG.warn("old events stay in the journal: {}", e.toString());
      // Without a retention, only the lost file is a problem, and the watch reports that.
      failure = isOn ? Optional.of(findingOf(e)) : Optional.empty();
      pause(grace);
    }
  }

  /** Reads the seals, since the wait may have begun before this node's start. */
  private Optional<Seal> withoutCopy() {
    return ports.copies().firstWithout(kept(ports.log().seals().current().unfreed()));
  }

  private Optional<Finding> longWait(Seal seal, Duration retention) {
    Instant sealed = ports.log().seals().current().head().time().wall();
    Duration waited = Duration.between(sealed, ports.log().clock().instant()).abs();
    if (waited.compareTo(Collections.min(List.of(retention, MAX_WAIT))) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            ProblemCode.SEALING_FAILING,
            "journal",
            "old events stay in the journal: %s is on one machine only, and in no backup"
                .formatted(seal.name()),
            SecondCopies.REMEDY));
  }

  private static Finding findingOf(Exception e) {
    String why = e instanceof IOException io ? RefusedException.reason(io) : e.getMessage();
    return Finding.of(
        ProblemCode.SEALING_FAILING,
        "journal",
        "old events stay in the journal: " + why,
        e instanceof LogSealer.LostFileException lost
            ? "put it into journal.sealed-folder or the fleet directory's archive/, or start the member that has it; to give it up, and delete the rest of its events for good, add %s to the setting problems.ignore"
                .formatted(ProblemSettings.lossOf(lost.file()))
            : "fix that, and sealing resumes within 10 minutes; for more space, raise files.max-bytes or set journal.sealed-folder");
  }

  private void step(Duration retention, Duration grace) throws IOException {
    boolean isReplaced = replaceLost();
    SealLog.State seals = ports.log().seals().current();
    if (seals.freedIndex() == seals.sealedIndex()) {
      Instant before = ports.settled().ago(retention);
      if (sealer.hasEventBefore(before.minus(retention.dividedBy(ROUNDS_OF_RETENTION)))) {
        sealer.sealBefore(
            before,
            ports.files(),
            seal -> LOG.info("sealed the events up to {} into {}", seal.latest(), seal.name()));
        seals = ports.log().seals().current();
        tendUnfreed();
      }
    }
    if (seals.sealedIndex() != seenIndex) {
      seenIndex = seals.sealedIndex();
      pause(seals.freedIndex() < seenIndex ? grace : Duration.ZERO);
    } else if (seals.freedIndex() < seenIndex && !isReplaced) {
      List<Seal> kept = kept(seals.unfreed());
      for (Seal seal : kept) {
        ports.files().confirm(seal);
      }
      if (ports.copies().firstWithout(kept).isEmpty()) {
        free(seals);
      } else {
        awaited = kept;
        pause(grace);
      }
    }
  }

  private boolean replaceLost() throws IOException {
    boolean isReplaced = sealer.replaceLost(ports.files(), ports.isGivenUp());
    if (isReplaced) {
      tendUnfreed();
    }
    return isReplaced;
  }

  private void tendUnfreed() throws IOException {
    for (Seal seal : ports.log().seals().current().unfreed()) {
      ports.files().tend(seal);
    }
  }

  /** The files, except those that are lost and given up. */
  private List<Seal> kept(List<Seal> seals) {
    return seals.stream()
        .filter(seal -> !ports.isGivenUp().test(seal) || ports.files().hasWhole(seal))
        .toList();
  }

  private void pause(Duration time) {
    dueNanos = ports.nanos().getAsLong() + time.toNanos();
  }

  private void free(SealLog.State seals) throws IOException {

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
