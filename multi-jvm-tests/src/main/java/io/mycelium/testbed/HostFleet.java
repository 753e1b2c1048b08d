package io.mycelium.testbed;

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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A fleet on a {@link Network}: one warden and one node on each of {@code host-1}, {@code host-2},
 * …, Cassandra on {@code store}, and the command line on {@code client}, which has no fleet
 * directory.
 */
public final class HostFleet implements AutoCloseable {
  private final Path home;
  private final Network network;
  private final List<Host> planned;
  private final Host client;
  private final CassandraHost store;
  private final Publisher publisher;
  private final List<HostNode> nodes = new CopyOnWriteArrayList<>();
  private volatile int lastReady;
  private volatile String token = "";

  private HostFleet(Path home, Network network, int hosts) {
    this.home = home;
    this.network = network;
    this.planned = IntStream.rangeClosed(1, hosts).mapToObj(this::addHost).toList();
    this.client = network.add("client");
    this.store = new CassandraHost(network.add("store"), home);
    this.publisher = new Publisher(verbs(), home, work(), List.of("--key", rootKey().toString()));
  }

  /** Founds a fleet on the first host, joins the others by token, and publishes from the client. */
  public static HostFleet start(FleetPlan plan) {
    HostFleet fleet = bare(plan.nodes());
    try {
      fleet.found(plan);
      fleet.planned.stream().skip(1).forEach(fleet::join);
      fleet.login();
      fleet.awaitAllUp();
      plan.components().forEach(fleet.publisher::publish);
      plan.components().keySet().forEach(fleet::awaitRelease);
      return fleet;
    } catch (RuntimeException e) {
      try (fleet) {
        throw new FleetException(e.getMessage() + "\n" + fleet.logs(), e);
      }
    }
  }

  /** The hosts and a running Cassandra, but no fleet yet. */
  static HostFleet bare(int hosts) {
    Path home = Fleet.home();
    Network network = Network.create(FleetPlan.newFolder("hosts-"));
    try {
      HostFleet fleet = new HostFleet(home, network, hosts);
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
    verbs.done("journal", "init", store.journal());
    verbs.done("up", "--journal", store.journal(), "--advertise", first.name(), "--detach");
    adopt(first);
  }

  /** Adds a host, and joins it with these further options of {@code mycelium join}. */
  public synchronized HostNode addNode(String... options) {
    return join(addHost(nodes.size() + 1), options);
  }

  private HostNode join(Host host, String... options) {
    Host issuer = planned.getFirst();
    String joinToken =
        verbsOn(issuer)
            .done("join-token", "create")
            .lines()
            .filter(line -> line.matches("\\S+"))
            .findFirst()
            .orElseThrow(() -> new FleetException("join-token create printed no token"));
    String[] join =
        Stream.concat(
                Stream.of("join", HostNode.url(issuer), "--advertise", host.name(), "--detach"),
                Stream.of(options))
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
        Files.copy(data.resolve("authority/authority.crt"), authority());
        Files.copy(data.resolve("root.key"), rootKey());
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

  /** The host of Cassandra. Any fault of this host makes the store unavailable. */
  public Host store() {
    return store.host();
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

  /** Opens the event log in Cassandra, bypassing network faults; the caller closes it. */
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
