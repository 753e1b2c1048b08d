package io.mycelium.benchmarks.component;

import java.io.IOException;
import java.nio.file.Path;

/** A third-party way to hold loaded code; found on the class path as a service. */
public interface HandleBaseline {
  /** The baseline's name in the rows. */
  String name();

  /** Prepares the baseline, with a folder of its own to write to. */
  Handles open(Path folder) throws IOException;

  /** Loaded code on which handles can be taken. */
  interface Handles extends AutoCloseable {
    /** Takes a handle and gives it back, so many times on the calling thread. */
    void takeAndGiveBack(int times);

    /** The same, where each handle is first looked up by its name. */
    default void lookUpAndGiveBack(int times) {
      takeAndGiveBack(times);
    }

    @Override
    void close();
  }
}
