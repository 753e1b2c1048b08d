package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.SparePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A real Cassandra node on a loopback address, run by {@code scripts/cassandra}. */
public final class CassandraServer implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(5);
  private static final AtomicInteger KEYSPACES = new AtomicInteger();
  private static @Nullable CassandraServer shared;

  private final Path folder;
  private final String host;
  private final int port;
  private final Process process;

  /** Starts a node without waiting for it. Nodes of one cluster have the same port and seed. */
  public CassandraServer(String host, int port, String seed, String extraYaml) {
    this.host = host;
    this.port = port;
    try {
      folder = Files.createTempDirectory("mycelium-cassandra");
      Files.writeString(folder.resolve("extra.yaml"), extraYaml);
      process =
          new ProcessBuilder(
                  "env",
                  "CASSANDRA_FLUSH_SCHEMA=false",
                  script().toString(),
                  folder.toString(),
                  host,
                  Integer.toString(port),
                  seed)
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("log").toFile())
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::close));
  }

  /** The node that the tests of this JVM share. It ends with the JVM. */
  public static synchronized CassandraServer shared() {
    if (shared == null) {
      shared = new CassandraServer("127.0.0.1", SparePorts.next(), "127.0.0.1", "");
    }
    return shared.awaitReady();
  }

  private static Path script() {
    Path home = Path.of("").toAbsolutePath();
    while (Files.notExists(home.resolve("scripts/cassandra"))) {
      home = Objects.requireNonNull(home.getParent(), "the test runs outside of a checkout");
    }
    return home.resolve("scripts/cassandra");
  }

  /** Waits until the node accepts clients. */
  public CassandraServer awaitReady() {
    await()
        .atMost(START_LIMIT)
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              String log = Files.readString(folder.resolve("log"));
              if (!process.isAlive()) {
                throw new IllegalStateException("Cassandra has ended:\n" + log);
              }
              return log.contains("Starting listening for CQL clients") && accepts();
            });
    return this;
  }

  private boolean accepts() {
    try (Socket socket = new Socket(host, port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  /** The port for clients. */
  public int port() {
    return port;
  }

  /** The address of a keyspace that does not exist yet. */
  public String newAddress() {
    return "cassandra://%s:%d/test_%d".formatted(host, port, KEYSPACES.incrementAndGet());
  }

  /** Settings without login and TLS. */
  public static CassandraSettings settings(String address) {
    return new CassandraSettings(CassandraAddress.parse(address), "", 0, "", "", false, "");
  }

  /** Creates a keyspace with the tables of a journal; returns its address. */
  public String newJournal() {
    String address = newAddress();
    try (Keyspace keyspace = new Keyspace(settings(address))) {
      keyspace.create();
      var _ = keyspace.createTables();
    }
    return address;
  }

  /** Runs any statement on the keyspace of the address, which statements call {@code mycelium}. */
  public static Cql cql(String address) {
    return new Cql(settings(address), Duration.ofSeconds(30));
  }

  /** Sends the node a signal; after STOP it is silent, and its sockets stay open. */
  void signal(String name) throws IOException, InterruptedException {
    assertThat(
            new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, process.pid()))
                .start()
                .waitFor())
        .isZero();
  }

  /** Ends the node as a power failure would. */
  public void kill() {
    process.destroyForcibly().onExit().join();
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
