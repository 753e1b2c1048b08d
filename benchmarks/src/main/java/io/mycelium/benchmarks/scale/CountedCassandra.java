package io.mycelium.benchmarks.scale;

import io.mycelium.actors.task.body.Work;
import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.net.URI;
import java.util.Map;

/** Cassandra, with the statements that the members' driver has counted. */
record CountedCassandra(BareCassandra store) implements CountedStore {
  private static final String FEED_READ =
      "SELECT (first, last, reservations|sequence_nr, ordering, openness, serializer).*";
  private static final String NEW_PAGE = "INSERT INTO \\S+\\.feed .*";

  private CassandraAddress journal() {
    return CassandraSettings.read(store.connectionFile()).orElseThrow().address();
  }

  @Override
  public URI server() {
    return URI.create("cassandra://" + journal().contactPoints().getFirst());
  }

  @Override
  public String address(int port) {
    return journal().toString().replace(":" + server().getPort(), ":" + port);
  }

  @Override
  public Work work(BenchMembersCommand.Sent sent) {
    Map<String, Long> statements = sent.cql();
    return new Work(
        statements, count(statements, FEED_READ), count(statements, NEW_PAGE) - store.pages());
  }

  private static long count(Map<String, Long> statements, String pattern) {
    return statements.entrySet().stream()
        .filter(each -> each.getKey().matches(pattern))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  @Override
  public void close() {
    store.close();
  }
}
