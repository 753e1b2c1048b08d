package io.mycelium.cli.fleet;

import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.ClockRecord;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.join.WorkerArchive;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.JournalStart;
import io.mycelium.machine.warden.HttpPorts;
import io.mycelium.machine.warden.WardenProgram;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts a fleet on this machine. */
@Command(
    name = "up",
    description =
        "Starts a fleet on this machine, creating it on first use. Adopts nodes that are"
            + " still running after their warden died.")
public final class UpCommand extends BaseCommand {
  private static final int FIRST_NODES = 3;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "The number of nodes (default: as before, or 3 for a new fleet; 1 with --advertise).")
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
          "Keeps the event log at postgresql://USER@HOST/DATABASE or cassandra://HOST/KEYSPACE"
              + " (default: as before, or embedded for a new fleet).")
  private @Nullable String journal;

  @Mixin private final MachineOptions address = new MachineOptions();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The name of the node of a machine with an advertised address (default: as before, or node-1).")
  private @Nullable String name;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The zone of a machine with an advertised address (default: as before).")
  private @Nullable String zone;

  @Option(
      names = "--detach",
      description = "Runs the fleet in the background and returns when all nodes are ready.")
  private boolean detach;

  @Override
  public Integer call() throws InterruptedException {
    Path data = fleet.data();
    FleetDirectory.requireUsable(data);
    Optional<Machine> before = Machine.of(data);
    Optional<Machine> machine = machine(before);
    WardenProgram.Settings settings =
        new WardenProgram.Settings(data, count(data, machine.isPresent()), new HttpPorts(httpPort));
    Optional<String> named = name(data);
    WardenStart.requireStopped(data);
    if (FleetDirectory.open(data).filter(FleetDirectory::isWorker).isPresent()) {
      startWorker(settings, machine.orElseThrow());
      return ExitCodes.DONE;
    }
    WorkerArchive.refuseMember(data);
    if (journal == null) {
      FleetDirectory.open(data).ifPresent(JournalSetup::requireJournal);
    }
    ClockRecord.requirePlausible(data, InstantSource.system().instant());
    if (machine.isPresent()) {
      MachineStart.requireOwnJournal(data, journal);
      MachineStart.requireFree(machine.get(), data);
    }
    if (journal != null) {
      MachineStart.follow(data, journal).ifPresent(this::note);
    }
    if (before.isPresent() && MachineStart.keepsJournal(data, journal)) {
      foundUnderRoot(data);
    } else {
      JournalStart.prepare(data, journal, () -> foundUnderRoot(data));
    }
    machine.ifPresent(each -> MachineStart.store(each, data));
    named.ifPresent(
        each ->
            FleetDirectory.open(data)
                .orElseThrow()
                .admit(each, InstantSource.system(), new SecureRandom()));
    WardenStart.run(settings, detach, before.isPresent(), line());
    return ExitCodes.DONE;
  }

  private void startWorker(WardenProgram.Settings settings, Machine machine)
      throws InterruptedException {
    if (journal != null || httpPort != 0) {
      throw new RefusedException(
          "%s belongs to a worker, which has no journal and no API; leave --journal and --http-port out"
              .formatted(settings.root()));
    }
    if (address.isGiven()) {
      MachineStart.requireFree(machine, settings.root());
      note("note: a worker listens on that address only once the fleet has made it a member");
    }
    foundUnderRoot(settings.root());
    machine.write(settings.root());
    WardenStart.run(settings, detach, true, line());
  }

  /** The advertised address of this start, if the machine has one. */
  private Optional<Machine> machine(Optional<Machine> before) {
    if (before.isEmpty() && address.advertise == null) {
      if (name != null) {
        throw new RefusedException(
            "--name needs --advertise HOST; the nodes of a fleet on loopback are node-1, node-2, ...");
      }
      if (address.bind != null || zone != null) {
        throw new RefusedException(
            "--bind and --zone need --advertise HOST; for a fleet on loopback, set mycelium.zone in mycelium.conf");
      }
      return Optional.empty();
    }
    return Optional.of(
        before.orElse(new Machine("", "", "", "")).with(address.advertise, address.bind, zone));
  }

  private Optional<String> name(Path data) {
    if (name == null) {
      return Optional.empty();
    }
    String wanted = name.toLowerCase(Locale.ROOT);
    Roster.requireName(wanted);
    List<String> names = FleetDirectory.open(data).map(FleetDirectory::nodeNames).orElse(List.of());
    if (!names.isEmpty() && !names.contains(wanted)) {
      throw new RefusedException(
          "%s has %s, which can't be renamed to %s; leave --name out, or choose another directory with --data"
              .formatted(data, String.join(", ", names), wanted));
    }
    return Optional.of(wanted);
  }

  private void foundUnderRoot(Path data) {
    if (root != null) {
      FleetDirectory.requireFoundedUnder(
          PublicKeys.read(root), data, InstantSource.system(), new SecureRandom());
    }
  }

  private int count(Path data, boolean advertised) {
    int existing = FleetDirectory.open(data).map(known -> known.nodeNames().size()).orElse(0);
    if (nodes == null) {
      return existing > 0 ? 0 : advertised ? 1 : FIRST_NODES;
    }
    if (advertised && nodes > Math.max(1, existing)) {
      throw new RefusedException(
          "--nodes is %d, but a machine with an advertised address gets no further nodes; add machines with 'mycelium join'"
              .formatted(nodes));
    }
    if (nodes < 1) {
      throw new RefusedException(
          "the number of nodes is %d, it must be 1 to %d on one machine"
              .formatted(nodes, FleetDirectory.MAX_NODES));
    }
    return nodes;
  }
}
