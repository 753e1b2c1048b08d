package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.h2.server.JournalFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a fleet for a start on a store outside of it. Refusals are {@link WardenException}s, and
 * come before any change.
 */
public final class JournalStart {
  private JournalStart() {}

  /**
   * Checks the store, creates a new fleet on it, and brings the connection file up to date. Does
   * nothing for a fleet that keeps the embedded journal.
   *
   * @param address null for that of the last start
   * @param founding runs when the checks have passed, before a missing fleet is created
   */
  public static void prepare(Path root, @Nullable String address, Runnable founding) {
    Optional<JournalLocation> current = JournalSetup.current(root);
    if (address == null && current.isEmpty()) {
      founding.run();
      return;
    }
    JournalLocation settings =
        JournalSetup.settings(root, address != null ? address : current.get().toString());
    Optional<FleetDirectory> known = FleetDirectory.open(root);
    if (current.isEmpty()
        && known.filter(fleet -> JournalFiles.exist(fleet.journal())).isPresent()) {
      throw new WardenException(
          "the fleet in %s has an embedded journal; move it with 'mycelium journal migrate --to %s'. If that address has this fleet's journal, use 'mycelium restore FILE --journal %s' with a new directory"
              .formatted(root, JournalLocation.quoted(settings), JournalLocation.quoted(settings)));
    }
    var _ =
        JournalSetup.at(
            settings,
            space -> {
              Optional<JournalSpace.Owner> owner = space.inspect();
              requireOwner(owner, known, current, settings);
              if (owner.isPresent()) {
                requireNotMoved(root, settings);
              }
              founding.run();
              adopt(root, space, settings);
              return settings;
            });
  }

  private static void requireNotMoved(Path root, JournalLocation settings) {
    try (RemoteStore store = JournalSetup.open(root, settings)) {
      JournalMove.refusal(store.records())
          .ifPresent(
              why -> {
                throw new WardenException(why);
              });
    }
  }

  static void requireOwner(
      Optional<JournalSpace.Owner> owner,
      Optional<FleetDirectory> fleet,
      Optional<JournalLocation> current,
      JournalLocation settings) {
    if (owner.isPresent()
        && !fleet.map(FleetDirectory::fleet).equals(owner.map(JournalSpace.Owner::fleet))) {
      throw new WardenException(
          "%s holds the journal of fleet %s; choose an empty %s, or that fleet's directory with --data"
              .formatted(settings, owner.get().fleet(), settings.kind().space()));
    }
    if (current.isEmpty()
        && fleet.filter(JournalSetup::hasRun).isPresent()
        && owner.filter(JournalSpace.Owner::complete).isEmpty()) {
      throw new WardenException(
          "%s does not hold this fleet's journal; correct the address, or run 'mycelium restore FILE --journal %s' with a new directory"
              .formatted(settings, JournalLocation.quoted(settings)));
    }
    // Version 0.1.0 marked a migration as complete only after it had switched the fleet over.
    boolean restoring = fleet.map(JournalSetup::restoreMarker).filter(Files::exists).isPresent();
    boolean usable =
        current.isEmpty()
            || owner
                .filter(known -> known.complete() || (!restoring && current.get().isAt(settings)))
                .isPresent();
    if (!usable) {
      throw new WardenException(
          ("%s does not hold this fleet's journal, which was at %s; correct the address, or"
                  + " restore it with 'mycelium restore FILE --journal %s --journal-only'")
              .formatted(settings, current.get(), JournalLocation.quoted(settings)));
    }
  }

  private static void adopt(Path root, JournalSpace space, JournalLocation settings) {
    try (FleetLock _ = FleetLock.take(root)) {
      var _ = space.createTables();
      FleetDirectory fleet =
          FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
      space.claim(new JournalSpace.Owner(fleet.fleet(), true));
      PrivateFiles.createDirectories(fleet.journal());
      settings.write(FleetStore.connectionFile(fleet));
    }
  }
}
