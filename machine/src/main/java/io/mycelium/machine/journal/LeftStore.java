package io.mycelium.machine.journal;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The store outside of the fleet that a migration leaves, and which other machines may still use.
 */
record LeftStore(
    FleetDirectory fleet, RemoteStore store, JournalReturn back, Consumer<String> progress) {
  /** More than two of the periods in which running members rewrite the cluster's record. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  /** Calls an interrupted migration off; returns the warnings of {@link JournalReturn#reopen}. */
  String stay() {
    JournalMove.outdated(store.records()).ifPresent(LeftStore::refuse);
    return back.reopen(store.records());
  }

  /**
   * Whether a migration has made this complete journal of the fleet. Finishes one of this machine
   * that was interrupted just after that.
   */
  boolean hasMovedTo(JournalLocation target) {
    JournalMove move;
    try {
      move = JournalMove.read(store.records());
    } catch (JournalUnavailableException e) {
      throw new WardenException(
          "%s. If it was deleted after a migration, run 'mycelium journal accept-restore --journal %s'"
              .formatted(e.getMessage(), JournalLocation.quoted(target)),
          e);
    }
    if (move.givenUp() || (!move.done() && !move.to().isEmpty() && !move.by().equals(self()))) {
      throw new WardenException(move.refusal());
    }
    if (!move.done() && !move.to().equals(target.toString())) {
      return false;
    }
    try (RemoteStore copy = JournalSetup.open(fleet.root(), target)) {
      if (copy.head() < move.head() || JournalMove.read(copy.records()).givenUp()) {
        throw new WardenException(
            "%s has an older journal of this fleet; %s".formatted(target, move.refusal()));
      }
    }
    if (!move.done()) {
      close(move);
    } else if (store.head() != move.head()) {
      throw new WardenException(
          "a member has written to the old journal after the migration; go on without those events with 'mycelium journal accept-restore --journal %s', or stop all members and go back with 'mycelium journal accept-restore --reopen'"
              .formatted(JournalLocation.quoted(target)));
    }
    return true;
  }

  /** Closes the store, unless a member that was cut off has written to it since the copy. */
  private void close(JournalMove move) {
    move.finish(store.records());
    if (store.head() != move.head()) {
      String warnings = back.reopen(store.records());
      throw new WardenException(
          "a member has written to the journal since it was copied, so the fleet keeps it; run 'mycelium down' on every member, and migrate into another empty keyspace or schema"
              + warnings);
    }
  }

  private static void refuse(String why) {
    throw new WardenException(why);
  }

  private String self() {
    return String.join(", ", fleet.nodeNames());
  }

  /** The names and ids of the members on other machines. */
  static List<String> otherMembers(FleetDirectory fleet, SharedRecords records) {
    RevokedNodes revoked = RevokedNodes.open(fleet.revoked());
    return RecordCopies.members(records).entrySet().stream()
        .filter(member -> !fleet.nodeNames().contains(member.getValue()))
        .filter(member -> !revoked.has(new NodeId(member.getKey())))
        .map(member -> "%s (%s)".formatted(member.getValue(), member.getKey()))
        .toList();
  }

  /** Refuses a fleet that has members on other machines. */
  void requireOnlyMember() {
    List<String> others = otherMembers(fleet, store.records());
    if (!others.isEmpty()) {
      throw new WardenException(
          "the embedded journal serves the members of one machine, but the fleet also has %s; first remove them with 'mycelium node remove ID'"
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
    // The copy would not have this record, and so hide the loss.
    JournalLoss.refusal(records).ifPresent(LeftStore::refuse);
    JournalMove move = found.begin(records, target, self(), store.head());
    String copied;
    try {
      String before = activity(move.head());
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
    close(move);
    return copied;
  }

  private void callOff(JournalMove move, RuntimeException cause) {
    try {
      move.callOff(store.records());
    } catch (JournalUnavailableException | WardenException e) {
      cause.addSuppressed(e);
    }
  }

  private String activity(long head) {
    return head + " " + store.records().all(RecordCopies.CLUSTER);
  }

  private void requireUnchanged(String before) {
    if (!activity(store.head()).equals(before)) {
      throw new WardenException(
          "a member still runs on the journal; run 'mycelium down' on every member, and repeat the command");
    }
  }
}
