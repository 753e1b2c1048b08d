package io.mycelium.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.fixture.BarePostgres;
import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** PostgreSQL, with the statements that its {@code pg_stat_statements} has counted. */
record CountedPostgres(BarePostgres store, Path folder) implements CountedStore {
  private static final String COUNTS =
      "SELECT calls, rows, regexp_replace(query, '\\s+', ' ', 'g') FROM pg_stat_statements"
          + " WHERE userid = 'fleet'::regrole";
  private static final String FEED_READ = "EVENTS WHERE ORDERING >";

  static CountedPostgres start(Path home, Path folder) throws IOException, InterruptedException {
    Files.writeString(
        folder.resolve("extra.conf"), "shared_preload_libraries = pg_stat_statements");
    CountedPostgres counted = new CountedPostgres(BarePostgres.start(home, folder), folder);
    try {
      var _ = counted.asSuperuser("CREATE EXTENSION pg_stat_statements");
      return counted;
    } catch (IOException | RuntimeException e) {
      counted.close();
      throw e;
    }
  }

  @Override
  public URI server() {
    return URI.create(store.address());
  }

  @Override
  public String address(int port) {
    return store.address().replace(":" + server().getPort(), ":" + port);
  }

  @Override
  public Work work(BenchMembersCommand.Sent sent) throws IOException {
    Map<String, Long> statements = new HashMap<>();
    long feedRows = 0;
    for (String line : asSuperuser(COUNTS)) {
      String[] columns = line.split("\\|", 3);
      statements.merge(columns[2], Long.parseLong(columns[0]), Long::sum);
      feedRows += columns[2].contains(FEED_READ) ? Long.parseLong(columns[1]) : 0;
    }
    return new Work(statements, feedRows, 0);
  }

  /** The superuser can only use the socket, whose whole path may be too long for one. */
  private List<String> asSuperuser(String sql) throws IOException {
    String port = Integer.toString(server().getPort());
    Process psql =
        new ProcessBuilder(
                "psql", "-XAt", "-h", "/proc/self/cwd", "-p", port, "-U", "postgres", "-c", sql)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(psql.getInputStream().readAllBytes(), UTF_8);
    if (psql.onExit().join().exitValue() != 0) {
      throw new RunFailedException("psql has failed: " + output);
    }
    return output.lines().toList();
  }

  @Override
  public void close() {
    store.close();
  }
}
