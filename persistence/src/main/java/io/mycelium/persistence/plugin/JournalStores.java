package io.mycelium.persistence.plugin;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.H2Store;
import java.nio.file.Path;

/** Opens the store that a connection file names. */
public final class JournalStores {
  private JournalStores() {}

  /** Opens the store with these limits. */
  public static JournalStore open(JournalSettings settings) {
    return new H2Store(settings);
  }

  /** Opens the store with the default limits. */
  public static JournalStore open(Path connectionFile) {
    return open(JournalSettings.defaults(connectionFile));
  }

  /** Opens the store for reading; closing the reader closes the connection. */
  public static JournalReader reader(Path connectionFile) {
    return H2Reader.open(connectionFile);
  }
}
