package io.mycelium.testbed;

import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** One Cassandra node on a host of its own, run by {@code scripts/cassandra}. */
final class CassandraHost implements AutoCloseable {
  private static final String SCRIPT_PROPERTY = "mycelium.testbed.cassandra";
  static final String KEYSPACE = "fleet";
  static final int PORT = 9042;
  private static final int CONNECT_MS = 1_000;
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private final Host host;
  private final Host seed;
  private final String options;
  private final Path script;
  private final Tunnel tunnel;
  private volatile Process process;

  CassandraHost(Host host, Path home) {
    this(host, host, home, "");
  }

  /** A member of the seed's cluster, with these options for its JVM. */
  CassandraHost(Host host, Host seed, Path home, String options) {
    this.options = options;
    this.host = host;
    this.seed = seed;
    this.script =
        Path.of(System.getProperty(SCRIPT_PROPERTY, home.resolve("scripts/cassandra").toString()))
            .toAbsolutePath();
    if (!Files.isExecutable(script)) {
      throw new FleetException(
          "there is no %s: set -D%s to scripts/cassandra of a checkout"
              .formatted(script, SCRIPT_PROPERTY));
    }
    // The host could not download anything.
    Programs.done(Programs.builder(List.of(script.toString(), "--fetch")));
    this.process = start();
    host.onRestart(() -> process = start());
    // From the host to itself, so that network faults do not hide the log from the test.
    this.tunnel = Tunnel.plain(host, host, PORT);
  }

  private Process start() {
    ProcessBuilder command =
        host.command(script.toString(), "cassandra", host.address(), "" + PORT, seed.address());
    // This variable overrides the script's own options.
    command.environment().put("_JAVA_OPTIONS", options);
    return host.start(command);
  }

  Host host() {
    return host;
  }

  void awaitReady() {
    Waiting.awaitTrue("the start of Cassandra", START_LIMIT, this::accepts);
  }

  private boolean accepts() {
    if (!process.isAlive()) {
      throw new FleetException("Cassandra has ended:\n" + FleetLogs.tail(host.output()));
    }
    try (Socket socket = host.socket()) {
      socket.connect(new InetSocketAddress(host.address(), PORT), CONNECT_MS);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  EventLog openLog() {
    Path connection = host.output().resolveSibling("journal.connection");
    var address =
        new CassandraAddress("", List.of("127.0.0.1:" + tunnel.address().getPort()), KEYSPACE);
    new CassandraSettings(address, "", 0, "", "", false, "").write(connection);
    return EventLog.open(connection);
  }

  @Override
  public void close() {
    tunnel.close();
  }
}
