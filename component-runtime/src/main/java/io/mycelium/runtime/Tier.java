package io.mycelium.runtime;

/** An isolation tier: one way to load components and separate them from the node. */
public interface Tier {
  /**
   * Loads and starts a component. Blocks until it runs, for at most the start limit plus the tier's
   * own overhead.
   *
   * @throws LoadException when the load is refused or fails
   */
  LoadedSlot load(LoadRequest request) throws InterruptedException;

  /** The minimum memory of any component in this tier. */
  default long leastBytes() {
    return 0;
  }
}
