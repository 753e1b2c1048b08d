package io.mycelium.persistence.plugin;

import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.cassandra.CassandraReader;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.H2Store;
import io.mycelium.persistence.postgres.PostgresSettings;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the store that a connection file names. A store connects on first use. */
public final class JournalStores {
  private JournalStores() {}

  /** The store that a connection file names; nothing for the embedded one. */
  public static Optional<JournalLocation> location(Path connectionFile) {
    return Optional.<JournalLocation>empty()
        .or(() -> CassandraSettings.read(connectionFile))
        .or(() -> PostgresSettings.read(connectionFile));
  }

  /** Opens the store with these limits. */
  public static JournalStore open(JournalSettings settings) {
    Path file = settings.connectionFile();
    JournalLocation first = location(file).orElse(null);
    if (first == null) {
      return new H2Store(settings);
    }
    first.requireDriver();
    return first.open(settings, () -> location(file).orElse(first).password());
  }

  /** Opens the store with the default limits. */
  public static JournalStore open(Path connectionFile) {
    return open(JournalSettings.defaults(connectionFile));
  }

  /** Opens the store for reading; closing the reader closes the connection. */
  public static JournalReader reader(Path connectionFile) {
    Optional<JournalLocation> location = location(connectionFile);
    location.ifPresent(JournalLocation::requireDriver);
    return switch (location.orElse(null)) {
      case CassandraSettings cassandra ->
          CassandraReader.open(cassandra, JournalSettings.defaults(connectionFile).timeout());
      case PostgresSettings postgres -> postgres.reader();
      case null, default -> H2Reader.open(connectionFile);
    };
  }
}
