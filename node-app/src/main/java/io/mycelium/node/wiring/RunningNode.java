package io.mycelium.node.wiring;

import io.mycelium.machine.warden.ControlLine;

/** A member or a worker that has started in this process. */
public interface RunningNode {
  /** Carries out an order of the warden. */
  void obey(ControlLine line);

  /** Takes a step of a planned restart. Blocks. */
  ControlLine.Prepared prepare(ControlLine.Step step);

  /** Leaves the fleet in order, and returns when everything has stopped. */
  void stop();
}
