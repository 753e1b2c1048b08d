package io.mycelium.node.agent;

import io.mycelium.actors.queue.CpuLedger;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Lane;
import io.mycelium.node.attempt.Adoptions;
import io.mycelium.node.attempt.FoundAttempts;
import io.mycelium.node.attempt.KeptAttempts;
import io.mycelium.node.bundle.BundleWiring;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.health.AttemptPorts;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reserves what the programs of the node's earlier JVMs use, and offers them to their tasks. */
final class AdoptionWiring {
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(50);

  private final NodeContext context;
  private final RuntimeWiring runtime;
  private final BundleWiring bundles;
  private final KeptAttempts kept;
  private final boolean hasFound;
  private volatile KeptAttempts.@Nullable Tasks tasks;

  AdoptionWiring(
      NodeContext context,
      FoundAttempts found,
      LogFolder logs,
      RuntimeWiring runtime,
      BundleWiring bundles) {
    this.context = context;
    this.runtime = runtime;
    this.bundles = bundles;
    this.hasFound = !found.folders().isEmpty();
    this.kept = new KeptAttempts(found, logs, this::reserve, context.blocking());
    // From now on, since a worker may wait for its fleet for days.
    context.repeatBlocking("offering paused programs", EVERY, this::review);
  }

  private Runnable reserve(SupervisedFolder found) {
    AttemptRecord.Resources used = found.record().resources();
    List<Runnable> releases = new ArrayList<>(List.of(runtime.reserve(found)));
    used.images().forEach(tree -> releases.add(bundles.keep(tree)));
    if (found.hasProcesses() && used.milliCpus() > 0) {
      CpuLedger cpus = CpuLedger.of(context.system());
      cpus.claim(found, used.milliCpus(), Integer.MAX_VALUE, Lane.NONE, () -> {});
      releases.add(() -> cpus.release(found));
    }
    if (found.hasProcesses()
        && used.port() != 0
        && AttemptPorts.reserve(found.record().task(), used.port())) {
      releases.add(() -> AttemptPorts.release(used.port()));
    }
    return () -> releases.forEach(Runnable::run);
  }

  /** Begins the offers, as soon as the node has its incarnation. */
  Adoptions start(KeptAttempts.Tasks fleet) {
    tasks = fleet;
    if (hasFound) {
      context.blocking().execute(this::reviewOnceIncarnated);
    }
    return new Adoptions(
        kept, context.folders().processes(), context.settings().programs().maxPause());
  }

  private void reviewOnceIncarnated() {
    while (context.agent().incarnation() == 0
        && !context.isStopping()
        && !Thread.currentThread().isInterrupted()) {
      Deadline.pauseUnlessInterrupted(POLL);
    }
    review();
  }

  private void review() {
    kept.expire();
    KeptAttempts.Tasks fleet = tasks;
    long incarnation = context.agent().incarnation();
    if (fleet != null && incarnation > 0 && !context.isStopping()) {
      kept.offer(fleet, incarnation);
    }
  }
}
