package io.mycelium.benchmarks;

import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.SparePorts;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.postgres.PostgresSettings;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One PostgreSQL server with an empty journal, run by {@code scripts/postgres}. */
record BarePostgres(Process server, PostgresSettings settings) implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  /** Starts a server in a new folder, where {@code extra.conf} may have more settings. */
  static BarePostgres start(Path home, Path folder) throws IOException, InterruptedException {
    Path log = folder.resolve("log");
    int port = SparePorts.next();
    Process server =
        new ProcessBuilder(
                home.resolve("scripts/postgres").toString(),
                folder.toString(),
                "127.0.0.1",
                Integer.toString(port))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(server::destroy));
    Deadline end = Deadline.after(START_LIMIT);
    while (!Files.readString(log).contains("ready to accept connections")) {
      if (server.waitFor(200, TimeUnit.MILLISECONDS) || end.isOver()) {
        throw new RunFailedException("PostgreSQL did not start:\n" + Files.readString(log));
      }
    }
    PostgresSettings settings =
        PostgresUrl.parse("postgresql://fleet:fleet@127.0.0.1:%d/fleet".formatted(port), Map.of());
    var _ = JournalSetup.init(settings);
    return new BarePostgres(server, settings);
  }

  /** The journal's address, with the password. */
  String address() {
    return settings.toString().replace("@", ":" + settings.password() + "@");
  }

  /** The server and its processes as of now; it has one for each connection. */
  List<Long> pids() {
    return Stream.concat(Stream.of(server.toHandle()), server.descendants())
        .map(ProcessHandle::pid)
        .filter(BarePostgres::stays)
        .toList();
  }

  private static boolean stays(long pid) {
    try {
      return !Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"))
          .contains("autovacuum worker");
    } catch (IOException ended) {
      return false;
    }
  }

  /** A plain stop would wait for the clients, so their processes are ended too. */
  @Override
  public void close() {
    server.destroy();
    server.descendants().forEach(ProcessHandle::destroy);
    server.onExit().join();
  }
}
