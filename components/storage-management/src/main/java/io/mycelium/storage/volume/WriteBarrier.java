package io.mycelium.storage.volume;

import io.mycelium.api.Registration;
import java.nio.file.Path;

/** Keeps a volume's file unchanged while it is copied. */
@FunctionalInterface
public interface WriteBarrier {
  /**
   * Holds back the writes to a file of this node until the result is closed.
   *
   * @throws VolumeException if it can't
   */
  Registration hold(Volume volume, Path file) throws InterruptedException;
}
