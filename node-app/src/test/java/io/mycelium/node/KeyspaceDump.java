package io.mycelium.node;

import com.datastax.oss.driver.api.core.cql.ColumnDefinition;
import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.Cql;
import io.mycelium.persistence.cassandra.Keyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.StringJoiner;

/**
 * A journal's keyspace as CQL statements: the schema, then each row. {@code
 * compatibility/make-samples} compiles this class alone against a release.
 */
final class KeyspaceDump {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String END = ";\n";

  private KeyspaceDump() {}

  /** Writes a dump. Arguments: the address of the keyspace, the file. */
  public static void main(String[] arguments) throws IOException {
    CassandraSettings settings = settings(arguments[0]);
    StringBuilder dump = new StringBuilder(Keyspace.schema());
    try (Cql cql = new Cql(settings, TIMEOUT)) {
      String tables = "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?";
      for (Row each : cql.rows(tables, settings.address().keyspace())) {
        String table = "mycelium." + each.getString(0);
        cql.rows("SELECT * FROM " + table).forEach(row -> dump.append(insert(table, row)));
      }
    }
    Files.writeString(Path.of(arguments[1]), dump);
  }

  private static String insert(String table, Row row) {
    StringJoiner names = new StringJoiner(", ");
    StringJoiner values = new StringJoiner(", ");
    for (ColumnDefinition column : row.getColumnDefinitions()) {
      if (!row.isNull(column.getName())) {
        names.add(column.getName().asCql(true));
        values.add(
            row.codecRegistry().codecFor(column.getType()).format(row.getObject(column.getName())));
      }
    }
    return "INSERT INTO %s (%s) VALUES (%s)".formatted(table, names, values) + END;
  }

  /** Creates the keyspace of the address from a dump. */
  static void load(Path dump, String address) throws IOException {
    try (Keyspace keyspace = new Keyspace(settings(address));
        Cql cql = new Cql(settings(address), TIMEOUT)) {
      keyspace.create();
      for (String statement : Files.readString(dump).strip().split(END, -1)) {
        var _ = cql.rows(statement);
      }
    }
  }

  private static CassandraSettings settings(String address) {
    return new CassandraSettings(CassandraAddress.parse(address), "", 0, "", "", false, "");
  }
}
