package io.mycelium.testbed;

import java.nio.file.Path;
import java.util.List;

/** PostgreSQL with a synchronous standby, each on a host of its own. */
final class PostgresPair implements StoreHosts {
  private final PostgresHost primary;
  private final PostgresHost standby;
  private volatile PostgresHost current;

  PostgresPair(Network network, Path home) {
    primary = new PostgresHost(network, home, "store");
    current = primary;
    Host second = network.add("standby");
    primary.awaitReady();
    String rule = "host replication fleet %s/32 scram-sha-256".formatted(second.address());
    primary.host().done("sh", "-c", "echo \"$0\" >>postgres/data/pg_hba.conf", rule);
    var _ = primary.admin("ALTER ROLE fleet REPLICATION; SELECT pg_reload_conf()");
    second.done(
        "pg_basebackup", "-d", primary.journal(), "-D", "postgres/data", "-R", "-c", "fast");
    standby = new PostgresHost(second, home);
    var _ = primary.admin("ALTER SYSTEM SET synchronous_standby_names = '*'");
    var _ = primary.admin("SELECT pg_reload_conf()");
    Waiting.awaitTrue(
        "a synchronous standby",
        Waiting.LIMIT,
        () -> primary.admin("SELECT sync_state FROM pg_stat_replication").equals("sync"));
  }

  /** Makes the standby the primary. The old one must have lost power, and is not started again. */
  void promote() {
    primary.host().onRestart(() -> {});
    var _ = standby.admin("SELECT pg_promote()");
    current = standby;
  }

  @Override
  public List<Host> hosts() {
    return current.hosts();
  }

  @Override
  public String journal() {
    return PostgresHost.at(primary.host().name() + "," + standby.host().name());
  }

  @Override
  public int port() {
    return current.port();
  }

  @Override
  public void awaitReady() {
    current.awaitReady();
  }

  @Override
  public EventLog openLog() {
    return current.openLog();
  }

  @Override
  public void close() {
    primary.close();
    standby.close();
  }
}
