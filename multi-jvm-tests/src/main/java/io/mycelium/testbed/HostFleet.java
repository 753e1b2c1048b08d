package io.mycelium.testbed;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A fleet on a {@link Network}: one warden and one node on each of {@code host-1}, {@code host-2},
 * …, a database on {@code store}, and the command line on {@code client}, which has no fleet
 * directory.
 */
public final class HostFleet implements AutoCloseable {
  private static final int LASTING_STORES = 3;

  /** The host to which a lasting fleet moves its journal. */
  private static final String POSTGRES = "postgres";

  private final Path home;
  private final Network network;
  private final List<Host> planned;
  private final Host client;
  private final StoreHosts store;
  private final Publisher publisher;
  private final List<HostNode> nodes = new CopyOnWriteArrayList<>();
  private volatile int lastReady;
  private volatile String token = "";

  private HostFleet(Path home, Network network, int hosts, Supplier<StoreHosts> stores) {
    this.home = home;
    this.network = network;
    this.planned = IntStream.rangeClosed(1, hosts).mapToObj(this::addHost).toList();
    this.client = network.add("client");
    this.store = stores.get();
    this.publisher = new Publisher(verbs(), home, work(), List.of("--key", rootKey().toString()));
  }

  /** Founds a fleet on the first host, joins the others by token, and publishes from the client. */
  public static HostFleet start(FleetPlan plan) {
    return bare(plan.nodes()).after(fleet -> fleet.form(plan));
  }

  /** The same with PostgreSQL instead of Cassandra, which works without a checkout. */
  public static HostFleet startOnPostgres(FleetPlan plan) {
    plan.folders().forEach(Publisher::requireComponent);
    return bareOnPostgres(plan.nodes()).after(fleet -> fleet.form(plan));
  }

  /**
   * A fleet for every {@link FaultKind}: it has three Cassandra nodes, and each node's host has its
   * own clock. If the folder holds such a fleet that was closed, that one boots from its disks,
   * with the store that it had last.
   */
  public static HostFleet lasting(FleetPlan plan, Path folder) {
    FleetPlan replicated =
        plan.withSetting("mycelium.journal.cassandra.replication", "" + LASTING_STORES);
    Network network = Network.create(folder, true);
    Supplier<StoreHosts> stores =
        () ->
            Files.exists(folder.resolve(POSTGRES))
                ? new PostgresHost(network, Fleet.home(), POSTGRES)
                : new CassandraCluster(network, Fleet.home(), LASTING_STORES);
    return bare(network, plan.nodes(), stores)
        .after(fleet -> fleet.planned.forEach(Host::withOwnClock))
        .after(
            fleet -> {
              if (Files.exists(fleet.authority())) {
                // Makes the start-up cache of a new build, which takes longer than a start may.
                fleet.verbs().done("up", "--help");
                fleet.planned.forEach(host -> fleet.adopt(host).start());
                fleet.awaitAllUp();
              } else {
                fleet.form(replicated);
              }
            });
  }

  /** Moves the journal of a lasting fleet as the manual says. Close the fleet afterwards. */
  void moveToPostgres() {
    try (PostgresHost target = new PostgresHost(network, home, POSTGRES)) {
      target.awaitReady();
      nodes.forEach(node -> node.verbs().done("down"));
      nodes.forEach(node -> node.verbs().done("journal", "migrate", "--to", target.journal()));
      nodes.forEach(HostNode::start);
      awaitAllUp();
    }
  }

  boolean isOnPostgres() {
    return store instanceof PostgresHost;
  }

  /** Closes the fleet if the step fails. */
  private HostFleet after(Consumer<HostFleet> step) {
    try {
      step.accept(this);
      return this;
    } catch (RuntimeException e) {
      try (HostFleet _ = this) {
        throw new FleetException(e.getMessage() + "\n" + logs(), e);
      }
    }
  }

  private void form(FleetPlan plan) {
    found(plan);
    planned.stream().skip(1).forEach(this::join);
    login();
    awaitAllUp();
    plan.components().forEach(publisher::publish);
    plan.components().keySet().forEach(this::awaitRelease);
    plan.folders().forEach(folder -> awaitRelease(publisher.publish(folder)));
  }

  /** The hosts and a running Cassandra, but no fleet yet. */
  static HostFleet bare(int hosts) {
    Network network = Network.create(FleetPlan.newFolder("hosts-"));
    return bare(network, hosts, () -> new CassandraCluster(network, Fleet.home(), 1));
  }

