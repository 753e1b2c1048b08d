package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running fleet on this machine: a warden process and its node processes, in one directory. */
public final class Fleet implements AutoCloseable {
  private static final Pattern READY = Pattern.compile("(?m)^READY (\\S+) (\\S+) process (\\d+) ");

  /** HOST:PORT of a Cassandra in which each fleet gets a keyspace; empty for embedded journals. */
  private static final String CASSANDRA =
      System.getenv().getOrDefault("MYCELIUM_TESTBED_CASSANDRA", "");

  private final Path home;
  private final Path work;
  private final Path data;
  private final Verbs verbs;
  private final Publisher publisher;
  private List<FleetNode> nodes = List.of();

  private Fleet(Path work, Path data) {
    this.home = home();
    this.work = work;
    this.data = data;
    this.verbs = new Verbs(home, work, data);
    this.publisher = new Publisher(verbs, home, work);
  }

  static Path home() {
    String home = System.getProperty("mycelium.home");
    if (home == null || !Files.isRegularFile(Verbs.launcherIn(Path.of(home)))) {
      throw new FleetException(
          "the system property mycelium.home is %s: set it to the unpacked archive of Mycelium, which has bin/mycelium, or to a built checkout"
              .formatted(home == null ? "not set" : "'" + home + "'"));
    }
    return Path.of(home).toAbsolutePath().normalize();
  }

  static Fleet start(FleetPlan plan, Path work, Path data) {
    String keyspace = "fleet_" + UUID.randomUUID().toString().replace("-", "");
    return start(
        plan,
        work,
        data,
        CASSANDRA.isEmpty() ? "" : "cassandra://%s/%s".formatted(CASSANDRA, keyspace));
  }

  /** The same with the journal at an address; empty for the embedded one. */
  static Fleet start(FleetPlan plan, Path work, Path data, String address) {
    Fleet fleet = new Fleet(work, data);
    try {
      List<String> up =
          new ArrayList<>(List.of("up", "--nodes", Integer.toString(plan.nodes()), "--detach"));
      if (!address.isEmpty()) {
        fleet.verbs.done("journal", "init", address);
        up.addAll(List.of("--journal", address));
      }
      String output = fleet.verbs.done(up.toArray(String[]::new));
      fleet.nodes = fleet.readyNodes(output);
      if (fleet.nodes.size() != plan.nodes()) {
        throw new FleetException("%d nodes are not ready: %s".formatted(plan.nodes(), output));
      }
      plan.components().forEach(fleet.publisher::publish);
      plan.folders().forEach(fleet.publisher::publish);
      return fleet;
    } catch (RuntimeException e) {
      FleetException failed = new FleetException(fleet.logs(), e);
      fleet.close();
      throw failed;
    }
  }

  /** Whether the warden serves the journal; otherwise it is in a database. */
  public boolean hasEmbeddedJournal() {
    return JournalStores.location(data.resolve("journal/journal.connection")).isEmpty();
  }

  private List<FleetNode> readyNodes(String output) {
    return READY
        .matcher(output)
        .results()
        .sorted(Comparator.comparing((MatchResult ready) -> ready.group(1)))
        .map(ready -> new FleetNode(this, ready.group(1), ready.group(2)))
        .toList();
  }

  /** The root directory of the checkout or installation under test. */
  public Path projectHome() {
    return home;
  }

  /** A folder for files of the test, beside the fleet's directory. */
  public Path work() {
    return work;
  }

  /** The fleet's directory. */
  public Path directory() {
    return data;
  }

  /** The command line for this fleet. */
  public Verbs verbs() {
    return verbs;
  }

  /** The publisher that signs and publishes the fleet's components. */
  public Publisher publisher() {
    return publisher;
  }

  /** The nodes, sorted by name. */
  public List<FleetNode> nodes() {
    return nodes;
  }

  /** The node of this name, for example {@code node-1}. */
  public FleetNode node(String name) {
    return find(name, FleetNode::name);
  }

  /** The node of this id. */
  public FleetNode nodeOfId(String id) {
    return find(id, FleetNode::id);
  }

