package io.mycelium.cli.journal;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.backup.JournalRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.WorkerArchive;
import io.mycelium.machine.journal.JournalLoss;
import io.mycelium.machine.journal.JournalMove;
import io.mycelium.machine.journal.JournalReturn;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.h2.server.JournalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets a machine run on a journal that was restored from a backup. */
@Command(
    name = "accept-restore",
    description =
        "Lets this machine's stopped nodes run on a journal that was restored from a backup or lost commits in a failover, even though they have seen newer events.")
public final class AcceptRestoreCommand extends FleetCommand {

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description = "The address of the restored journal (default: that of the last start).")
  private @Nullable String journal;

  @Option(
      names = "--reopen",
      description =
          "Goes back to a journal that a migration has left, without the events of its successor. Stop all members first.")
  private boolean reopen;

  @Override
  public Integer call() {
    Path data = fleet.data();
    if (!DirectoryAccess.open(data).isWorker()) {
      WorkerArchive.refuseMember(data);
    }
    String done = StoppedNodes.during(data, () -> accept(data, journal, reopen));
    Resource made = new Resource(data.toString(), Map.of("result", done));
    return done(made, done);
  }

  /**
   * Accepts the journal at an address, while no node runs; returns that in words.
   *
   * @param address null for that of the last start
   * @param reopen whether it may be a store that a migration has left
   */
  public static String accept(Path data, @Nullable String address, boolean reopen) {
    FleetDirectory here = DirectoryAccess.open(data);
    if (here.isWorker() && address == null) {
      return acceptOnWorker(here);
    }
    here.requireMember("journal");
    Optional<JournalLocation> current = JournalSetup.current(data);
    JournalLocation location =
        JournalSetup.settings(
            data,
            Optional.ofNullable(address)
                .or(() -> current.map(JournalLocation::toString))
                .orElseThrow(
                    () ->
                        new RefusedException(
                            "the fleet in %s has an embedded journal; name the restored one with --journal"
                                .formatted(data))));
    if (!JournalSetup.holdsJournalOf(here, location)) {
      throw new RefusedException(
          "%s does not hold this fleet's journal; correct the address, or first run 'mycelium restore FILE --journal %s --journal-only' on one machine"
              .formatted(location, JournalLocation.quoted(location)));
    }
    if (current.isEmpty() && WardenClient.find(data).isPresent()) {
      throw new RefusedException(
          "the warden serves the embedded journal; run 'mycelium down' first");
    }
    if (current.isEmpty() && JournalFiles.exist(here.journal())) {
      var _ = JournalLoss.holdIfOlder(here, location);
    }
    String further = admitNodes(here, location, reopen);
    try {
      JournalRestore.accept(here, location);
      if (JournalFiles.exist(here.journal())) {
        var _ = JournalFiles.retire(here.journal());
      }
    } catch (IOException e) {
      throw unchanged(data, e);
    }
    return "this machine accepts the restored journal at " + location + further;
  }

  /** Removes the records that keep nodes off the store; returns the further steps. */
  private static String admitNodes(FleetDirectory here, JournalLocation location, boolean reopen) {
    try (JournalStore store = JournalSetup.open(here.root(), location)) {
      Optional<String> moved = JournalMove.refusal(store.records());
      if (moved.isPresent() && !reopen) {
        throw new RefusedException(
            "%s. To go back to %s, stop all members and add --reopen"
                .formatted(moved.get(), location));
      }
      RestoreHold hold = new RestoreHold(store.records());
      // INVARIANT: before the records go, since nodes may then start.
      if (moved.isPresent()
          || JournalLoss.isRolledBack(here, store.records(), store.guard().orElse(null))) {
        hold.begin();
      }
      JournalLoss.accept(store.records());
      String held = hold.isHeld() ? RestoreHold.NOTICE : "";
      if (moved.isEmpty()) {
        return held;
      }
      JournalLocation used = JournalSetup.current(here.root()).orElse(location);
      return held
          + "; on each other member, run 'mycelium journal accept-restore --journal %s'%s"
              .formatted(
                  JournalLocation.quoted(location),
                  new JournalReturn(here, location, used).reopen(store.records()));
    } catch (JournalUnavailableException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String acceptOnWorker(FleetDirectory worker) {
    try {
      JournalRestore.acceptOnWorker(worker);
    } catch (IOException e) {
      throw unchanged(worker.root(), e);
    }
    return "this worker accepts the release log of the restored fleet";
  }

  private static RefusedException unchanged(Path data, IOException e) {
    return new RefusedException(
        "%s can't be changed: %s; correct that, and repeat the command"
            .formatted(data, RefusedException.reason(e)),
        e);
  }
}
