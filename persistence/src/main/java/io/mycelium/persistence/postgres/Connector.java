package io.mycelium.persistence.postgres;

import java.io.IOException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.net.ssl.SSLException;
import org.postgresql.Driver;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Finds the primary among the servers of an address, and explains why none can be used. */
final class Connector {
  /** The SQL state of a failure to connect in which a server has refused the login. */
  static final String REFUSED = "28000";

  private static final String UNREACHABLE = "08001";
  private static final String POOLER_REFUSED = "08P01";
  private static final String BAD_SETTING = "22023";
  private static final String TOO_MANY = "53300";

  /** The states with which PostgreSQL, PgBouncer and Supavisor refuse one client too many. */
  private static final List<String> MAYBE_FULL = List.of(TOO_MANY, POOLER_REFUSED, "XX000");

  private static final String TLS_REMEDY =
      "name the CA of a certificate for this host name with sslrootcert=FILE in the address; to leave the server's identity unchecked, give sslmode=require without sslrootcert, or sslmode=disable if it has no TLS";

  private static final int CONNECT_SECONDS = 3;

  /** More than the time for which a write waits for its turn. */
  private static final int SILENCE_SECONDS = 12;

  private final PostgresAddress address;
  private volatile int last;

  Connector(PostgresAddress address) {
    this.address = address;
  }

  /** Tries each server, that of the last connection first. */
  Connection connect(String password) throws SQLException {
    List<String> servers = address.contactPoints();
    List<String> reasons = new ArrayList<>();
    boolean refused = false;
    boolean full = false;
    int first = last;
    for (int i = 0; i < servers.size(); i++) {
      int index = (first + i) % servers.size();
      try {
        Connection connection = connect(servers.get(index), password);
        last = index;
        return connection;
      } catch (SQLException e) {
        reasons.add(servers.get(index) + " " + explain(e));
        refused |= isRefusedLogin(e);
        full |= MAYBE_FULL.contains(String.valueOf(e.getSQLState()));
      }
    }
    String why = String.join("; ", reasons);
    String state = refused ? REFUSED : UNREACHABLE;
    throw full ? new SQLTransientConnectionException(why, state) : new SQLException(why, state);
  }

  private Connection connect(String server, String password) throws SQLException {
    String url =
        "jdbc:postgresql://%s/%s".formatted(server, PostgresAddress.encoded(address.database()));
    Connection connection = Objects.requireNonNull(new Driver().connect(url, options(password)));
    try (Statement statement = connection.createStatement();
        ResultSet standby = statement.executeQuery("SELECT pg_is_in_recovery()")) {
      if (standby.next() && standby.getBoolean(1)) {
        throw new SQLException(
            "is a standby; promote it, or name the primary in the address, which needs a name or IP address for each server");
      }
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  private Properties options(String password) {
    Properties options = new Properties();
    options.setProperty("user", address.user());
    options.setProperty("password", password);
    options.setProperty("ApplicationName", "mycelium");
    options.setProperty("connectTimeout", Integer.toString(CONNECT_SECONDS));
    options.setProperty("socketTimeout", Integer.toString(SILENCE_SECONDS));
    options.setProperty("tcpKeepAlive", "true");
    options.setProperty("gssEncMode", "disable");
    // A pooler may give each statement another connection, which lacks the prepared ones.
    options.setProperty("prepareThreshold", "0");
    // The details of an error can quote stored values.
    options.setProperty("logServerErrorDetail", "false");
    Map<String, String> given = address.parameters();
    boolean names = given.containsKey(PostgresAddress.AUTHORITIES);
    String mode =
        given.getOrDefault(
            PostgresAddress.SSL_MODE,
            names && address.authorities().isEmpty() ? "verify-full" : "prefer");
    // As in libpq, a file of authorities makes 'require' verify the certificate.
    options.setProperty("sslmode", names && mode.equals("require") ? "verify-ca" : mode);
    options.setProperty(
        "channelBinding", given.getOrDefault(PostgresAddress.CHANNEL_BINDING, "prefer"));
    if (address.authorities().isPresent()) {
      options.setProperty("sslrootcert", address.authorities().get());
    } else if (mode.equals("verify-full")) {
      options.setProperty("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
    return options;
  }

  /** PgBouncer refuses a login with the state of a protocol violation. */
  private static boolean isRefusedLogin(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    return state.startsWith("28") || state.equals(POOLER_REFUSED);
  }

  private String explain(SQLException failure) {
    String said = words(failure);
    if (failure.getSQLState() == null) {
      return said;
    }
    if (failure.getSQLState().equals("3D000")) {
      return "has no database '%s'; correct its name, or create it with 'createdb --owner %s %s'"
          .formatted(address.database(), address.user(), address.database());
    }
    if (failure.getSQLState().equals(BAD_SETTING)) {
      // The driver sends the JVM's zone with each login, and has no option for another.
      return "refused a setting (%s); if it lacks this machine's time zone, run Mycelium with TZ=UTC, since the journal needs no zone"
          .formatted(said);
    }
    if (failure.getSQLState().equals(TOO_MANY)) {
      return "is full (%s); allow %d connections for each node and some for commands, or add a lower connections=NUMBER to the address"
          .formatted(said, address.connections());
    }
    if (failure.getCause() instanceof SSLException
        || failure.getCause() instanceof GeneralSecurityException) {
      return "failed the check of TLS (%s); %s".formatted(said, TLS_REMEDY);
    }
    if (failure.getCause() instanceof IOException cause) {
      return "does not answer (%s); check the address, and that PostgreSQL listens there"
          .formatted(cause instanceof UnknownHostException ? "unknown host" : cause.getMessage());
    }
    // The driver gives this state to a server without TLS, and to a missing password.
    if ("verify-full".equals(address.parameters().get(PostgresAddress.SSL_MODE))
        && failure.getSQLState().equals("08004")) {
      return "can't be verified, or refused the login (%s); check the password in %s, and %s"
          .formatted(said, PostgresUrl.PASSWORD_VARIABLE, TLS_REMEDY);
    }
    if (failure.getSQLState().equals(POOLER_REFUSED)) {
      return "refused the connection (%s); check that PostgreSQL runs behind this pooler, and then the database's name, the user and the password"
          .formatted(said);
    }
    return isRefusedLogin(failure) || failure.getSQLState().equals("08004")
        ? "refused user '%s' (%s); check the user, sslmode, and the password in %s or in ~/.pgpass with mode 0600"
            .formatted(address.user(), said, PostgresUrl.PASSWORD_VARIABLE)
        : "can't be used: " + said;
  }

  /** The reason of a failure in one line, without the driver's additions. */
  static String words(SQLException failure) {
    ServerErrorMessage server =
        failure instanceof PSQLException own ? own.getServerErrorMessage() : null;
    return String.valueOf(server != null ? server.getMessage() : failure.getMessage())
        .strip()
        .replaceAll("\\s+", " ");
  }
}
