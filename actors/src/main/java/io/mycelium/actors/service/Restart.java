package io.mycelium.actors.service;

/**
 * The last restart of a service.
 *
 * @param request the trace of its command, by which a repetition is known
 * @param upTo the restart replaces the replicas with this number or a lower one
 * @param faults how many of the new replicas have failed
 * @param reason of the last such failure
 * @param abandoned whether the remaining old replicas stay
 */
public record Restart(String request, long upTo, int faults, String reason, boolean abandoned) {
  static final Restart NONE = new Restart("", 0, 0, "", false);

  /** Whether the replica was started before the restart. */
  boolean follows(Replica replica) {
    return replica.number() <= upTo;
  }

  Restart failed(Replica replica, ServiceEvent.Failed event) {
    return abandoned || event.waited() || follows(replica)
        ? this
        : new Restart(request, upTo, faults + 1, event.reason(), false);
  }

  Restart abandon() {
    return new Restart(request, upTo, faults, reason, true);
  }
}
