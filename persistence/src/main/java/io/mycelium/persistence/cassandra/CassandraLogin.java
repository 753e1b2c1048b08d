package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalUnavailableException;
import java.nio.file.Path;
import java.time.Duration;

/** The login in a connection file that names Cassandra. A role may change its own password. */
public record CassandraLogin(Path connectionFile) implements JournalLogin {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private CassandraSettings settings() {
    return CassandraSettings.read(connectionFile).orElseThrow();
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
    try (Cql cql = new Cql(settings().withPassword(password), TIMEOUT)) {
      var _ = cql.session();
      return true;
    } catch (JournalUnavailableException e) {
      if (Sessions.isRefusedLogin(e)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void change(String next) {
    CassandraSettings settings = settings();
    String statement =
        "ALTER ROLE %s WITH PASSWORD = %s".formatted(quoted(settings.user()), quoted(next));
    try (Cql cql = new Cql(settings, TIMEOUT)) {
      cql.session().execute(SimpleStatement.newInstance(statement).setIdempotent(false));
    } catch (DriverException e) {
      // Without the cause, which may quote the statement.
      throw new JournalUnavailableException(
          "%s did not change the password of user '%s': %s"
              .formatted(
                  settings, settings.user(), String.valueOf(e.getMessage()).replace(next, "...")));
    }
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}
