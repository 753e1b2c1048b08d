package io.mycelium.cli.demo;

import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.fleet.api.Json;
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

/** The steps of a node's death, a change of roles, retention and the event log. */
final class Surviving {
  private static final String TASK = "survivor";
  private static final String SERVICES = "network-services";
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int SAMPLES = 12;
  private static final int SAMPLE_EVERY_MS = 500;

  private final Shell shell;
  private final MainJob.Places places;
  private String killed = "";

  Surviving(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  Map<String, Object> killedNode() throws IOException {
    Path input = places.work().resolve("watch.json");
    Files.writeString(input, Json.write(Map.of("intervalMs", SAMPLE_EVERY_MS, "samples", SAMPLES)));
    shell.run(
        "task",
        "submit",
        "--id",
        TASK,
        "--kind",
        "network-coordination",
        "--operation",
        "monitor.watch",
        "--input",
        "@" + input);
    String victim =
        shell.await(
            "the first samples of the task",
            LIMIT,
            () ->
                Optional.of(task())
                    .filter(task -> task.state().equals("running") && task.progress() > 0)
                    .map(TaskStatusFacts.Summary::node));
    killed = shell.node(victim).label();
    shell.run("node-process", "hold", killed);
    Instant died = InstantSource.system().instant();
    shell.run("node-process", "kill", killed);
    TaskStatusFacts.Summary ended =
        shell.await(
            "the success of the task elsewhere",
            LIMIT,
            () -> Optional.of(task()).filter(task -> task.state().equals("succeeded")));
    long attempt = ended.attempt();
    List<Sealed> placed =
        shell.events("Task|" + TASK).stream()
            .filter(event -> event.type().equals("task.placed"))
            .toList();
    String elsewhere = Payloads.of(placed.getLast(), Payloads.Placed.class).node();
    StepFailedException.require(
        attempt > 1 && !elsewhere.equals(victim),
        "attempt %d succeeded on %s".formatted(attempt, elsewhere));
    Instant again = placed.get(1).at();
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("killed", killed);
    figures.put("placed-again-after-ms", Duration.between(died, again).toMillis());
    figures.put("attempt", attempt);
    figures.put("succeeded-on", shell.node(elsewhere).label());
    return figures;
  }

  /** The name of the node that was killed. */
  String killed() {
    return killed;
  }

  private TaskStatusFacts.Summary task() {
    return Answers.facts(shell.json("describe", "tasks", TASK), TaskStatusFacts.Summary.class);
  }

  Map<String, Object> nodeReturns() {
    shell.run("node-process", "release", killed);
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

  /** The fleet has no fourth node, so one of the three gives the role up and earns it again. */
  Map<String, Object> promotion() {
    // The node that has just come back has not run long enough to be ready.
    String node =
        MainJob.NODES.stream().filter(name -> !name.equals(killed)).findFirst().orElseThrow();
    shell.say(shell.run("node", "demote", node).strip());
    shell.refused("node", "demote", killed);
    shell.await(
        node + " to be ready", LIMIT, () -> Optional.of(role(node)).filter(NodeRoleFacts::ready));
    shell.say(shell.run("node", "promote", node).strip());
    shell.run("audit", "why", "node", node).lines().forEach(shell::say);
    NodeRoleFacts role = role(node);
    StepFailedException.require(
        role.kind().equals("dynamic-sclerotium") && role.witness(),
        "%s is %s".formatted(node, role));
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("promoted", node);
    figures.put("term", role.term());
    return figures;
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
