package io.mycelium.cli.fleet;

import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenProgram;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;

/** Runs the warden of a prepared directory, in this process or in the background. */
final class WardenStart {
  private WardenStart() {}

  /** Refuses a directory whose warden runs. */
  static void requireStopped(Path data) {
    WardenClient.find(data)
        .ifPresent(
            running -> {
              throw new RefusedException(
                  "a fleet runs in %s already (process %d); 'mycelium down' stops it, and 'mycelium restart' restarts it"
                      .formatted(data, running.state().pid()));
            });
  }

  /**
   * Returns when the nodes are ready if detached, otherwise when they have stopped.
   *
   * @param retries whether the warden goes on after a node has failed to start
   */
  static void run(
      WardenProgram.Settings settings, boolean detach, boolean retries, CommandLine line)
      throws InterruptedException {
    // A warden that gives up ends the programs which wait for their nodes.
    boolean goesOn =
        retries
            || !LocalPrograms.waitingIn(settings.root()).isEmpty()
            || !OrphanNodes.of(settings.root()).nodes().isEmpty();
    FleetReport report = new FleetReport(line.getOut(), line.getErr());
    if (detach) {
      FleetDirectory.open(settings.root())
          .filter(FleetDirectory::isWorker)
          .ifPresent(WardenStart::requireNotRemoved);
      new DetachedWarden(settings, goesOn).start(report);
    } else {
      runAttached(settings, goesOn, report);
    }
  }

  /** A warden would stay behind only to keep a removed worker stopped. */
  private static void requireNotRemoved(FleetDirectory worker) {
    String name = worker.nodeNames().getFirst();
    Optional<String> why = worker.revocation(name);
    if (why.isPresent()) {
      throw new RefusedException("%s can't run: %s".formatted(name, why.get()));
    }
  }

  private static void runAttached(
      WardenProgram.Settings settings, boolean goesOn, FleetReport report)
      throws InterruptedException {
    AtomicBoolean ending = new AtomicBoolean();
    WardenProgram.run(
        settings,
        state -> {
          report.show(state);
          if (!goesOn && report.refusal().isPresent() && ending.compareAndSet(false, true)) {
            Thread.ofPlatform().start(() -> stop(settings.root()));
          }
        });
    if (ending.get()) {
      throw new RefusedException(report.refusal().orElse(""));
    }
  }

  private static void stop(Path data) {
    WardenClient.find(data).ifPresent(warden -> warden.order("stop", ""));
  }
}
