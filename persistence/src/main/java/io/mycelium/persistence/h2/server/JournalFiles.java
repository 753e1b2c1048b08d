package io.mycelium.persistence.h2.server;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The file operations that a migration needs on a journal's directory. */
public final class JournalFiles {
  private JournalFiles() {}

  /** Whether the directory has a database. */
  public static boolean exist(Path directory) {
    return Files.exists(directory.resolve(JournalDatabase.DATA_FILE));
  }

  /** The last index given out, even to an event that is archived. This process must serve it. */
  public static long lastIndex(Path directory) {
    try (Connection connection = connect(directory);
        Statement statement = connection.createStatement();
        ResultSet next =
            statement.executeQuery(
                "SELECT IDENTITY_BASE FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_SCHEMA = 'JOURNAL'"
                    + " AND TABLE_NAME = 'EVENTS' AND COLUMN_NAME = 'ORDERING'")) {
      return next.next() ? next.getLong(1) - 1 : 0;
    } catch (SQLException e) {
      throw new IllegalStateException(
          "journal in %s can't be read: %s".formatted(directory, e.getMessage()), e);
    }
  }

  /** Renames the database, which nobody serves, so that it is never served again; returns it. */
  public static Path retire(Path directory) {
    Path retired = retired(directory);
    try {
      AtomicFile.rename(directory.resolve(JournalDatabase.DATA_FILE), retired);
      return retired;
    } catch (IOException e) {
      throw new IllegalStateException("%s can't be written: %s".formatted(retired, e), e);
    }
  }

  /** The file to which {@link #retire} renames the database. */
  public static Path retired(Path directory) {
    return directory.resolve(JournalDatabase.DATA_FILE + ".migrated");
  }

  /** Moves a database that nobody serves into a directory, in place of any that is there. */
  public static void move(Path from, Path to) throws IOException {
    Files.deleteIfExists(to.resolve(Secrets.NEXT_FILE));
    for (String part : List.of(Secrets.ADMINISTRATOR_FILE, JournalDatabase.DATA_FILE)) {
      // The directory may be a link to another disk.
      Files.move(from.resolve(part), to.resolve(part), StandardCopyOption.REPLACE_EXISTING);
      DurableFile.force(to.resolve(part));
    }
    DurableFile.force(to);
  }

  static Connection connect(Path directory) throws SQLException {
    Path home = directory.toAbsolutePath().normalize();
    return JournalDatabase.open(home, Secrets.in(home));
  }
}