  /** The same with PostgreSQL. */
  static HostFleet bareOnPostgres(int hosts) {
    Network network = Network.create(FleetPlan.newFolder("hosts-"));
    return bare(network, hosts, () -> new PostgresHost(network, Fleet.home(), "store"));
  }

  /** A fleet on PostgreSQL with a synchronous standby. */
  static HostFleet withStandby(FleetPlan plan) {
    Network network = Network.create(FleetPlan.newFolder("hosts-"));
    return bare(network, plan.nodes(), () -> new PostgresPair(network, Fleet.home()))
        .after(fleet -> fleet.form(plan));
  }

  /** Promotes that standby, after its primary has lost power. */
  void promoteStandby() {
    ((PostgresPair) store).promote();
  }

  /** A fleet for every {@link FaultKind} that starts faster than a lasting one. */
  static HostFleet onPostgres(FleetPlan plan) {
    return bareOnPostgres(plan.nodes())
        .after(fleet -> fleet.planned.forEach(Host::withOwnClock))
        .after(fleet -> fleet.form(plan));
  }

  private static HostFleet bare(Network network, int hosts, Supplier<StoreHosts> stores) {
    try {
      HostFleet fleet = new HostFleet(Fleet.home(), network, hosts, stores);
      fleet.store.awaitReady();
      return fleet;
    } catch (RuntimeException e) {
      network.close();
      throw e;
    }
  }

  private Host addHost(int number) {
    return network.add("host-" + number);
  }

  private void found(FleetPlan plan) {
    Host first = planned.getFirst();
    plan.writeSettings(first.file(HostNode.DATA));
    Verbs verbs = verbsOn(first);
    if (stores().size() > 1) {
      // Cassandra nodes take clients before they know each other.
      Waiting.awaitTrue(
          "a keyspace on all Cassandra nodes",
          Waiting.LIMIT,
          () -> verbs.run("journal", "init", store.journal()).code() == 0);
    } else {
      verbs.done("journal", "init", store.journal());
    }
    verbs.done("up", "--journal", store.journal(), "--advertise", first.name(), "--detach");
    adopt(first);
  }

  /** Adds a host, and joins it with these further options of {@code mycelium join}. */
  public synchronized HostNode addNode(String... options) {
    return join(addHost(nodes.size() + 1), options);
  }

  /** Adds a host with a worker. A worker has no API, so {@link HostNode#isReady} is never true. */
  public synchronized HostNode addWorker() {
    return joinWith(addHost(nodes.size() + 1), Stream.of("--worker"));
  }

  private HostNode join(Host host, String... options) {
    return joinWith(host, Stream.concat(Stream.of("--advertise", host.name()), Stream.of(options)));
  }

  private HostNode joinWith(Host host, Stream<String> options) {
    Host issuer = planned.getFirst();
    String joinToken =
        verbsOn(issuer)
            .done("join-token", "create")
            .lines()
            .filter(line -> line.matches("\\S+"))
            .findFirst()
            .orElseThrow(() -> new FleetException("join-token create printed no token"));
    String[] join =
        Stream.concat(Stream.of("join", HostNode.url(issuer), "--detach"), options)
            .toArray(String[]::new);
    Programs.done(verbsOn(host).builder(Map.of("MYCELIUM_JOIN_TOKEN", joinToken), join));
    return adopt(host);
  }

