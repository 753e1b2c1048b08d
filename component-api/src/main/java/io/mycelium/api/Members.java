package io.mycelium.api;

import java.util.List;
import java.util.function.Consumer;

/** This node's current view of the fleet's nodes. It is a hint and may be out of date. */
public interface Members {
  /** The kind of a node; a promotion changes it. */
  enum Kind {
    /** A client of the HTTP API. */
    HYPHA,
    /** An ordinary node. */
    RHIZOMORPH,
    /** A node that was promoted to replace a lost backbone node. */
    DYNAMIC_SCLEROTIUM,
    /** A permanent backbone node; these host fleet-wide entities and witness the release log. */
    DEDICATED_SCLEROTIUM
  }

  /**
   * One node.
   *
   * @param node its id
   * @param kind its kind
   * @param zone its zone; empty if none is configured
   * @param reachable whether this node reaches it
   * @param reputation from 0 to 1, only for choosing which node to ask first
   */
  record Member(NodeId node, Kind kind, String zone, boolean reachable, double reputation) {}

  /** This node. */
  Member self();

  /** All nodes that are known, this one included, in order of their ids. */
  List<Member> all();

  /**
   * Calls the listener after each change, on a virtual thread of the slot and one call at a time.
   * Changes may be coalesced; the latest is always delivered.
   */
  Registration onChange(Consumer<List<Member>> listener);
}
