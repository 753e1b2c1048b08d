package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.fleet.operator.Durations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * When events are sealed, and where their files are kept.
 *
 * @param retention how long an event stays in the journal at least; zero for ever
 * @param folder the folder of the sealed files; empty to keep them as stored files
 */
public record RetentionSettings(Duration retention, Optional<Path> folder) {
  /** The key of the folder, below {@code mycelium}. */
  public static final String FOLDER = "journal.sealed-folder";

  private static final String RETENTION = "mycelium.journal.retention";
  private static final Duration MIN = Duration.ofSeconds(10);

  /** Refuses a short retention, and a relative folder. */
  public RetentionSettings {
    if (!retention.isZero() && retention.compareTo(MIN) < 0) {
      throw new IllegalArgumentException(
          "%s is %s, the least is 10s; give a time such as 90d, or 0s to seal nothing"
              .formatted(RETENTION, Durations.text(retention)));
    }
    if (folder.filter(path -> !path.isAbsolute()).isPresent()) {
      throw new IllegalArgumentException(
          "mycelium.%s is '%s'; give an absolute path, such as /mnt/audit"
              .formatted(FOLDER, folder.get()));
    }
  }

  /** Whether the named folder has a sealed file, which then need not be a stored file. */
  public boolean folderHas(String file) {
    return folder.filter(path -> Files.exists(path.resolve(file))).isPresent();
  }

  /** Reads {@code mycelium.journal}. */
  public static RetentionSettings from(Config config) {
    return new RetentionSettings(
        config.getDuration(RETENTION),
        Optional.of(config.getString("mycelium." + FOLDER))
            .filter(text -> !text.isEmpty())
            .map(Path::of));
  }
}
