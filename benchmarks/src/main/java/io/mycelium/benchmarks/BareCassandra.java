package io.mycelium.benchmarks;

import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.Cql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One Cassandra node in a process of its own, run by {@code scripts/cassandra}. */
final class BareCassandra implements BareStore {
  private static final String HOST = "127.0.0.1";
  private static final int PORT = 19_142;
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private final Process server;
  private final Path connectionFile;
  private final Cql cql;

  private BareCassandra(Process server, Path connectionFile, CassandraSettings settings) {
    this.server = server;
    this.connectionFile = connectionFile;
    this.cql = new Cql(settings, Duration.ofSeconds(30));
  }

  static BareCassandra start(Path home, Path folder) throws IOException, InterruptedException {
    return start(home, folder, Map.of());
  }

  /** A server that starts and warms up sooner, for a run that measures no time. */
  static BareCassandra startQuickly(Path home, Path folder)
      throws IOException, InterruptedException {
    return start(
        home,
        folder,
        Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1", "CASSANDRA_FLUSH_SCHEMA", "false"));
  }

  private static BareCassandra start(Path home, Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(
            home.resolve("scripts/cassandra").toString(),
            folder.toString(),
            HOST,
            Integer.toString(PORT));
    builder.environment().putAll(environment);
    Process server = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(server::destroyForcibly));
    long end = System.nanoTime() + START_LIMIT.toNanos();
    boolean listening;
    do {
      listening = Files.readString(log).contains("Starting listening for CQL clients");
      if (server.waitFor(1, TimeUnit.SECONDS) || System.nanoTime() - end > 0) {
        throw new RunFailedException(
            "Cassandra did not start; --store h2 leaves it out:\n" + Files.readString(log));
      }
    } while (!listening);
    CassandraSettings settings =
        new CassandraSettings(
            CassandraAddress.parse("cassandra://%s:%d/bench".formatted(HOST, PORT)),
            "",
            0,
            "",
            "",
            false,
            "");
    var _ = JournalSetup.init(settings);
    settings.write(folder.resolve("connection"));
    BareCassandra store = new BareCassandra(server, folder.resolve("connection"), settings);
    store.cql.rows(
        "CREATE TABLE IF NOT EXISTS mycelium.bare (id text, sequence_nr bigint, encoded blob, PRIMARY KEY (id, sequence_nr))");
    return store;
  }

  /** The number of pages in the feed. */
  long pages() {
    return cql.rows("SELECT COUNT(*) FROM mycelium.feed").getFirst().getLong(0);
  }

  long pid() {
    return server.pid();
  }

  @Override
  public Path connectionFile() {
    return connectionFile;
  }

  @Override
  public void insert(String id, long sequenceNr, byte[] bytes) {
    cql.rows(
        "INSERT INTO mycelium.bare (id, sequence_nr, encoded) VALUES (?, ?, ?) IF NOT EXISTS",
        id,
        sequenceNr,
        ByteBuffer.wrap(bytes));
  }

  @Override
  public long read(String id) {
    long rows = 0;
    long before = -1;
    for (long bucket = 0; rows > before; bucket++) {
      before = rows;
      rows +=
          cql.rows(
                  "SELECT ordering, sequence_nr, serializer, manifest, previous, digest, encoded"
                      + " FROM mycelium.events WHERE id = ? AND bucket = ?",
                  id,
                  bucket)
              .size();
    }
    return rows;
  }

  @Override
  public void close() {
    cql.close();
    server.destroyForcibly().onExit().join();
  }
}
