package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.h2.H2Driver;
import io.mycelium.persistence.h2.JournalEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;
import org.h2.tools.Server;

/**
 * The journal of one machine: an H2 database served on the loopback interface. It runs in a process
 * of its own, so that nodes may die beside it. One directory has one server; the second is refused.
 */
public final class JournalServer implements AutoCloseable {
  /** The name of the connection file in the directory of the journal. */
  public static final String CONNECTION_FILE = "journal.connection";

  private final Path directory;
  private final DirectoryLock lock;
  private final JournalKeeper keeper;
  private final Server server;
  private volatile JournalEndpoint endpoint;

  /**
   * How many writers asked to be forced to disk, and how many forces that took.
   *
   * @param asked by writers
   * @param performed on the disk
   */
  public record Forces(long asked, long performed) {}

  private JournalServer(
      Path directory, DirectoryLock lock, JournalKeeper keeper, Server server, String password) {
    this.directory = directory;
    this.lock = lock;
    this.keeper = keeper;
    this.server = server;
    this.endpoint = new JournalEndpoint(server.getPort(), JournalSchema.NODE_USER, password);
  }

  /**
   * Opens or creates the journal in the directory and serves it.
   *
   * @param port 0 for any that is free; nodes learn it from the connection file
   */
  public static JournalServer start(Path directory, int port) {
    Path home = directory.toAbsolutePath().normalize();
    createPrivate(home);
    DirectoryLock lock = DirectoryLock.take(home);
    try {
      return serve(home, lock, port);
    } catch (SQLException | RuntimeException e) {
      lock.close();
      String reason = DiskSpace.shortage(home, e).orElse(e.getMessage());
      throw new IllegalStateException(
          "journal in %s cannot be served on port %d: %s".formatted(home, port, reason), e);
    }
  }

  private static JournalServer serve(Path home, DirectoryLock lock, int port) throws SQLException {
    Secrets secrets = Secrets.in(home);
    H2Driver.requireLoopback();
    JournalKeeper keeper = JournalKeeper.start(home, secrets);
    try {
      Server tcp = new Server(new JournalListener(keeper::outage), arguments(home, port)).start();
      try {
        JournalServer server = new JournalServer(home, lock, keeper, tcp, secrets.node());
        server.endpoint.write(server.connectionFile());
        return server;
      } catch (RuntimeException e) {
        tcp.stop();
        throw e;
      }
    } catch (SQLException | RuntimeException e) {
      keeper.close();
      throw e;
    }
  }

  private static String[] arguments(Path home, int port) {
    // With a key, the server opens this database and no other.
    return new String[] {
      "-tcpPort",
      Integer.toString(port),
      "-tcpDaemon",
      "-key",
      "journal",
      JournalDatabase.file(home)
    };
  }

  private static void createPrivate(Path directory) {
    try {
      if (Files.notExists(directory)) {
        Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The port that the server listens on, and the node user's login. */
  public JournalEndpoint endpoint() {
    return endpoint;
  }

  /** The file from which nodes read the server's endpoint. */
  public Path connectionFile() {
    return directory.resolve(CONNECTION_FILE);
  }

  JournalKeeper keeper() {
    return keeper;
  }

  /** Replaces the passwords while nodes go on writing; {@code done} is told each step. */
  public void replacePasswords(Consumer<String> done) {
    try {
      keeper.replacePasswords(
          password -> {
            var next = new JournalEndpoint(endpoint.port(), endpoint.user(), password);
            next.write(connectionFile());
            endpoint = next;
          },
          done);
    } catch (SQLException | UncheckedIOException e) {
      throw new IllegalStateException(
          "the passwords of the journal in %s are not replaced yet: %s; repeat the command"
              .formatted(directory, e.getMessage()),
          e);
    }
  }

  /** Frees the memory of the page cache, which fills again with use. */
  public void dropCache() {
    keeper.dropCache();
  }

  /** The counts of requested and performed forces. */
  public Forces forces() {
    return keeper.forces();
  }

  /** Writes everything committed so far to a new file, while nodes go on writing. */
  public void backup(Path file) {
    keeper.maintenance().lock();
    try (Connection connection = connect()) {
      JournalBackup.write(connection, directory, file);
    } catch (SQLException | IOException e) {
      throw notBackedUp(directory, file, e);
    } finally {
      keeper.maintenance().unlock();
    }
  }

  private Connection connect() throws SQLException, IOException {
    Optional<String> outage = keeper.outage();
    if (outage.isPresent()) {
      throw new SQLException(outage.get());
    }
    return H2Driver.connect(
        JournalDatabase.url(directory),
        Secrets.ADMINISTRATOR_USER,
        Files.readString(directory.resolve(Secrets.ADMINISTRATOR_FILE)));
  }

  /** Writes a journal that nobody serves to a new file; nobody can serve it meanwhile. */
  public static void backup(Path directory, Path file) {
    Path home = directory.toAbsolutePath().normalize();
    if (Files.notExists(home.resolve(JournalDatabase.DATA_FILE))) {
      throw new IllegalStateException("there is no journal in " + home);
    }
    DirectoryLock lock = DirectoryLock.take(home);
    try (lock) {
      H2Driver.requireLoopback();
      InterruptedWrite.repair(home.resolve(JournalDatabase.DATA_FILE));
      Connection administrator = JournalDatabase.open(home, Secrets.in(home));
      try {
        JournalBackup.write(administrator, home, file);
      } finally {
        JournalDatabase.shutdown(administrator);
      }
    } catch (SQLException | IOException e) {
      throw notBackedUp(home, file, e);
    }
  }

  private static IllegalStateException notBackedUp(Path directory, Path file, Exception e) {
    return new IllegalStateException(
        "journal in %s cannot be backed up to %s: %s".formatted(directory, file, e.getMessage()),
        e);
  }

  /** Restores a backup into a directory that holds no journal; then start a server on it. */
  public static void restore(Path backup, Path directory) {
    createPrivate(directory);
    try {
      JournalBackup.read(backup, directory);
    } catch (IOException e) {
      throw new IllegalStateException(
          "backup %s cannot be restored to %s: %s".formatted(backup, directory, e.getMessage()), e);
    }
  }

  /** Stops serving and closes the database. */
  @Override
  public void close() {
    server.stop();
    try (lock) {
      keeper.close();
    }
  }
}
