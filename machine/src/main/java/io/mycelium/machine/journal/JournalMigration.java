package io.mycelium.machine.journal;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.h2.server.JournalFiles;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Moves the journal of a stopped fleet to another store. The fleet is switched over only after the
 * copy is verified; until then it keeps its journal, and a second run resumes.
 */
public final class JournalMigration {
  /** The address of the embedded journal. */
  public static final String EMBEDDED = "embedded";

  private final FleetDirectory fleet;
  private final Consumer<String> progress;

  private JournalMigration(FleetDirectory fleet, Consumer<String> progress) {
    this.fleet = fleet;
    this.progress = progress;
  }

  /** Migrates the fleet in a directory; returns a description of the moved data. */
  public static String run(Path root, String address, Consumer<String> progress) {
    return address.strip().equalsIgnoreCase(EMBEDDED)
        ? locked(root, progress, JournalMigration::toEmbedded)
        : run(root, JournalSetup.settings(root, address), progress);
  }

  /** Migrates the fleet with the settings of any directory. */
  public static String run(Path root, JournalLocation target, Consumer<String> progress) {
    return locked(root, progress, migration -> migration.to(target));
  }

  /** Whether the store of this machine answers, and says that a migration leaves or has left it. */
  public static boolean hasLeft(Path root) {
    return hasLeft(root, JournalSetup.current(root).orElseThrow());
  }

  private static boolean hasLeft(Path root, JournalLocation location) {
    try (RemoteStore store = JournalSetup.open(root, location)) {
      return JournalMove.refusal(store.records()).isPresent();
    } catch (JournalUnavailableException gone) {
      return false;
    }
  }

  private static String locked(
      Path root, Consumer<String> progress, Function<JournalMigration, String> work) {
    FleetDirectory fleet =
        FleetDirectory.open(root)
            .orElseThrow(() -> new WardenException("there is no fleet in " + root));
    fleet.requireMember("journal");
    JournalSetup.requireJournal(fleet);
    try (FleetLock _ = FleetLock.take(root)) {
      return JournalSetup.refusing(() -> work.apply(new JournalMigration(fleet, progress)));
    }
  }

  private String to(JournalLocation target) {
    JournalLocation current = JournalSetup.current(fleet.root()).orElse(null);
    try (JournalSpace space = target.space()) {
      if (current == null) {
        if (!isUnusedCopy(target)) {
          requireFree(space, target);
        }
        return fromEmbedded(space, target);
      }
      try (RemoteStore source = JournalSetup.open(fleet.root(), current)) {
        LeftStore left =
            new LeftStore(fleet, source, new JournalReturn(fleet, current, target), progress);
        if (current.isAt(target)) {
          String warnings = left.stay();
          retireEmbedded();
          return "the journal is at %s already%s".formatted(target, warnings);
        }
        if (JournalSetup.holdsJournalOf(fleet, target) && left.hasMovedTo(target)) {
          switchTo(target);
          return "this machine now uses the journal at " + target;
        }
        requireFree(space, target);
        new OlderMembers(fleet, source).requireNone();
        String copied =
            left.leave(
                target.toString(),
                () -> copy(source, source.head(), space, target),
                () -> complete(space));
        return finish(target, copied, current);
      }
    }
  }

  private void requireFree(JournalSpace space, JournalLocation target) {
    Optional<JournalSpace.Owner> owner = space.inspect();
    String word = target.kind().space();
    if (owner.equals(Optional.of(new JournalSpace.Owner(fleet.fleet(), true)))) {
      if (hasLeft(fleet.root(), target)) {
        throw new WardenException(
            "%s holds an outdated journal of this fleet; choose an empty %s, or give up the later events with 'mycelium journal accept-restore --journal %s --reopen'"
                .formatted(target, word, JournalLocation.quoted(target)));
      }
      throw new WardenException(
          "%s holds this fleet's journal already; choose an empty %s, or return a machine to that journal with 'mycelium restore FILE --journal %s' into a new directory"
              .formatted(target, word, JournalLocation.quoted(target)));
    }
    if (owner.filter(known -> !known.fleet().equals(fleet.fleet())).isPresent()) {
      throw new WardenException(
          "%s holds a journal of fleet %s; choose an empty %s"
              .formatted(target, owner.get().fleet(), word));
    }
  }

