package io.mycelium.machine.journal;

import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.persistence.RemoteStore;
import java.util.List;
import java.util.Map;

/**
 * The members of other machines that know no {@link JournalMove}. After a migration they would
 * start on the old store, and accept work that the copy lacks.
 */
record OlderMembers(FleetDirectory fleet, RemoteStore store) {
  private static final Version OBEYS_MOVES = Version.parse("0.3.0");

  /** Refuses the migration if there is one. */
  void requireNone() {
    RevokedNodes revoked = RevokedNodes.open(fleet.revoked());
    List<String> older =
        RecordCopies.members(store.records()).entrySet().stream()
            .filter(node -> !fleet.nodeNames().contains(node.getValue()))
            .filter(node -> !revoked.has(new NodeId(node.getKey())) && isOlder(node.getKey()))
            .map(Map.Entry::getValue)
            .sorted()
            .toList();
    if (!older.isEmpty()) {
      throw new WardenException(
          "moving the journal needs version %s on every member, but %s last ran an older one; start each once with the new program. If one is gone for good, run 'mycelium node remove NODE'"
              .formatted(OBEYS_MOVES, String.join(", ", older)));
    }
  }

  private boolean isOlder(String id) {
    String start = Retained.NODE.latest(store.reader(), id).start();
    Version last = VersionGate.versionOf(start).map(Version::parse).orElse(VersionGate.FIRST);
    return !start.isEmpty() && last.compareTo(OBEYS_MOVES) < 0;
  }
}
