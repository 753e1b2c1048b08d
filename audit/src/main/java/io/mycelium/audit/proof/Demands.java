package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The revocations and witnessed checkpoints against which a log is verified.
 *
 * @param revoked when each node was revoked; the epoch if that is not known
 * @param witnessed the checkpoints that the log must extend
 */
public record Demands(Map<NodeId, Instant> revoked, List<Countersignature> witnessed) {
  /** No demands beyond the log itself. */
  public static final Demands NONE = new Demands(Map.of(), List.of());

  /** Copies the collections. */
  public Demands {
    revoked = Map.copyOf(revoked);
    witnessed = List.copyOf(witnessed);
  }
}
