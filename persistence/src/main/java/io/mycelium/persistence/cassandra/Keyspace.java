package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The keyspace of a journal. */
public final class Keyspace implements JournalSpace {
  private static final int VERSION = 1;
  private static final int DEFAULT_REPLICAS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(60);
  private static final String MARKER = "journal";

  private final Cql cql;
  private final CassandraSettings settings;
  private final String name;

  /** Connects on first use. */
  public Keyspace(CassandraSettings settings) {
    this.cql = new Cql(settings, TIMEOUT);
    this.settings = settings;
    this.name = settings.address().keyspace();
  }

  /**
   * The statements that create the tables, in a keyspace called {@code mycelium}. {@code records}
   * comes first and {@code feed} late, so that a node which has outlived its keyspace halts before
   * it can write.
   */
  public static String schema() {
    try (InputStream in =
        Objects.requireNonNull(Keyspace.class.getResourceAsStream("schema.cql"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates the keyspace if it is missing, with the replicas of the settings. */
  public void create() {
    if (replication().isPresent()) {
      return;
    }
    int nodes = nodes().size();
    int replicas =
        settings.replication() > 0 ? settings.replication() : Math.min(DEFAULT_REPLICAS, nodes);
    requireNodes(replicas);
    execute(
        "CREATE KEYSPACE IF NOT EXISTS \"%s\" WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %d}"
            .formatted(name, datacenter().replace("'", "''"), replicas));
  }

  /**
   * Checks that the keyspace exists, has its replicas, and is empty or a journal of this version.
   *
   * @return its owner, if it has one
   */
  @Override
  public Optional<Owner> inspect() {
    int replicas = replicas();
    if (replicas < Math.max(1, settings.replication())) {
      throw refusal(
          "has %d replicas in data centre %s, but needs %d; raise them with ALTER KEYSPACE and a repair, or lower %s.replication"
              .formatted(
                  replicas,
                  datacenter(),
                  Math.max(1, settings.replication()),
                  CassandraSettings.PATH));
    }
    requireNodes(replicas);
    Set<String> tables = tables();
    if (tables.contains(MARKER) && isInitialized()) {
      return owner(requireVersion(cql));
    }
    for (String table : tables) {
      if (!schema().contains(" mycelium.%s (".formatted(table))) {
        throw refusal(
            "is not empty: it has the table %s; choose an empty keyspace".formatted(table));
      }
    }
    return Optional.empty();
  }

  private boolean isInitialized() {
    return !cql.rows("SELECT id FROM mycelium.journal WHERE id = 0").isEmpty();
  }

  private Optional<Owner> owner(Row marker) {
    if (marker.isNull("fleet")) {
      return Optional.empty();
    }
    String used = Cql.text(marker, "datacenter");
    // Conditional writes exclude each other only within one data centre.
    if (!used.equals(datacenter())) {
      throw refusal(
          "is written through data centre %s, not %s; set %s.datacenter"
              .formatted(used, datacenter(), CassandraSettings.PATH));
    }
    return Optional.of(new Owner(Cql.text(marker, "fleet"), marker.getBoolean("complete")));
  }

  @Override
  public boolean createTables() {
    var _ = inspect();
    if (tables().containsAll(Set.of(MARKER, "records")) && isInitialized()) {
      return false;
    }
    Arrays.stream(schema().split(";", -1))
        .filter(statement -> !statement.isBlank())
        .forEach(statement -> execute(cql.qualified(statement)));
    return true;
  }

  @Override
  public void claim(Owner owner) {
    Row outcome =
        cql.rows(
                "UPDATE mycelium.journal SET fleet = ?, datacenter = ?, complete = ? WHERE id = 0 IF fleet IN (null, ?)",
                owner.fleet(),
                datacenter(),
                owner.complete(),
                owner.fleet())
            .getFirst();
    if (!outcome.getBoolean("[applied]")) {
      throw refusal(
          "holds the journal of fleet %s; choose an empty keyspace"
              .formatted(Cql.text(outcome, "fleet")));
    }
  }

  @Override
  public String init() {
    create();
    return "%s %s, replication factor %d in data centre %s"
        .formatted(
            settings,
            createTables() ? "is initialized" : "was initialized already",
            replicas(),
            datacenter());
  }

  @Override
  public Health health() {
    return CassandraHealth.judge(settings.toString(), replicas(), commitLogSync());
  }

  /** The replicas of the keyspace in the data centre. */
  public int replicas() {
    Map<String, String> replication =
        replication()
            .orElseThrow(
                () ->
                    refusal(
                        "does not exist; correct its name, or create it with 'mycelium journal init %s'"
                            .formatted(settings)));
    String factor =
        replication.getOrDefault(datacenter(), replication.getOrDefault("replication_factor", "0"));
    return Integer.parseInt(factor.replaceFirst("/.*", ""));
  }

  /**
   * The value of {@code commitlog_sync} on each node of the data centre, or why it is not known.
   */
  public Map<String, String> commitLogSync() {
    Map<String, String> modes = new TreeMap<>();
    for (Node node : nodes()) {
      String host = node.getEndPoint().toString().replaceFirst(".*/", "");
      try {
        Row row =
            cql.session()
                .execute(
                    SimpleStatement.newInstance(
                            "SELECT value FROM system_views.settings WHERE name = 'commitlog_sync'")
                        .setNode(node))
                .one();
        modes.put(host, row == null ? "unknown" : Cql.text(row, "value"));
      } catch (UnauthorizedException e) {
        modes.put(host, "unknown (the user may not read system_views.settings)");
      } catch (DriverException e) {
        modes.put(host, "unknown (the node does not answer)");
      }
    }
    return modes;
  }

  /** The data centre of the settings, or else that of the contact points. */
  public String datacenter() {
    return String.valueOf(nodes().getFirst().getDatacenter());
  }

  private List<Node> nodes() {
    Collection<Node> all = cql.session().getMetadata().getNodes().values();
    List<Node> local =
        all.stream()
            .filter(
                node ->
                    settings.datacenter().isEmpty()
                        ? node.getDistance() == NodeDistance.LOCAL
                        : settings.datacenter().equals(node.getDatacenter()))
            .toList();
    if (local.isEmpty()) {
      throw new JournalUnavailableException(
          "%s has no data centre '%s'; set %s.datacenter to one of %s"
              .formatted(
                  settings,
                  settings.datacenter(),
                  CassandraSettings.PATH,
                  all.stream().map(Node::getDatacenter).distinct().toList()));
    }
    return local;
  }

  private void requireNodes(int replicas) {
    List<Node> nodes = nodes();
    long up = nodes.stream().filter(node -> node.getOpenConnections() > 0).count();
    if (nodes.size() < replicas || up <= replicas / 2) {
      throw refusal(
          "needs %d replicas, of which %d must be up, but data centre %s has %d nodes with %d up; add or start nodes, or use fewer replicas"
              .formatted(replicas, replicas / 2 + 1, datacenter(), nodes.size(), up));
    }
  }

  private Optional<Map<String, String>> replication() {
    var _ = nodes();
    return local("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?").stream()
        .findFirst()
        .map(row -> row.getMap("replication", String.class, String.class));
  }

  private Set<String> tables() {
    return local("SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?").stream()
        .map(row -> Cql.text(row, "table_name"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private List<Row> local(String select) {
    return cql.rows(select, name);
  }

  private void execute(String statement) {
    try {
      // Two coordinators that create one table at once give it two ids.
      cql.session()
          .execute(
              SimpleStatement.newInstance(statement)
                  .setTimeout(SCHEMA_TIMEOUT)
                  .setIdempotent(false));
    } catch (DriverException e) {
      throw cql.unavailable(e);
    }
  }

  /** Returns the row that describes the journal, if its schema is the one of this program. */
  static Row requireVersion(Cql cql) {
    List<Row> rows = cql.rows("SELECT * FROM mycelium.journal WHERE id = 0");
    int version =
        rows.isEmpty() || !rows.getFirst().getColumnDefinitions().contains("version")
            ? 0
            : rows.getFirst().getInt("version");
    if (version != VERSION) {
      throw new JournalUnavailableException(
          "%s has schema version %d, this program uses %d; use the program that wrote it, or an empty keyspace"
              .formatted(cql.settings(), version, VERSION));
    }
    return rows.getFirst();
  }

  private JournalUnavailableException refusal(String why) {
    return new JournalUnavailableException(
        "keyspace %s at %s %s"
            .formatted(name, String.join(",", settings.address().contactPoints()), why));
  }

  @Override
  public void close() {
    cql.close();
  }
}
