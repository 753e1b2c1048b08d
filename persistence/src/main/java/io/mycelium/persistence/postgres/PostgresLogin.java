package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalUnavailableException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;

/** The login in a connection file that names PostgreSQL. A role may change its own password. */
record PostgresLogin(Path connectionFile) implements JournalLogin {
  private PostgresSettings settings() {
    return PostgresSettings.read(connectionFile).orElseThrow();
  }

  @Override
  public String password() {
    return settings().password();
  }

  @Override
  public void keep(String password) {
    settings().withPassword(password).write(connectionFile);
  }

  @Override
  public boolean accepts(String password) {
    PostgresAddress address = settings().address();
    try (Connection _ = new Connector(address).connect(password)) {
      return true;
    } catch (SQLException e) {
      // The driver sends no empty password, and reports that with another state.
      if (password.isEmpty() || Connector.REFUSED.equals(e.getSQLState())) {
        return false;
      }
      throw PostgresDialect.unavailable(address, "check a password", e);
    }
  }

  /** A pooler has its own copy of the password, and tells its clients a process id of its own. */
  @Override
  public void requireChangeable() {
    PostgresSettings settings = settings();
    try (Connection connection = new Connector(settings.address()).connect(settings.password());
        Statement statement = connection.createStatement();
        ResultSet process = statement.executeQuery("SELECT pg_backend_pid()")) {
      if (process.next()
          && process.getInt(1) != connection.unwrap(PGConnection.class).getBackendPID()) {
        throw new JournalUnavailableException(
            "%s is a pooler, which would keep the old password; set a new one in PostgreSQL and in the pooler, and give it with --password-file"
                .formatted(settings));
      }
    } catch (SQLException e) {
      throw PostgresDialect.unavailable(settings.address(), "change the password", e);
    }
  }

  @Override
  public void change(String next) {
    PostgresSettings settings = settings();
    try (Connection connection = new Connector(settings.address()).connect(settings.password())) {
      // The driver sends only a hash, so the server's log can't show the password.
      connection
          .unwrap(PGConnection.class)
          .alterUserPassword(settings.user(), next.toCharArray(), null);
    } catch (SQLException e) {
      throw PostgresDialect.unavailable(settings.address(), "change the password", e);
    }
  }
}
