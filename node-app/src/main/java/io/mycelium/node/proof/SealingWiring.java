package io.mycelium.node.proof;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.plugin.SystemStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Wires the sealing of old events, and the care of their files. */
final class SealingWiring {
  private static final Duration TICK = Duration.ofSeconds(2);

  /** The files are tended this often, and a little less often with each of them. */
  private static final Duration TEND_EVERY = Duration.ofSeconds(20);

  private static final Duration TEND_EACH = Duration.ofMillis(100);

  /** The first check after a start, which should not compete with the start. */
  private static final Duration FIRST_CHECK = Duration.ofMinutes(10);

  private final NodeContext context;
  private final JournalProof log;
  private final SealedFileKeeper files;
  private final SecondCopies copies;
  private final SealedWatch watch;
  private volatile Optional<SealingRounds> rounds = Optional.empty();
  private volatile Deadline check;
  private Deadline tend = Deadline.after(Duration.ZERO);

  SealingWiring(NodeContext context, JournalProof log, SealedFileKeeper files) {
    this.context = context;
    this.log = log;
    this.files = files;
    this.copies = SecondCopies.of(context, files);
    this.watch =
        new SealedWatch(
            log,
            files,
            copies,
            context.folders().sealedSingle(),
            context.live().reading(ProblemSettings::from));
    this.check = Deadline.after(Collections.min(List.of(FIRST_CHECK, checkInterval())));
  }

  private Duration checkInterval() {
    return context.settings().cache().scrub().every();
  }

  void start(Function<JobPlan, Stream<Digest>> stepKeys) {
    SealingRounds sealing =
        new SealingRounds(
            new SealingRounds.Ports(
                log,
                SystemStore.of(context.system()),
                files,
                copies,
                stepKeys,
                this::retention,
                watch::isGivenUp,
                context.folders().settledClock(),
                System::nanoTime),
            LogSealer.FILE_BYTES);
    rounds = Optional.of(sealing);
    context.repeatBlocking("sealing old events", TICK, sealing::round);
    context.repeatBlocking("checking the sealed files", TICK, this::watch);
  }

  /** The reachable member with the lowest id seals. Two at once would only repeat work. */
  private Optional<Duration> retention() {
    return context.reach().get().reachable().stream()
        .min(Comparator.naturalOrder())
        .filter(context.node()::equals)
        .map(_ -> files.settings().get().retention());
  }

  private void watch() {
    if (tend.isOver()) {
      watch.tend();
      tend =
          Deadline.after(
              TEND_EVERY.plus(TEND_EACH.multipliedBy(log.seals().current().seals().size())));
    }
    if (check.isOver()) {
      watch.check();
      check = Deadline.after(checkInterval());
    }
  }

  /** Makes the next check of the sealed files begin now. */
  void doubt() {
    check = Deadline.after(Duration.ZERO);
  }

  /** How the journal differs from the sealed files, by the last check. */
  Optional<String> difference() {
    return watch.difference();
  }

  /** The problems that this member has found. */
  List<Finding> findings() {
    List<Finding> found = new ArrayList<>(watch.findings(context.self().name()));
    rounds.flatMap(SealingRounds::failure).ifPresent(found::add);
    return found;
  }
}
