package io.mycelium.machine.journal;

import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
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

  /** Whether a migration has verified its copy. */
  boolean hasMoved() {
    return JournalMove.read(store.records()).done();
  }

  /** Calls an interrupted migration off. */
  void stay() {
    JournalMove move = JournalMove.read(store.records());
    if (move.done()) {
      throw new WardenException(move.refusal());
    }
    if (!move.to().isEmpty()) {
      var _ = move.change(store.records(), "", "", false);
    }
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

  /** Runs the copy while no node can start on this store, and closes the store if it succeeds. */
  String leave(String target, Supplier<String> copy) {
    SharedRecords records = store.records();
    String self = String.join(", ", fleet.nodeNames());
    JournalMove found = JournalMove.read(records);
    boolean own = found.by().equals(self) && (!found.done() || found.to().equals(target));
    if (!found.to().isEmpty() && !own) {
      throw new WardenException(found.refusal());
    }
    // After a verified copy, the move stands even if this run fails.
    JournalMove move = found.done() ? found : found.change(records, target, self, false);
    try {
      String before = activity();
      if (Machine.of(fleet.root()).isPresent()) {
        progress.accept("checking that no member runs");
        Deadline.pauseUnlessInterrupted(SILENCE);
        requireUnchanged(before);
      }
      String copied = copy.get();
      requireUnchanged(before);
      var _ = move.change(records, target, self, true);
      return copied;
    } catch (RuntimeException e) {
      if (!move.done()) {
        callOff(move, e);
      }
      throw e;
    }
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
