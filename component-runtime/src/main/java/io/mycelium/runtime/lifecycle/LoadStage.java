package io.mycelium.runtime.lifecycle;

/** The stage at which a load failed. */
public enum LoadStage {
  /** Before the bundle was on disk. */
  FETCH,
  /** With the bundle on disk: in linking or in the component's own start. */
  LOAD,
  /** With the bundle on disk: all memory for components is in use. */
  MEMORY,
  /**
   * Before or after the bundle was on disk: this node is not allowed to have it, or has no key to
   * decrypt it. Until an operator changes that, other nodes are the better choice.
   */
  UNENTITLED
}
