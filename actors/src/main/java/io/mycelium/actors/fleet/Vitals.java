package io.mycelium.actors.fleet;

/**
 * A node's report on its fitness for the role of sclerotium.
 *
 * @param machine the host of its address
 * @param shortage why its resources are not enough for the role; empty if they are
 * @param pressure the resource that it lacks, which may also be processor time; empty for none
 * @param steadyMs how long it has been under pressure, or free of it
 * @param noRoom why it could not also load the components of the role; empty if it could
 */
public record Vitals(
    String zone,
    String machine,
    long uptimeMs,
    boolean drained,
    String shortage,
    String pressure,
    long steadyMs,
    String noRoom) {

  /** The vitals of a node that has room for the role. */
  public Vitals(
      String zone,
      String machine,
      long uptimeMs,
      boolean drained,
      String shortage,
      String pressure,
      long steadyMs) {
    this(zone, machine, uptimeMs, drained, shortage, pressure, steadyMs, "");
  }

  boolean isPressed() {
    return !pressure.isEmpty();
  }

  /** Whether another node would suffer as this one does: both lack the same busy processors. */
  boolean sharesPressureWith(Vitals other) {
    // The nodes of a one-machine fleet each have a loopback address of their own.
    return shortage.isEmpty()
        && (machine.equals(other.machine)
            || (machine.startsWith("127.") && other.machine.startsWith("127.")));
  }
}
