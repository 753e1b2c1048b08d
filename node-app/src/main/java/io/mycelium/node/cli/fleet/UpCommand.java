package io.mycelium.node.cli.fleet;

import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.client.PublicKeys;
import io.mycelium.node.cli.output.ExitCodes;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.journal.CassandraSetup;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.warden.HttpPorts;
import io.mycelium.node.warden.OrphanNodes;
import io.mycelium.node.warden.WardenClient;
import io.mycelium.node.warden.WardenProgram;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts a fleet on this machine. */
@Command(
    name = "up",
    description =
        "Starts a fleet on this machine, creating it on first use. Adopts nodes that are"
            + " still running after their warden died.",
    mixinStandardHelpOptions = true)
public final class UpCommand implements Callable<Integer> {
  private static final int FIRST_NODES = 3;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes (default: as before, or 3 for a new fleet).")
  private @Nullable Integer nodes;

  @Option(
      names = "--http-port",
      paramLabel = "BASE",
      description =
          "The port of the first node's API; node-2 uses the next one (default: the ports"
              + " of the last start, or free ones).",
      defaultValue = "0")
  private int httpPort;

  @Option(
      names = "--root",
      paramLabel = "PUB",
      description =
          "Creates the fleet under this public root key, whose private key stays elsewhere:"
              + " for an air-gapped part of a fleet.")
  private @Nullable Path root;

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description =
          "Keeps the event log in an existing Cassandra keyspace, cassandra://HOST:PORT/KEYSPACE"
              + " (default: as before, or embedded for a new fleet).")
  private @Nullable String journal;

  @Option(
      names = "--detach",
      description = "Runs the fleet in the background and returns when all nodes are ready.")
  private boolean detach;

  @Override
  public Integer call() throws InterruptedException {
    Path data = fleet.data();
    FleetDirectory.requireUsable(data);
    WardenProgram.Settings settings =
        new WardenProgram.Settings(data, count(data), new HttpPorts(httpPort));
    WardenClient.find(data)
        .ifPresent(
            running -> {
              throw new RefusedException(
                  "a fleet runs in %s already (process %d)".formatted(data, running.state().pid()));
            });
    CassandraSetup.beforeStart(data, journal, () -> foundUnderRoot(data));
    boolean adopting = !OrphanNodes.of(data).nodes().isEmpty();
    FleetReport report = new FleetReport(spec.commandLine().getOut(), spec.commandLine().getErr());
    if (detach) {
      new DetachedWarden(settings, adopting).start(report);
    } else {
      runAttached(settings, adopting, report);
    }
    return ExitCodes.DONE;
  }

  private void foundUnderRoot(Path data) {
    if (root != null) {
      FleetDirectory.requireFoundedUnder(
          PublicKeys.read(root), data, InstantSource.system(), new SecureRandom());
    }
  }

  private int count(Path data) {
    if (nodes == null) {
      boolean hasNodes =
          FleetDirectory.open(data).filter(known -> !known.nodeNames().isEmpty()).isPresent();
      return hasNodes ? 0 : FIRST_NODES;
    }
    if (nodes < 1) {
      throw new RefusedException(
          "the number of nodes is %d, it must be 1 to %d on one machine"
              .formatted(nodes, FleetDirectory.MAX_NODES));
    }
    return nodes;
  }

  private static void runAttached(
      WardenProgram.Settings settings, boolean adopting, FleetReport report)
      throws InterruptedException {
    AtomicBoolean ending = new AtomicBoolean();
    WardenProgram.run(
        settings,
        state -> {
          report.show(state);
          if (!adopting && report.refusal().isPresent() && ending.compareAndSet(false, true)) {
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
