package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.h2.H2Driver;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.Statement;

/** The database file of the journal. */
final class JournalDatabase {
  /** The file of the database in the directory of the journal. */
  static final String DATA_FILE = "journal.mv.db";

  // Compaction replaces H2's own, which stalls writers whenever the file is not 90 % full.
  // H2's trace file would only repeat the errors that callers get.
  // A commit rewrites every page that it touches, so pages are small. H2 reads those of any size.
  private static final String SETTINGS =
      ";DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE;AUTO_COMPACT_FILL_RATE=0;TRACE_LEVEL_FILE=0"
          + ";PAGE_SIZE=2048";

  private JournalDatabase() {}

  static String file(Path directory) {
    String path = directory.resolve("journal").toString();
    if (path.indexOf(';') >= 0) {
      throw new IllegalArgumentException(
          "directory %s has a ';' in its name, which H2 cannot open".formatted(directory));
    }
    return path;
  }

  static String url(Path directory) {
    return "jdbc:h2:file:" + file(directory);
  }

  static Connection open(Path directory, Secrets secrets) throws SQLException {
    try {
      return open(directory, secrets.administrator());
    } catch (SQLInvalidAuthorizationSpecException refused) {
      // The last server ended in the middle of a change of the password.
      Connection opened = open(directory, secrets.next().orElseThrow(() -> refused));
      // A process that was killed may have written the change without forcing it.
      try (Statement statement = opened.createStatement()) {
        statement.execute("CHECKPOINT SYNC");
      }
      secrets.promoteNext();
      return opened;
    }
  }

  private static Connection open(Path directory, String password) throws SQLException {
    return H2Driver.connect(url(directory) + SETTINGS, Secrets.ADMINISTRATOR_USER, password);
  }

  static void shutdown(Connection administrator) {
    try (Statement statement = administrator.createStatement()) {
      statement.execute("SHUTDOWN");
    } catch (SQLException e) {
      throw new IllegalStateException("journal could not be closed: " + e.getMessage(), e);
    }
  }
}
