package io.mycelium.cli.journal;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.OldestVersion;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.Map;
import picocli.CommandLine.Command;

/** Ends the hold after a restore, whether the fleet is up or down. It has no route in the API. */
@Command(
    name = "end-hold",
    description =
        "After a restore: lets the fleet run its schedules, post to its webhooks and accept its workers and tokens again. Repeat the lost revocations first.")
public final class EndHoldCommand extends FleetCommand {
  @Override
  public Integer call() {
    FleetDirectory here = DirectoryAccess.open(fleet.data());
    boolean wasHeld;
    try (FleetStore store = FleetStore.open(here.root())) {
      wasHeld = new RestoreHold(store.records()).end();
      store.reader().awaitDurable();
      here.markHeld(false);
      // A running node may have raised the layout at the same moment.
      new OldestVersion(here, store.records()).follow();
    } catch (JournalUnavailableException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
    // A node deletes it too, but only within seconds.
    var _ = RestoreHold.marker(here).toFile().delete();
    return done(
        new Resource(here.root().toString(), Map.of("was-held", wasHeld)),
        wasHeld
            ? "the hold has ended: schedules run, webhooks get their messages, and workers and tokens are accepted"
            : "the fleet is not held");
  }
}
