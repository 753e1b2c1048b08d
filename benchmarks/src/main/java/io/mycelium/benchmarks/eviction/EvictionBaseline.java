package io.mycelium.benchmarks.eviction;

/** A third-party cache with a limit of bytes; found on the class path as a service. */
public interface EvictionBaseline {
  /** The baseline's name in the rows. */
  String name();

  /** Creates an empty cache. */
  Cache open(long capacityBytes);

  /** One cache of the baseline. */
  @FunctionalInterface
  interface Cache {
    /** Uses an entry of this size; returns whether it was there. An absent one is added. */
    boolean use(String key, int bytes);
  }
}
