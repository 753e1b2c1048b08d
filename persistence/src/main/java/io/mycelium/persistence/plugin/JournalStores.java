package io.mycelium.persistence.plugin;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.cassandra.CassandraReader;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.CassandraStore;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.H2Store;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the store that a connection file names. A store connects on first use. */
public final class JournalStores {
  private JournalStores() {}

  /** Opens the store with these limits. */
  public static JournalStore open(JournalSettings settings) {
    Optional<CassandraSettings> cassandra = cassandra(settings.connectionFile());
    return cassandra.isPresent()
        ? new CassandraStore(
            cassandra.get(),
            settings,
            () ->
                CassandraSettings.read(settings.connectionFile())
                    .orElse(cassandra.get())
                    .password())
        : new H2Store(settings);
  }

  /** Opens the store with the default limits. */
  public static JournalStore open(Path connectionFile) {
    return open(JournalSettings.defaults(connectionFile));
  }

  /** Opens the store for reading; closing the reader closes the connection. */
  public static JournalReader reader(Path connectionFile) {
    Optional<CassandraSettings> cassandra = cassandra(connectionFile);
    return cassandra.isPresent()
        ? CassandraReader.open(cassandra.get(), JournalSettings.defaults(connectionFile).timeout())
        : H2Reader.open(connectionFile);
  }

  private static Optional<CassandraSettings> cassandra(Path connectionFile) {
    Optional<CassandraSettings> settings = CassandraSettings.read(connectionFile);
    settings.ifPresent(CassandraSettings::requireDriver);
    return settings;
  }
}