  /** Registers the ready node of a host; the founder must come first. */
  HostNode adopt(Host host) {
    if (nodes.isEmpty()) {
      Path data = host.file(HostNode.DATA);
      try {
        token = Json.parse(Files.readString(data.resolve("client.json"))).path("token").asText();
        Files.copy(data.resolve("authority/authority.crt"), authority(), REPLACE_EXISTING);
        Files.copy(data.resolve("root.key"), rootKey(), REPLACE_EXISTING);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    HostNode node = new HostNode(this, host, authority(), token);
    nodes.add(node);
    return node;
  }

  private void login() {
    verbs()
        .withToken(token)
        .done("login", HostNode.url(planned.getFirst()), "--ca-file", authority().toString());
  }

  Path authority() {
    return work().resolve("authority.crt");
  }

  /** A copy of the root key, for commands on the client host that the root signs. */
  public Path rootKey() {
    return work().resolve("root.key");
  }

  /** A folder for files of the test, which all hosts see. */
  public Path work() {
    return network.work();
  }

  /** The fleet's network, for partitions. */
  public Network network() {
    return network;
  }

  /** The first host of the store. If it is the only one, its faults make the store unavailable. */
  public Host store() {
    return stores().getFirst();
  }

  /** All hosts of the store. */
  public List<Host> stores() {
    return store.hosts();
  }

  /** The address of the journal. */
  String journal() {
    return store.journal();
  }

  int storePort() {
    return store.port();
  }

  /** Waits until the store takes clients. */
  void awaitStore() {
    store.awaitReady();
  }

  /** The host from which {@link #verbs}, {@link #tasks} and {@link HostNode#api} act. */
  public Host client() {
    return client;
  }

  /** The command line on the client host, logged in as the operator. */
  public Verbs verbs() {
    return verbsOn(client);
  }

  Verbs verbsOn(Host host) {
    return new Verbs(home, work(), host);
  }

  /** Signs and publishes components on the client host. */
  public Publisher publisher() {
    return publisher;
  }

  /** The nodes, in the order in which they joined; the founder is the first. */
  public List<HostNode> nodes() {
    return List.copyOf(nodes);
  }

  /** All nodes but these. */
  public List<HostNode> others(HostNode... without) {
    Set<HostNode> left = Set.of(without);
    return nodes.stream().filter(node -> !left.contains(node)).toList();
  }

  /** The node of this id. */
  public HostNode nodeOfId(String id) {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new FleetException("there is no node '%s'".formatted(id)));
  }

  /** Waits for a node that takes requests, and prefers the one that it returned last. */
  public HostNode anyReady() {
    return Waiting.awaitPresent("a ready node", Waiting.LIMIT, this::nextReady);
  }

  private Optional<HostNode> nextReady() {
    int first = lastReady;
    for (int i = 0; i < nodes.size(); i++) {
      int index = (first + i) % nodes.size();
      if (nodes.get(index).isReady()) {
        lastReady = index;
        return Optional.of(nodes.get(index));
      }
    }
    return Optional.empty();
  }

  /** A client for the fleet's tasks. */
  public Tasks tasks() {
    return new Tasks(() -> anyReady().api());
  }

  /** The roles of the nodes. */
  public Roles<HostNode> roles() {
    return new Roles<>(
        () -> anyReady().api(), this::openLog, verbs(), this::nodeOfId, HostNode::id);
  }

  /** Opens the event log, bypassing network faults; the caller closes it. */
  public EventLog openLog() {
    return store.openLog();
  }

  /** The facts of all nodes as the viewer reports them; empty if it does not answer. */
  public List<JsonNode> described(HostNode viewer) {
    return Json.items(viewer.api().get("/v1/nodes").body().path("items")).stream()
        .map(each -> each.path("facts"))
        .toList();
  }

  /** The ids of the nodes that are up, as a node sees it. */
  public Set<String> up(HostNode viewer) {
    return described(viewer).stream()
        .filter(node -> node.path("state").asText().equals("up"))
        .map(node -> node.path("node").asText())
        .collect(Collectors.toSet());
  }

  /**
   * Undoes all faults, and waits until each node sees all as up. Like a service manager, it starts
   * a warden again that exited during its start.
   */
  public void heal() {
    network.heal();
    store.awaitReady();
    awaitAllUp();
  }

  private void awaitAllUp() {
    Set<String> all = nodes.stream().map(HostNode::id).collect(Collectors.toSet());
    for (HostNode viewer : nodes) {
      Waiting.awaitTrue(
          "all nodes up, as %s sees it".formatted(viewer),
          Waiting.LIMIT,
          () -> {
            nodes.forEach(HostNode::keepRunning);
            return viewer.isReady() && up(viewer).containsAll(all);
          });
    }
  }

  /** Waits until each node uses a release of the component, which follows its publication. */
  void awaitRelease(String component) {
    for (HostNode node : nodes) {
      Waiting.awaitTrue(
          "a release of %s on %s".formatted(component, node.host()),
          Waiting.LIMIT,
          () -> node.api().get("/v1/components/" + component).isDone());
    }
  }

  /** The broken hash chains and the violations of {@link History} in its event log. */
  public List<String> violations() {
    try (EventLog log = openLog()) {
      List<String> wrong = new ArrayList<>(log.brokenChains());
      wrong.addAll(History.violations(log.events("")));
      return wrong;
    }
  }

  /** The tails of the logs of all hosts. */
  public String logs() {
    return network.logs();
  }

  /** Kills all processes and removes the hosts. The logs stay in {@link #work}. */
  @Override
  public void close() {
    try (network;
        store) {
      nodes.forEach(HostNode::disconnect);
    }
  }

  /** Deletes the fleet's files; call it after {@link #close}. */
  public void delete() {
    try {
      FileTree.delete(work());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
