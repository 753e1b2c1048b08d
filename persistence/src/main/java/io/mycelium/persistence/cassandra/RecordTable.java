package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.persistence.SharedRecords;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** The shared records in Cassandra. Every write of a running fleet is conditional. */
final class RecordTable implements SharedRecords {
  private static final int AT_ONCE = 64;
  private static final String ONE = " WHERE kind = ? AND name = ?";

  private final Cql cql;

  RecordTable(Cql cql) {
    this.cql = cql;
  }

  @Override
  public Map<String, String> all(String kind) {
    Map<String, String> records = new TreeMap<>();
    cql.rows("SELECT name, value FROM mycelium.records WHERE kind = ?", kind)
        .forEach(row -> records.put(Cql.text(row, "name"), Cql.text(row, "value")));
    return records;
  }

  @Override
  public String get(String kind, String name) {
    List<Row> rows = cql.rows("SELECT value FROM mycelium.records" + ONE, kind, name);
    return rows.isEmpty() ? "" : Cql.text(rows.getFirst(), "value");
  }

  @Override
  public boolean swap(String kind, String name, String expected, String next) {
    Row outcome = write(kind, name, expected, next).getFirst();
    // A write that was repeated after a timeout finds its own value.
    return outcome.getBoolean("[applied]")
        || next.equals(
            outcome.getColumnDefinitions().contains("value") ? Cql.text(outcome, "value") : "");
  }

  @Override
  public void addAll(String kind, Map<String, String> records) {
    for (var part : records.entrySet().stream().gather(Gatherers.windowFixed(AT_ONCE)).toList()) {
      Cql.await(
          Cql.all(
              part.stream()
                  .map(
                      each ->
                          cql.run(
                              Cql.Query.of(
                                  "INSERT INTO mycelium.records (kind, name, value) VALUES (?, ?, ?)",
                                  kind,
                                  each.getKey(),
                                  each.getValue())))
                  .toList()));
    }
  }

  private List<Row> write(String kind, String name, String expected, String next) {
    if (expected.isEmpty()) {
      return cql.rows(
          "INSERT INTO mycelium.records (kind, name, value) VALUES (?, ?, ?) IF NOT EXISTS",
          kind,
          name,
          next);
    }
    return next.isEmpty()
        ? cql.rows("DELETE FROM mycelium.records" + ONE + " IF value = ?", kind, name, expected)
        : cql.rows(
            "UPDATE mycelium.records SET value = ?" + ONE + " IF value = ?",
            next,
            kind,
            name,
            expected);
  }
}
