package io.mycelium.distribution.release;

import io.mycelium.api.NodeId;
import java.util.List;

/**
 * The nodes that the root has named as the witnesses of the log.
 *
 * @param index the log index of the appointment
 * @param nodes in the order of their ids
 */
public record Appointment(long index, List<NodeId> nodes) {
  /** The root has named none. */
  public static final Appointment NONE = new Appointment(0, List.of());

  /** Copies the list. */
  public Appointment {
    nodes = List.copyOf(nodes);
  }
}
