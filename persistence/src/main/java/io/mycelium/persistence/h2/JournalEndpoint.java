package io.mycelium.persistence.h2;

import io.mycelium.distribution.DurableFile;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The port of this machine's journal, and a node's login. The server writes it to the connection
 * file; clients read it again at every connect, so a successor may have another port.
 *
 * @param port on the loopback interface
 * @param user the name of the node user
 * @param password of this run of the server
 */
public record JournalEndpoint(int port, String user, String password) {
  /** The user who owns the database. */
  public static final String ADMINISTRATOR_USER = "WARDEN";

  /** The file with that user's password, beside the connection file. */
  public static final String ADMINISTRATOR_FILE = "administrator.secret";

  /** The SQL state of a server's refusal during an outage that ends by itself. */
  public static final String OUTAGE_STATE = "MY001";

  private static final int MAX_PORT = 65_535;

  // More than the 10 s for which an append waits for its turn at the server.
  private static final int SILENCE_LIMIT_MS = 12_000;

  /** Refuses an invalid port. */
  public JournalEndpoint {
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "port %d of the journal is not 1 to %d".formatted(port, MAX_PORT));
    }
  }

  /** The JDBC address. Another program may own the port by now, so the address sets a timeout. */
  public String url() {
    return "jdbc:h2:tcp://127.0.0.1:%d/journal;NETWORK_TIMEOUT=%d"
        .formatted(port, SILENCE_LIMIT_MS);
  }

  /** Reads the connection file. */
  public static JournalEndpoint read(Path file) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(Files.readString(file)));
    } catch (IOException e) {
      throw JournalUnavailableException.withoutWarden(
          "connection file of the journal is not readable: " + file, e);
    }
    return new JournalEndpoint(
        Integer.parseInt(required(properties, "port", file)),
        required(properties, "user", file),
        required(properties, "password", file));
  }

  /** The same endpoint with the administrator's login. */
  static JournalEndpoint readAdministrator(Path file) {
    Path secret = file.resolveSibling(ADMINISTRATOR_FILE);
    try {
      return new JournalEndpoint(read(file).port(), ADMINISTRATOR_USER, Files.readString(secret));
    } catch (IOException e) {
      throw new JournalUnavailableException("%s is not readable".formatted(secret), e);
    }
  }

  private static String required(Properties properties, String key, Path file) {
    String value = properties.getProperty(key);
    if (value == null) {
      throw new JournalUnavailableException("connection file %s has no '%s'".formatted(file, key));
    }
    return value;
  }

  /** Writes the connection file in one step, readable by its owner only. */
  public void write(Path file) {
    writePrivate(file, "port=%d%nuser=%s%npassword=%s%n".formatted(port, user, password));
  }

  /** Replaces a file in one step, on disk when it returns, readable by its owner only. */
  public static void writePrivate(Path file, String content) {
    try {
      DurableFile.replace(file, content.getBytes(StandardCharsets.UTF_8), DurableFile.OWNER_ONLY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return "journal on port " + port + " as " + user;
  }
}