  private FleetNode find(String wanted, java.util.function.Function<FleetNode, String> by) {
    return nodes.stream()
        .filter(node -> by.apply(node).equals(wanted))
        .findFirst()
        .orElseThrow(() -> new FleetException("there is no node '%s'".formatted(wanted)));
  }

  /** The first node that takes requests. */
  public FleetNode anyReady() {
    return nodes.stream()
        .filter(FleetNode::isReady)
        .findFirst()
        .orElseThrow(() -> new FleetException("no node is ready"));
  }

  /** All nodes but these. */
  public List<FleetNode> others(FleetNode... without) {
    Set<FleetNode> left = Set.of(without);
    return nodes.stream().filter(node -> !left.contains(node)).toList();
  }

  /** A client for the fleet's tasks. */
  public Tasks tasks() {
    return new Tasks(() -> anyReady().api());
  }

  /** The roles of the nodes. */
  public Roles<FleetNode> roles() {
    return new Roles<>(() -> anyReady().api(), this::openLog, verbs, this::nodeOfId, FleetNode::id);
  }

  /** Opens the event log, which is read without asking any node; the caller closes it. */
  public EventLog openLog() {
    return EventLog.open(data.resolve("journal/journal.connection"));
  }

  WardenFile warden() {
    return WardenFile.read(data);
  }

  String token() {
    try {
      return Json.parse(Files.readString(data.resolve("client.json"))).path("token").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The facts of all nodes as the viewer reports them; empty if the request fails. */
  public List<JsonNode> described(FleetNode viewer) {
    NodeApi.Reply reply = viewer.api().get("/v1/nodes");
    return reply.isDone()
        ? Json.items(reply.body().path("items")).stream().map(each -> each.path("facts")).toList()
        : List.of();
  }

  /** The ids of the nodes that are up, as a node sees it. */
  public Set<String> up(FleetNode viewer) {
    return described(viewer).stream()
        .filter(node -> node.path("state").asText().equals("up"))
        .map(node -> node.path("node").asText())
        .collect(Collectors.toSet());
  }

  /** The process ids of the nodes, in the order of {@link #nodes()}. */
  public List<Long> pids() {
    return nodes.stream().map(FleetNode::pid).toList();
  }

  /** Kills the warden and nothing else. */
  public void killWarden() {
    Processes.kill(warden().pid(), Waiting.LIMIT);
  }

  /** Kills the warden, every node and their programs, as a power failure would. */
  public void killAll() {
    List<Long> all = pids();
    killWarden();
    all.forEach(pid -> Processes.kill(pid, Waiting.LIMIT));
    for (FleetNode node : nodes) {
      Processes.of(node.directory().resolve("attempts")).forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Starts the fleet again after the whole fleet, or only its warden, has stopped. */
  public void up() {
    verbs.done("up", "--detach");
  }

  /** Thaws, releases and resumes all nodes, and waits until each sees all of them up. */
  public void heal() {
    nodes.forEach(FleetNode::heal);
    nodes.forEach(FleetNode::awaitReady);
    FleetNode first = nodes.getFirst();
    for (JsonNode node : described(first)) {
      if (node.path("state").asText().equals("drained")) {
        first.api().post("/v1/nodes/%s/resume".formatted(node.path("node").asText()));
      }
    }
    for (FleetNode viewer : nodes) {
      Waiting.awaitTrue(
          "all nodes up, as %s sees it".formatted(viewer),
          Waiting.LIMIT,
          () -> viewer.isReady() && up(viewer).size() == nodes.size());
    }
  }

  /** The tails of all the fleet's logs. */
  public String logs() {
    return FleetLogs.tails(data);
  }

  /** Stops the fleet, and kills the processes that did not exit. */
  @Override
  public void close() {
    try {
      nodes.forEach(FleetNode::thaw);
      verbs.run("down");
      Waiting.awaitTrue(
          "the end of all processes", Waiting.LIMIT, () -> Processes.of(work).isEmpty());
    } finally {
      Processes.of(work).forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Deletes the fleet's files. */
  public void delete() {
    try (Stream<Path> files = Files.walk(work)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
