package io.mycelium.testbed;

import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistanceEvaluator;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The Cassandra nodes of a fleet, on the hosts {@code store}, {@code store-2}, …. */
final class CassandraCluster implements StoreHosts {
  private static final String EVALUATOR =
      "datastax-java-driver.basic.load-balancing-policy.evaluator.class";

  /**
   * The nodes start together and wait for each other's tokens. They leave the C2 compiler's
   * processor time to the fleet.
   */
  private static final String SHARING_A_MACHINE =
      "-Dcassandra.allow_unsafe_join=true -Dcassandra.ring_delay_ms=30000"
          + " -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1";

  private final List<CassandraHost> members = new ArrayList<>();

  /** Keeps the test's driver from seeking a host's address in the machine's own network. */
  public static final class TunnelOnly implements NodeDistanceEvaluator {
    /** The signature that the driver calls. */
    public TunnelOnly(DriverContext context, String profile) {}

    @Override
    public @Nullable NodeDistance evaluateDistance(Node node, @Nullable String datacenter) {
      return node.getEndPoint().resolve() instanceof InetSocketAddress socket
              && Router.isOfAHost(socket.getAddress())
          ? NodeDistance.IGNORED
          : null;
    }
  }

  CassandraCluster(Network network, Path home, int size) {
    String options = size > 1 ? SHARING_A_MACHINE : "";
    Host seed = network.add("store");
    members.add(new CassandraHost(seed, seed, home, options));
    for (int number = 2; number <= size; number++) {
      System.setProperty(EVALUATOR, TunnelOnly.class.getName());
      members.add(new CassandraHost(network.add("store-" + number), seed, home, options));
    }
  }

  @Override
  public List<Host> hosts() {
    return members.stream().map(CassandraHost::host).toList();
  }

  @Override
  public String journal() {
    String names = hosts().stream().map(Host::name).collect(Collectors.joining(","));
    return "cassandra://%s/%s".formatted(names, CassandraHost.KEYSPACE);
  }

  @Override
  public int port() {
    return CassandraHost.PORT;
  }

  @Override
  public void awaitReady() {
    members.forEach(CassandraHost::awaitReady);
  }

  @Override
  public EventLog openLog() {
    return members.getFirst().openLog();
  }

  @Override
  public void close() {
    members.forEach(CassandraHost::close);
  }
}
