package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.Keyspace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The health of a journal in Cassandra, as {@code doctor} reports it.
 *
 * @param usable whether a fleet can run on it
 * @param durable whether an acknowledged event survives the loss of power and of one Cassandra node
 */
public record CassandraHealth(boolean usable, boolean durable, String text) {
  private static final Set<String> FORCING = Set.of("batch", "group");
  private static final int REPLICAS = 3;

  /** Asks the store of the fleet in this directory; nothing if that is the embedded one. */
  public static Optional<CassandraHealth> of(Path root) {
    try {
      return CassandraSetup.current(root)
          .map(settings -> CassandraSetup.refusing(() -> ask(settings)));
    } catch (WardenException e) {
      return Optional.of(new CassandraHealth(false, false, OperatorWords.of(e)));
    }
  }

  private static CassandraHealth ask(CassandraSettings settings) {
    settings.requireDriver();
    try (Keyspace keyspace = new Keyspace(settings)) {
      return keyspace.inspect().isEmpty()
          ? new CassandraHealth(
              false, false, "%s holds no journal; restore a backup".formatted(settings))
          : judge(settings.toString(), keyspace.replicas(), keyspace.commitLogSync());
    }
  }

  /** Judges the replicas and each node's {@code commitlog_sync}. */
  static CassandraHealth judge(String address, int replicas, Map<String, String> commitLogSync) {
    List<String> risks = new ArrayList<>();
    commitLogSync.forEach(
        (node, mode) -> {
          if (!FORCING.contains(mode)) {
            risks.add("commitlog_sync is %s on %s".formatted(mode, node));
          }
        });
    if (!risks.isEmpty()) {
      risks.add(
          "unless it is batch or group, a power loss of the replicas can cost the events acknowledged"
              + " within commitlog_sync_period (10 s by default)");
    }
    if (replicas < REPLICAS) {
      risks.add(
          "with fewer than %d replicas, the fleet stops when one Cassandra node does"
              .formatted(REPLICAS));
    }
    String state = "%s, replication factor %d".formatted(address, replicas);
    return new CassandraHealth(
        true,
        risks.isEmpty(),
        state
            + "; "
            + (risks.isEmpty() ? "every write is forced to disk" : String.join("; ", risks)));
  }
}