  private String fromEmbedded(JournalSpace space, JournalLocation target) {
    String copied;
    try (JournalServer server = JournalServer.start(fleet.journal(), 0);
        JournalStore source = JournalStores.open(server.connectionFile())) {
      copied = copy(source, JournalFiles.lastIndex(fleet.journal()), space, target);
    }
    try {
      DurableFile.replace(lastCopy(), describe(target).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw unchangeable(e);
    }
    complete(space);
    String done = finish(target, copied, JournalFiles.retired(fleet.journal()));
    retireEmbedded();
    return done;
  }

  /** The file that describes a copy of the embedded journal until the fleet is switched to it. */
  private Path lastCopy() {
    return fleet.journal().resolve("last-copy");
  }

  private String describe(JournalLocation target) {
    try (RemoteStore copy = JournalSetup.open(fleet.root(), target)) {
      return copy.head() + " " + target;
    }
  }

  /** Whether an interrupted run has completed the target, and no node has written to it since. */
  private boolean isUnusedCopy(JournalLocation target) {
    try {
      return Files.exists(lastCopy())
          && JournalSetup.holdsJournalOf(fleet, target)
          && Files.readString(lastCopy()).equals(describe(target));
    } catch (IOException e) {
      throw unchangeable(e);
    }
  }

  private void retireEmbedded() {
    try {
      Files.deleteIfExists(lastCopy());
    } catch (IOException e) {
      throw unchangeable(e);
    }
    if (JournalFiles.exist(fleet.journal())) {
      var _ = JournalFiles.retire(fleet.journal());
    }
  }

  private String copy(
      JournalStore source, long lastIndex, JournalSpace space, JournalLocation target) {
    progress.accept("creating the tables");
    var _ = space.createTables();
    if (!isUnusedCopy(target)) {
      space.claim(new JournalSpace.Owner(fleet.fleet(), false));
    }
    try (RemoteStore copy = JournalSetup.open(fleet.root(), target)) {
      copy.importFrom(source, lastIndex, progress);
      progress.accept("copying the workers and join tokens");
      RecordCopies.copy(source.records(), copy.records());
      // A member that has outlived its database takes an unfinished restore for a loss.
      JournalLoss.accept(copy.records());
      return CopyCheck.verify(source.reader(), copy.reader(), target.toString(), progress);
    }
  }

  // INVARIANT: before the switch, so that no fleet runs on a copy that counts as unfinished.
  private void complete(JournalSpace space) {
    space.claim(new JournalSpace.Owner(fleet.fleet(), true));
    progress.accept("switching to the copy");
  }

  private String finish(JournalLocation target, String copied, Object before) {
    switchTo(target);
    return "moved %s to %s and verified them; %s is no longer used"
        .formatted(copied, target, before);
  }

  private void switchTo(JournalLocation target) {
    forgetRoster();
    target.write(FleetStore.connectionFile(fleet));
    fleet.markHeld(false);
  }

  /** The copy lists no member yet, which a node with its old roster takes for a restore. */
  private void forgetRoster() {
    fleet.nodeNames().forEach(name -> FleetMember.writeCopy(fleet.node(name), List.of()));
  }

  private String toEmbedded() {
    JournalLocation current = JournalSetup.current(fleet.root()).orElse(null);
    if (current == null) {
      return Machine.of(fleet.root())
          .filter(machine -> !machine.embedded())
          .map(this::keepRestored)
          .orElse("the journal is the embedded one already");
    }
    Path scratch = fleet.root().resolve("migration.journal");
    try (RemoteStore source = JournalSetup.open(fleet.root(), current)) {
      LeftStore left =
          new LeftStore(fleet, source, new JournalReturn(fleet, current, current), progress);
      left.requireOnlyMember();
      FileTree.delete(scratch);
      String copied = left.leave(EMBEDDED, () -> copyInto(scratch, source), () -> {});
      fleet.markHeld(new RestoreHold(source.records()).isHeld());
      JournalFiles.move(scratch, fleet.journal());
      Machine.of(fleet.root()).ifPresent(machine -> machine.withEmbedded(true).write(fleet.root()));
      forgetRoster();
      Files.delete(FleetStore.connectionFile(fleet));
      DurableFile.force(fleet.journal());
      FileTree.delete(scratch);
      return "moved %s to the embedded journal and verified them; %s is no longer used"
          .formatted(copied, current);
    } catch (IOException e) {
      throw unchangeable(e);
    }
  }

  /** Lets a machine whose backup came from a database run on the restored embedded journal. */
  private String keepRestored(Machine machine) {
    try (FleetStore store = FleetStore.open(fleet.root())) {
      // A backup of version 0.2.0 lists no members.
      if (RecordCopies.members(store.records()).isEmpty()
          || !LeftStore.otherMembers(fleet, store.records()).isEmpty()) {
        throw new WardenException(
            "the backup does not show this machine as the only member, so the fleet needs a database; move the journal with 'mycelium journal migrate --to ADDRESS'");
      }
    }
    machine.withEmbedded(true).write(fleet.root());
    return "this machine now uses the restored embedded journal; never start its original again";
  }

  private WardenException unchangeable(IOException cause) {
    return new WardenException(
        "%s can't be changed: %s; correct that, and repeat the command"
            .formatted(fleet.root(), OperatorWords.reason(cause)),
        cause);
  }

  private String copyInto(Path folder, RemoteStore source) {
    try (JournalServer server = JournalServer.start(folder, 0);
        JournalStore copy = JournalStores.open(server.connectionFile())) {
      RemoteBackup.copy(source, copy, folder, progress);
      copy.reader().awaitDurable();
      return CopyCheck.verify(source.reader(), copy.reader(), "the embedded copy", progress);
    }
  }
}
