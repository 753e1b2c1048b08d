package io.mycelium.cli.demo;

import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.fleet.routes.AuditApi.EventFacts.Sealed;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.NodesApi.NodeRoleFacts;
import io.mycelium.fleet.routes.ReleaseFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The steps of leases, a node's death, a promotion, retention and the event log. */
final class Surviving {
  private static final String TASK = "survivor";
  private static final String VISITOR = "visitor";
  private static final String SERVICES = "network-services";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Shell shell;
  private final MainJob.Places places;
  private String killed = "";
  private Instant died = Instant.EPOCH;

  Surviving(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  /** Leaves one task running on a sclerotium, for the node's death. */
  Map<String, Object> users() {
    // Later steps need the first two nodes.
    String node = nodesOfKind("dedicated-sclerotium").sorted().toList().getLast();
    String before = MainJob.holdings(shell, node, node);
    watch(VISITOR, "--on", node);
    showLeases(node, 1);
    // A task with --on could not move. Placement prefers the node that has the bundle.
    MainJob.awaitGossip(shell, node, before);
    watch(TASK);
    showLeases(node, 2);
    shell.run("task", "cancel", VISITOR);
    showLeases(node, 1);
    killed = node;
    return Map.of("leases", "1, 2, 1");
  }

  private Stream<String> nodesOfKind(String kind) {
    return shell.nodes().stream()
        .filter(node -> node.summary().kind().equals(kind))
        .map(ListedNode::label);
  }

  private void watch(String task, String... options) {
    String submit = "task submit --kind network-coordination --operation monitor.watch --id ";
    shell.run((submit + task + " " + String.join(" ", options)).split(" "));
    shell.output("wait", "task", task, "--for", "state=running");
  }

  private void showLeases(String node, int leases) {
    shell.output("wait", "instance", node + "/" + SERVICES, "--for", "leases=" + leases);
    shell.run("get", "instances", "--component", SERVICES).lines().forEach(shell::say);
  }

  Map<String, Object> killedNode(Counting counting) throws IOException {
    counting.start(killed);
    String victim = task().node();
    shell.run("node-process", "hold", killed);
    died = InstantSource.system().instant().truncatedTo(ChronoUnit.MILLIS);
    shell.run("node-process", "kill", killed);
    TaskStatusFacts.Summary moved =
        shell.await(
            "the task on another node",
            LIMIT,
            () ->
                Optional.of(task())
                    .filter(task -> task.state().equals("running") && !task.node().equals(victim)));
    Instant again =
        shell.events("Task|" + TASK).stream()
            .filter(event -> event.type().equals("task.placed"))
            .toList()
            .get(1)
            .at();
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("killed", killed);
    figures.put("placed-again-after-ms", Duration.between(died, again).toMillis());
    figures.put("attempt", moved.attempt());
    figures.put("runs-on", shell.node(moved.node()).label());
    return figures;
  }

  /** The name of the node that was killed. */
  String killed() {
    return killed;
  }

  private TaskStatusFacts.Summary task() {
    return Answers.facts(shell.json("describe", "tasks", TASK), TaskStatusFacts.Summary.class);
  }

  Map<String, Object> promotion() {
    String node =
        shell.await(
            "a promotion",
            LIMIT,
            () -> nodesOfKind("dynamic-sclerotium").filter(name -> role(name).witness()).findAny());
    shell.run("audit", "why", "node", node).lines().forEach(shell::say);
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("promoted", node);
    figures.put("term", role(node).term());
    return figures;
  }

  Map<String, Object> replay() {
    shell.run("audit", "at", died.toString()).lines().forEach(shell::say);
    String changes = shell.run("audit", "diff", died.toString(), "now");
    changes.lines().forEach(shell::say);
    StepFailedException.require(
        changes.contains("up -> lost") && changes.contains("rhizomorph -> dynamic-sclerotium"),
        "the replay lacks the death or the promotion");
    shell.run("task", "cancel", TASK);
    shell.run("node-process", "release", killed);
    return Map.of("changes", changes.lines().count() - 1);
  }

  Map<String, Object> nodeReturns() {
    long incarnation =
        shell.await(
            killed + " to be up again",
            LIMIT,
            () ->
                shell.nodes().stream()
                    .filter(node -> node.label().equals(killed))
                    .map(ListedNode::summary)
                    .filter(node -> node.state().equals("up"))
                    .map(NodeFacts.Summary::incarnation)
                    .findFirst());
    return Map.of("incarnation", incarnation);
  }

  private NodeRoleFacts role(String node) {
    return Answers.facts(shell.json("node", "readiness", node), NodeRoleFacts.class);
  }

  Map<String, Object> retention() throws IOException {
    List<String> roots =
        Answers.each(shell.json("get", "releases"), ReleaseFacts.Contents.class)
            .filter(release -> release.component().equals(SERVICES))
            .map(ReleaseFacts.Contents::root)
            .toList();
    shell.await(
        "the removal of all files of network-services",
        LIMIT,
        () -> leftOnDisk(roots).isEmpty() ? Optional.of(true) : Optional.empty());
    List<Sealed> removed =
        shell.events("Component|").stream()
            .filter(event -> event.entity().endsWith("/" + SERVICES))
            .filter(event -> event.type().equals("component.bundle-removed"))
            .toList();
    StepFailedException.require(!removed.isEmpty(), "no removal is in the log");
    long freed =
        removed.stream()
            .mapToLong(event -> Payloads.of(event, Payloads.Freed.class).freedBytes())
            .sum();
    return Map.of("bundles-removed", removed.size(), "freed-bytes", freed);
  }

  private List<Path> leftOnDisk(List<String> roots) {
    List<Path> left = new ArrayList<>();
    for (String node : MainJob.NODES) {
      for (String root : roots) {
        Path folder =
            places.fleet().resolve("nodes").resolve(node).resolve("cache/bundles").resolve(root);
        if (Files.exists(folder)) {
          left.add(folder);
        }
      }
    }
    return left;
  }

  Map<String, Object> story() {
    String node = shell.node("node-3").id();
    List<Sealed> events = shell.events("Component|" + node + "/text-search");
    for (Sealed event : events) {
      shell.say(event.at().truncatedTo(ChronoUnit.MILLIS) + "  " + event.type());
    }
    StepFailedException.require(events.size() >= 8, "the event log has only " + events.size());
    return Map.of("events", events.size(), "head", events.getLast().digest());
  }
}
