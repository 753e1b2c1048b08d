package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.SparePorts;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.RemoteStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL server on loopback, run by {@code scripts/postgres}. */
public final class PostgresServer implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final AtomicInteger SCHEMAS = new AtomicInteger();
  private static @Nullable PostgresServer shared;

  private final Path folder;
  private final int port = SparePorts.next();
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  /** A server that does not run yet, with these lines in its settings. */
  public PostgresServer(String settings) {
    try {
      folder = Files.createTempDirectory("mycelium-postgres");
      Files.writeString(folder.resolve("extra.conf"), settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::close));
  }

  /** The server that the tests of this JVM share. It ends with the JVM. */
  public static synchronized PostgresServer shared() {
    if (shared == null) {
      shared = new PostgresServer("").start();
    }
    return shared;
  }

  /** Starts the server, and waits until it takes clients. */
  public PostgresServer start() {
    Path home = Path.of("").toAbsolutePath();
    while (Files.notExists(home.resolve("scripts/postgres"))) {
      home = Objects.requireNonNull(home.getParent(), "the test runs outside of a checkout");
    }
    serve(
        port,
        home.resolve("scripts/postgres").toString(),
        folder.toString(),
        "127.0.0.1",
        "" + port);
    return this;
  }

  private void serve(int listens, String... command) {
    Path log = folder.resolve("log");
    Process process =
        launch(
            new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
    processes.add(process);
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              if (!process.isAlive()) {
                throw new IllegalStateException(
                    "%s has ended:%n%s".formatted(command[0], Files.readString(log)));
              }
              return launch(
                          new ProcessBuilder(
                              "pg_isready", "-q", "-h", "127.0.0.1", "-p", "" + listens))
                      .waitFor()
                  == 0;
            });
  }

  /** Puts PgBouncer in front, which gives each transaction any connection; returns its port. */
  public int pooler() throws IOException {
    int own = SparePorts.next();
    Files.writeString(folder.resolve("users"), "\"fleet\" \"fleet\"\n");
    Files.writeString(
        folder.resolve("pgbouncer.ini"),
        """
        [databases]
        fleet = host=127.0.0.1 port=%d
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        auth_type = scram-sha-256
        auth_file = users
        pool_mode = transaction
        server_round_robin = 1
        """
            .formatted(port, own));
    String start =
        "[ $(id -u) != 0 ] || as='unshare --map-user=65534'; PATH=$PATH:/usr/sbin exec $as pgbouncer pgbouncer.ini";
    serve(own, "sh", "-c", start);
    return own;
  }

  /** Starts a standby of this server, and waits until it follows. */
  public PostgresServer standby() {
    PostgresServer standby = new PostgresServer("");
    var _ =
        client(
            "pg_basebackup",
            "-D",
            standby.folder.resolve("data").toString(),
            "-R",
            "-c",
            "fast",
            "-N");
    standby.start();
    await()
        .atMost(LIMIT)
        .until(() -> admin("SELECT state FROM pg_stat_replication").equals("streaming"));
    return standby;
  }

  /** Lets each commit wait for a standby. */
  public void requireStandby() {
    var _ = admin("ALTER SYSTEM SET synchronous_standby_names = '*'");
    var _ = admin("SELECT pg_reload_conf()");
    await()
        .atMost(LIMIT)
        .until(() -> admin("SELECT sync_state FROM pg_stat_replication").equals("sync"));
  }

  /** Makes this standby a primary. */
  public void promote() {
    assertThat(admin("SELECT pg_promote()")).isEqualTo("t");
  }

  /** Runs statements as the superuser in the database {@code fleet}; returns the values. */
  public String admin(String sql) {
    return client("psql", "-XqAt", "-v", "ON_ERROR_STOP=1", "-d", "fleet", "-c", sql);
  }

  private String client(String program, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(program, "-h", folder.toString(), "-p", "" + port, "-U", "postgres"));
    command.addAll(List.of(arguments));
    Process process = launch(new ProcessBuilder(command));
    String output = process.inputReader().lines().collect(Collectors.joining("\n"));
    assertThat(process.onExit().join().exitValue()).as(output).isZero();
    return output;
  }

  private Process launch(ProcessBuilder command) {
    try {
      command.environment().keySet().removeIf(name -> name.startsWith("PG"));
      return command.directory(folder.toFile()).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The port for clients. */
  public int port() {
    return port;
  }

  /** The folder with the server's settings and data. */
  public Path folder() {
    return folder;
  }

  /**
   * The address, with the password, of a schema that does not exist yet, on this or other servers.
   */
  public String newAddress(PostgresServer... others) {
    String hosts =
        Stream.concat(Stream.of(this), Stream.of(others))
            .map(server -> "127.0.0.1:" + server.port)
            .collect(Collectors.joining(","));
    return "postgresql://fleet:fleet@%s/fleet?schema=test_%d"
        .formatted(hosts, SCHEMAS.incrementAndGet());
  }

  /** Creates a schema with the tables of a journal; returns its address. */
  public String newJournal(PostgresServer... others) {
    String address = newAddress(others);
    try (JournalSpace schema = settings(address).space()) {
      var _ = schema.init();
    }
    return address;
  }

  /** The settings of an address. */
  public static PostgresSettings settings(String address) {
    return PostgresUrl.parse(address, Map.of());
  }

  /** A client of the journal at an address. */
  public static RemoteStore open(String address) {
    PostgresSettings settings = settings(address);
    return settings.open(JournalSettings.defaults(Path.of("unused")), settings::password);
  }

  /** Ends the server without a checkpoint, so that its next start is a recovery from a crash. */
  public void kill() {
    for (Process process : processes) {
      var _ = launch(new ProcessBuilder("sh", "-c", "kill -QUIT " + process.pid())).onExit().join();
      process.onExit().join();
    }
    processes.clear();
  }

  @Override
  public void close() {
    kill();
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
