package io.mycelium.testbed;

import io.mycelium.persistence.postgres.PostgresUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One PostgreSQL server on a host of its own, run by {@code scripts/postgres}. */
final class PostgresHost implements StoreHosts {
  private static final int PORT = 5432;

  private final Host host;
  private final Path script;
  private final Tunnel tunnel;
  private volatile Process process;

  PostgresHost(Network network, Path home, String name) {
    this(network.add(name), home);
  }

  /** A server on this host, with the data that the host may have already. */
  PostgresHost(Host host, Path home) {
    this.script = home.resolve("scripts/postgres");
    if (!Files.isExecutable(script)) {
      throw new FleetException(
          "there is no %s: unpack postgresql-driver-VERSION.tar.gz where you unpacked Mycelium"
              .formatted(script));
    }
    // The script's own check would reach the test only as a timeout.
    if (!Files.isDirectory(Path.of("/usr/lib/postgresql"))) {
      Programs.require("initdb", "postgresql");
    }
    this.host = host;
    this.process = start();
    host.onRestart(() -> process = start());
    this.tunnel = Tunnel.plain(host, host, PORT);
  }

  private Process start() {
    return host.start(host.command(script.toString(), "postgres", host.address()));
  }

  Host host() {
    return host;
  }

  /** Runs statements as the superuser, and returns the values. */
  String admin(String sql) {
    // The socket's real path may be too long for a socket.
    return host.done("psql", "-XqAt", "-h", "/proc/self/cwd/postgres", "-U", "postgres", "-c", sql)
        .strip();
  }

  @Override
  public List<Host> hosts() {
    return List.of(host);
  }

  @Override
  public String journal() {
    return at(host.name());
  }

  static String at(String server) {
    return "postgresql://fleet:fleet@%s/fleet?sslmode=disable".formatted(server);
  }

  @Override
  public int port() {
    return PORT;
  }

  /** Like a service manager, it starts a server again that a full disk has ended. */
  @Override
  public void awaitReady() {
    Waiting.awaitTrue(
        "the start of PostgreSQL (its log is %s)".formatted(host.output()),
        Waiting.LIMIT,
        () -> {
          if (!process.isAlive()) {
            process = start();
          }
          return host.run("pg_isready", "-q", "-h", host.address()).code() == 0;
        });
  }

  @Override
  public EventLog openLog() {
    Path connection = host.output().resolveSibling("journal.connection");
    PostgresUrl.parse(at("127.0.0.1:" + tunnel.address().getPort()), Map.of()).write(connection);
    return EventLog.open(connection);
  }

  @Override
  public void close() {
    tunnel.close();
  }
}
