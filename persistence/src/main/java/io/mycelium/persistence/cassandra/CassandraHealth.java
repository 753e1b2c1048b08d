package io.mycelium.persistence.cassandra;

import io.mycelium.persistence.JournalSpace.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Judges whether Cassandra's settings can lose acknowledged events. */
final class CassandraHealth {
  private static final Set<String> FORCING = Set.of("batch", "group");
  private static final int REPLICAS = 3;

  private CassandraHealth() {}

  /** Judges the replicas and each node's {@code commitlog_sync}. */
  static Health judge(String address, int replicas, Map<String, String> commitLogSync) {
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
    return new Health(
        true,
        risks.isEmpty(),
        state
            + "; "
            + (risks.isEmpty() ? "every write is forced to disk" : String.join("; ", risks)));
  }
}
