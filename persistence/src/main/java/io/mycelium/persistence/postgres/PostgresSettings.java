package io.mycelium.persistence.postgres;

import io.mycelium.persistence.ConnectionFile;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.StoreKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/** A journal in PostgreSQL, and the password of its user. */
public record PostgresSettings(PostgresAddress address, String password)
    implements JournalLocation {
  /** The settings in a connection file; nothing if it is missing or names another store. */
  public static Optional<PostgresSettings> read(Path connectionFile) {
    Properties stored = ConnectionFile.read(connectionFile);
    return Optional.ofNullable(stored.getProperty(StoreKind.POSTGRESQL.scheme()))
        .map(
            url ->
                PostgresUrl.parse(url, Map.of()).withPassword(stored.getProperty("password", "")));
  }

  @Override
  public void write(Path connectionFile) {
    Properties stored = new Properties();
    stored.setProperty(kind().scheme(), address.toString());
    stored.setProperty("password", password);
    ConnectionFile.write(connectionFile, kind(), stored);
  }

  @Override
  public StoreKind kind() {
    return StoreKind.POSTGRESQL;
  }

  @Override
  public List<String> contactPoints() {
    return address.contactPoints();
  }

  @Override
  public String user() {
    return address.user();
  }

  @Override
  public PostgresSettings withPassword(String other) {
    return new PostgresSettings(address, other);
  }

  @Override
  public JournalLogin login(Path connectionFile) {
    return new PostgresLogin(connectionFile);
  }

  @Override
  public JournalSpace space() {
    return new PostgresSchema(this);
  }

  @Override
  public RemoteStore open(JournalSettings limits, Supplier<String> current) {
    return PostgresStore.open(address, limits, current);
  }

  /** A reader with connections of its own. Needs the driver. */
  public JournalReader reader() {
    return PostgresStore.reader(this);
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
