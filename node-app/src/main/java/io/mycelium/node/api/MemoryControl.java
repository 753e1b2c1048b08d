package io.mycelium.node.api;

import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;

/**
 * The memory of the components on the node that is asked. Calls block; they are made on virtual
 * threads.
 */
public interface MemoryControl {
  /** The memory of each slot by part, each with its method and its possible error. */
  Report slots();

  /** Measures the heap that each slot retains. The node pauses while its heap dump is written. */
  Outcome measure(Principal who);
}
