package io.mycelium.persistence.cassandra;

import com.typesafe.config.Config;
import io.mycelium.persistence.ConnectionFile;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.StoreKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * The settings for connecting to a journal in Cassandra. A fleet keeps these in its connection
 * file.
 *
 * @param datacenter empty for that of the contact points
 * @param replication the replicas of a new keyspace and the least of an existing one; 0 for no
 *     demand
 * @param user empty for no login
 * @param authorities the PEM file of the authorities that TLS trusts; empty for those of the JVM
 */
public record CassandraSettings(
    CassandraAddress address,
    String datacenter,
    int replication,
    String user,
    String password,
    boolean tls,
    String authorities)
    implements JournalLocation {
  /** The environment variable with the password. */
  public static final String PASSWORD_VARIABLE = "MYCELIUM_CASSANDRA_PASSWORD";

  /** The path of these settings in the configuration. */
  public static final String PATH = "mycelium.journal.cassandra";

  /** Checks the limits. */
  public CassandraSettings {
    if (replication < 0) {
      throw new IllegalArgumentException(
          "%s.replication is %d, the least is 0".formatted(PATH, replication));
    }
    if (!tls && !authorities.isEmpty()) {
      throw new IllegalArgumentException(
          "%s.tls.authorities is set, but tls.enabled is not; set both or neither".formatted(PATH));
    }
  }

  /**
   * Reads the section {@link #PATH}.
   *
   * @param base the directory against which relative paths are resolved
   * @param password used if no password file is set
   */
  public static CassandraSettings from(
      CassandraAddress address, Config config, Path base, String password) {
    String file = config.getString("password-file");
    String authorities = config.getString("tls.authorities");
    return new CassandraSettings(
        address,
        config.getString("datacenter"),
        config.getInt("replication"),
        address.user().isEmpty() ? config.getString("user") : address.user(),
        file.isEmpty() ? firstLine(password) : password(base.resolve(file)),
        config.getBoolean("tls.enabled"),
        authorities.isEmpty() ? "" : base.resolve(authorities).toAbsolutePath().toString());
  }

  /** A variable often holds the content of a file, as when Kubernetes fills it from a Secret. */
  private static String firstLine(String text) {
    return text.replaceFirst("^\uFEFF", "").lines().findFirst().orElse("");
  }

  private static String password(Path file) {
    try {
      return firstLine(Files.readString(file));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "%s.password-file can't be read: %s".formatted(PATH, e), e);
    }
  }

  /** The settings in a connection file; nothing if it is missing or names another store. */
  public static Optional<CassandraSettings> read(Path connectionFile) {
    Properties stored = ConnectionFile.read(connectionFile);
    return Optional.ofNullable(stored.getProperty("cassandra"))
        .map(
            address ->
                new CassandraSettings(
                    CassandraAddress.parse(address),
                    stored.getProperty("datacenter", ""),
                    0,
                    stored.getProperty("user", ""),
                    stored.getProperty("password", ""),
                    Boolean.parseBoolean(stored.getProperty("tls")),
                    stored.getProperty("authorities", "")));
  }

  @Override
  public CassandraSettings withPassword(String other) {
    return new CassandraSettings(address, datacenter, replication, user, other, tls, authorities);
  }

  @Override
  public void write(Path connectionFile) {
    Properties stored = new Properties();
    stored.setProperty("cassandra", address.toString());
    stored.setProperty("datacenter", datacenter);
    stored.setProperty("user", user);
    stored.setProperty("password", password);
    stored.setProperty("tls", Boolean.toString(tls));
    stored.setProperty("authorities", authorities);
    ConnectionFile.write(connectionFile, kind(), stored);
  }

  @Override
  public StoreKind kind() {
    return StoreKind.CASSANDRA;
  }

  @Override
  public List<String> contactPoints() {
    return address.contactPoints();
  }

  @Override
  public JournalLogin login(Path connectionFile) {
    return new CassandraLogin(connectionFile);
  }

  @Override
  public JournalSpace space() {
    return new Keyspace(this);
  }

  @Override
  public RemoteStore open(JournalSettings limits, Supplier<String> current) {
    return new CassandraStore(this, limits, current);
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
