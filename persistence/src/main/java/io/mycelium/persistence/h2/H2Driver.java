package io.mycelium.persistence.h2;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.h2.engine.SysProperties;

/** The only access to H2, for clients and the server, so that H2 is configured before it loads. */
public final class H2Driver {
  private static final String LOOPBACK = "127.0.0.1";

  static {
    // Read once by H2, when its first class is loaded; without it H2 listens on every interface.
    System.setProperty("h2.bindAddress", LOOPBACK);
  }

  private H2Driver() {}

  /** Opens a connection. */
  public static Connection connect(String url, String user, String password) throws SQLException {
    return DriverManager.getConnection(url, user, password);
  }

  /** Fails if a server in this JVM would listen on more than the loopback address. */
  public static void requireLoopback() {
    if (!LOOPBACK.equals(SysProperties.BIND_ADDRESS)) {
      throw new IllegalStateException(
          "H2 was loaded before its bind address was set; start the JVM with -Dh2.bindAddress="
              + LOOPBACK);
    }
  }
}
