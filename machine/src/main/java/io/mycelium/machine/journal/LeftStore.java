package io.mycelium.machine.journal;

import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.SharedRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The store outside of the fleet that a migration leaves, and which other machines may still use.
 */
record LeftStore(FleetDirectory fleet, RemoteStore store, Consumer<String> progress) {
  /** More than two of the periods in which running members rewrite the cluster's record. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  /** Calls an interrupted migration off. */
  void stay() {
    JournalMove.outdated(store.records())
        .ifPresent(
            why -> {
              throw new WardenException(why);
            });
    JournalMove.undo(store.records());
  }

  /**
   * Whether a migration has made this complete journal of the fleet. Finishes one of this machine
   * that was interrupted just after that.
   */
  boolean hasMovedTo(JournalLocation target) {
    JournalMove move = JournalMove.read(store.records());
    if (!move.done() && move.by().equals(self()) && move.to().equals(target.toString())) {
      move = move.change(store.records(), move.to(), move.by(), true);
    }
    try (RemoteStore copy = JournalSetup.open(fleet.root(), target)) {
      if (move.done() && copy.head() < store.head()) {
        throw new WardenException(
            "%s has an older journal of this fleet; %s".formatted(target, move.refusal()));
      }
    }
    return move.done();
  }

  private String self() {
    return String.join(", ", fleet.nodeNames());
  }

  /** Refuses a fleet that has members on other machines. */
  void requireOnlyMember() {
    List<String> others =
        store.records().all(RecordCopies.ROSTER).values().stream()
            .map(
                text ->
                    Json.readObject(
                        text.getBytes(StandardCharsets.UTF_8), "a record of the roster"))
            .filter(node -> !node.path("worker").asBoolean() && !node.path("removed").asBoolean())
            .map(node -> node.path("name").asText())
            .filter(name -> !fleet.nodeNames().contains(name))
            .toList();
    if (!others.isEmpty()) {
      throw new WardenException(
          "the embedded journal serves the members of one machine, but the fleet also has %s; first remove them with 'mycelium node remove'"
              .formatted(String.join(", ", others)));
    }
  }

  /**
   * Runs the copy while no node can start on this store, and closes the store if it succeeds.
   *
   * @param complete makes the copy usable
   */
  String leave(String target, Supplier<String> copy, Runnable complete) {
    SharedRecords records = store.records();
    JournalMove found = JournalMove.read(records);
    // Only this machine can run on its embedded copy, and it has not switched yet.
    boolean repeats =
        found.by().equals(self())
            && (!found.done() || found.to().equals(JournalMigration.EMBEDDED));
    if (!found.to().isEmpty() && !repeats) {
      throw new WardenException(found.refusal());
    }
    JournalMove move = found.change(records, target, self(), false);
    String copied;
    try {
      String before = activity();
      if (Machine.of(fleet.root()).isPresent()) {
        progress.accept("checking that no member runs");
        Deadline.pauseUnlessInterrupted(SILENCE);
        requireUnchanged(before);
      }
      copied = copy.get();
      requireUnchanged(before);
    } catch (RuntimeException e) {
      callOff(move, e);
      throw e;
    }
    // INVARIANT: in this order, so that a closed store always has a successor.
    complete.run();
    var _ = move.change(records, target, self(), true);
    return copied;
  }

  private void callOff(JournalMove move, RuntimeException cause) {
    try {
      var _ = move.change(store.records(), "", "", false);
    } catch (JournalUnavailableException | WardenException e) {
      cause.addSuppressed(e);
    }
  }

  private String activity() {
    return store.head() + " " + store.records().all(RecordCopies.CLUSTER);
  }

  private void requireUnchanged(String before) {
    if (!activity().equals(before)) {
      throw new WardenException(
          "a member still runs on the journal; run 'mycelium down' on every member, and repeat the command");
    }
  }
}
