package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.distribution.file.FileLimits;

/** Reads {@code mycelium.files}. */
public final class FileSettings {
  private FileSettings() {}

  /** Refuses a wrong value by its key. */
  public static FileLimits from(Config config) {
    return new FileLimits(
        config.getBytes("mycelium.files.max-bytes"),
        config.getBytes("mycelium.files.keep-free"),
        config.getDuration("mycelium.files.retention"),
        config.getDuration("mycelium.files.heal-after"));
  }
}
