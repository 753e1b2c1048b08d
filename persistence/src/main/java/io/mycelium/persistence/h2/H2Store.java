package io.mycelium.persistence.h2;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.sql.JournalSessions;
import io.mycelium.persistence.sql.SqlStore;

/** The client of an H2 journal server. */
public final class H2Store extends SqlStore {
  /** A client of the server that wrote the connection file of the settings. */
  public H2Store(JournalSettings settings) {
    super(
        settings,
        H2Dialect.sessions(settings.connectionFile()),
        new JournalSessions(
            new H2Dialect(settings.connectionFile(), JournalEndpoint::readAdministrator),
            System::nanoTime));
  }
}
