package io.mycelium.runtime;

/** The result of an unload: proven or leaked. */
public sealed interface UnloadOutcome {
  /**
   * The class loader is collected: nothing of the slot is left in the JVM.
   *
   * @param milliseconds the time from the request to the proof
   * @param bytes the classes and off-heap memory that the slot held
   * @param collections the garbage collections forced meanwhile, for this and other slots
   */
  record Unloaded(long milliseconds, long bytes, long collections) implements UnloadOutcome {}

  /**
   * The class loader was still in use when the deadline had passed. {@link
   * LoadedComponent#collected} still tells when it goes.
   *
   * @param path the likely holder of the loader, as text
   */
  record Leaked(String path) implements UnloadOutcome {}
}
