package io.mycelium.benchmarks.component;

import io.mycelium.api.Component;
import java.io.IOException;
import java.nio.file.Path;

/** A third-party plug-in system; found on the class path as a service. */
public interface PluginBaseline {
  /** The baseline's name in the rows. */
  String name();

  /** Prepares the baseline, with a folder of its own to write to. */
  Plugins open(Path folder, Plugin plugin) throws IOException;

  /**
   * The plug-in to load, which is the same for all baselines.
   *
   * @param jar its only jar
   * @param mainClass the class in it, a {@link Component}
   * @param use starts it, runs one task and stops it
   */
  record Plugin(Path jar, String mainClass, Use use) {}

  /** The work on a component between its load and its unload. */
  @FunctionalInterface
  interface Use {
    /** Does the work. */
    void of(Component component) throws Exception;
  }

  /** A prepared system that loads the plug-in. */
  interface Plugins extends AutoCloseable {
    /**
     * Loads the plug-in, uses it once and unloads it; returns when the system reports the unload.
     */
    void cycle() throws Exception;

    @Override
    void close();
  }
}
