package io.mycelium.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.ActorSystem;

/**
 * The settings of a node's journal client.
 *
 * @param connectionFile written by the server, see {@code JournalEndpoint}
 * @param timeout for one read or write, waiting included
 * @param readers threads that read, each with a connection
 * @param maxWaiting reads that may wait, and writes that may wait
 * @param maxBatch writes that share one transaction
 */
public record JournalSettings(
    Path connectionFile, Duration timeout, int readers, int maxWaiting, int maxBatch) {

  /** Checks the limits. */
  public JournalSettings {
    if (connectionFile.toString().isEmpty()) {
      throw new IllegalArgumentException("mycelium.journal.connection-file is not set");
    }
    atLeastOne("timeout", timeout.toMillis());
    atLeastOne("readers", readers);
    atLeastOne("max-waiting", maxWaiting);
    atLeastOne("max-batch", maxBatch);
  }

  /** Reads {@code mycelium.journal}. */
  public static JournalSettings from(Config config) {
    return new JournalSettings(
        Path.of(config.getString("connection-file")),
        config.getDuration("timeout"),
        config.getInt("readers"),
        config.getInt("max-waiting"),
        config.getInt("max-batch"));
  }

  /** The limits of {@code reference.conf}. */
  public static JournalSettings defaults(Path connectionFile) {
    return from(
        ConfigFactory.parseResources(JournalSettings.class, "/reference.conf")
            .getConfig("mycelium.journal")
            .withValue("connection-file", ConfigValueFactory.fromAnyRef(connectionFile.toString()))
            .resolve());
  }

  public static JournalSettings of(ActorSystem system) {
    return from(system.settings().config().getConfig("mycelium.journal"));
  }

  private static void atLeastOne(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(
          "mycelium.journal.%s is %d, the least is 1".formatted(key, value));
    }
  }
}
