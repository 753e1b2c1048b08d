package io.mycelium.testbed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Like {@link Internals}, for hosts and their fleets. */
public final class HostInternals {
  public static final String DATA = HostNode.DATA;
  public static final List<FaultKind> FOR_ANY_FLEET = RandomFaults.FOR_ANY_FLEET;

  private HostInternals() {}

  public static void saveLogs(Host host) {
    host.saveLogs();
  }

  public static HostFleet bare(int hosts) {
    return HostFleet.bare(hosts);
  }

  public static HostFleet bareOnPostgres(int hosts) {
    return HostFleet.bareOnPostgres(hosts);
  }

  public static HostFleet withStandby(FleetPlan plan) {
    return HostFleet.withStandby(plan);
  }

  public static void promoteStandby(HostFleet fleet) {
    fleet.promoteStandby();
  }

  public static HostNode adopt(HostFleet fleet, Host host) {
    return fleet.adopt(host);
  }

  public static Path authority(HostFleet fleet) {
    return fleet.authority();
  }

  public static String journal(HostFleet fleet) {
    return fleet.journal();
  }

  public static boolean isOnPostgres(HostFleet fleet) {
    return fleet.isOnPostgres();
  }

  public static void awaitRelease(HostFleet fleet, String component) {
    fleet.awaitRelease(component);
  }

  public static void awaitStore(HostFleet fleet) {
    fleet.awaitStore();
  }

  public static void moveToPostgres(HostFleet fleet) {
    fleet.moveToPostgres();
  }

  public static HostFleetExtension newHostFleetExtension(Supplier<HostFleet> start) {
    return new HostFleetExtension(start);
  }

  public static ProcessHandle jvm(HostNode node) {
    return node.jvm();
  }

  public static ProcessHandle warden(HostNode node) {
    return node.warden();
  }

  public static SSLContext trusting(Path authority) {
    return HostNode.trusting(authority);
  }

  public static String url(Host host) {
    return HostNode.url(host);
  }

  public static Path hostsFile(Network network) {
    return network.hostsFile();
  }

  public static List<RandomFaults.Round> strikingTheStore(List<RandomFaults.Round> plan) {
    return RandomFaults.strikingTheStore(plan);
  }

  public static long namespacePid(Host host) {
    return host.namespaces().pid();
  }

  /** A {@link HostClock}. */
  public static final class SteppedClock {
    private final HostClock clock;

    public SteppedClock(Path folder) {
      clock = new HostClock(folder);
    }

    public List<String> around(String... command) {
      return clock.around(command);
    }

    public void step(Duration by) {
      clock.step(by);
    }
  }

  /** A {@link CassandraHost}. */
  public static final class Cassandra implements AutoCloseable {
    private final CassandraHost server;

    public Cassandra(Host host, Path home) {
      server = new CassandraHost(host, home);
    }

    public void awaitReady() {
      server.awaitReady();
    }

    @Override
    public void close() {
      server.close();
    }
  }
}
