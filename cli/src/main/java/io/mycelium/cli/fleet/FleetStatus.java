package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.routes.InstanceFacts;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.ReleasesApi.WitnessReportFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Summarizes the state of a fleet, and lists its problems. */
final class FleetStatus {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** The facts of a node that its row shows unchanged. */
  private static final List<String> COPIED =
      List.of("address", "instances", "created", "memory-free-bytes", "disk-free-bytes");

  private final Map<String, Object> facts = new LinkedHashMap<>();
  private final Map<String, Map<String, Object>> nodes =
      new TreeMap<>(
          Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
  private final List<String> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private @Nullable List<Problem> listed;

  /** The fleet's own list, which does not affect the health. */
  void listed(List<Problem> all) {
    listed = List.copyOf(all);
  }

  List<Problem> listed() {
    return Objects.requireNonNullElse(listed, List.of());
  }

  /** Whether the fleet lists a problem, or this machine's worker is offline. */
  boolean failsStrictly() {
    return !listed().isEmpty()
        || nodes.values().stream().anyMatch(row -> "offline".equals(row.get("state")));
  }

  void fact(String key, String value) {
    facts.put(key, value);
  }

  void problem(String problem) {
    problems.add(problem);
  }

  void note(String note) {
    notes.add(note);
  }

  /** A node as the warden knows it; {@code problem} is empty if it takes requests. */
  void localNode(String name, String state, String address, String problem) {
    nodes.put(name, new LinkedHashMap<>(Map.of("name", name, "state", state, "address", address)));
    if (!problem.isEmpty()) {
      problem(problem);
    }
  }

  boolean isUp(String name) {
    return "up".equals(nodes.getOrDefault(name, Map.of()).get("state"));
  }

  /** A node that the fleet lists as up has said that it is not ready. */
  void notReady(String name, String why) {
    nodes.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put("state", "not-ready");
    problem(name + ": " + why);
  }

  /** The nodes as the fleet lists them; a local state other than up stands. */
  void nodes(List<ListedNode> listed) {
    for (ListedNode node : listed) {
      boolean removed = Boolean.TRUE.equals(node.facts(NodeFacts.Program.class).removed());
      // A lost node without a name was replaced.
      if (!node.isLost() || (node.name().isPresent() && !removed)) {
        add(node);
      }
    }
    SandboxNotes.of(listed).forEach(this::note);
    if (listed.stream().anyMatch(node -> node.summary().knownFrom().equals("gossip"))) {
      problem("the fleet supervisor does not answer; the nodes are listed from gossip");
    }
  }

  private void add(ListedNode node) {
    String name = node.label();
    NodeFacts.Summary summary = node.summary();
    Map<String, Object> row =
        nodes.computeIfAbsent(name, _ -> new LinkedHashMap<>(Map.of("name", name)));
    if (row.getOrDefault("state", "up").equals("up")) {
      row.put("state", summary.state());
      if (!summary.state().equals("up") && !summary.state().equals("drained")) {
        problem("%s is %s".formatted(name, summary.state()));
      }
    }
    Map<String, Object> known = Records.read(node.json(), Resource.class).facts();
    COPIED.stream().filter(known::containsKey).forEach(key -> row.putIfAbsent(key, known.get(key)));
    // Other machines reach this address, and not the one on loopback.
    if (summary.address().startsWith("https:")) {
      row.put("address", summary.address());
    }
    row.put("disk-free", node.card().map(card -> size(card.diskFreeBytes())).orElse(""));
  }

  void instances(JsonNode items) {
    fact(
        "instances",
        counts(Answers.each(items, InstanceFacts.Summary.class).map(InstanceFacts.Summary::slot)));
    for (JsonNode item : items) {
      InstanceFacts.Summary instance = Answers.facts(item, InstanceFacts.Summary.class);
      boolean leaked = instance.leaked() > 0;
      // A removed node never repeats a failed load.
      boolean isGone = instance.lostIncarnation() >= Math.max(1, instance.incarnation());
      if (!isGone && (leaked || hasBadBundle(instance))) {
        problem(
            "%s: see 'mycelium describe instance %s'"
                .formatted(
                    leaked ? "a slot has leaked" : "a bundle is " + instance.bundle(),
                    Answers.name(item)));
      }
    }
  }

  /**
   * A retry time of zero marks a download that failed only because its node stopped. Its slot has
   * the same reason, unless a preheat has failed since.
   */
  private static boolean hasBadBundle(InstanceFacts.Summary instance) {
    return switch (instance.bundle()) {
      case "quarantined" -> true;
      case "failed" ->
          instance.bundles().stream()
              .noneMatch(
                  each ->
                      each.version().equals(instance.version())
                          && Instant.EPOCH.equals(each.retryAt())
                          && instance.slots().stream()
                              .anyMatch(slot -> slot.detail().equals(each.detail())));
      default -> false;
    };
  }

  void tasks(JsonNode items) {
    fact(
        "tasks",
        counts(
            Answers.each(items, TaskStatusFacts.Accepted.class)
                .map(TaskStatusFacts.Accepted::state)));
  }

  void releaseLog(WitnessReportFacts log) {
    fact("release-log", log.used() + " statements in use");
    if (!log.waitsFor().isEmpty()) {
      problem("the release log waits: " + log.waitsFor());
    }
  }

  /** Notes the nodes that are known to be older than this program. */
  void versions(List<Resource> listed) {
    // A node without a version may be a current one whose entity has not answered.
    List<Resource> known = listed.stream().filter(is -> !is.text("version").isEmpty()).toList();
    VersionGate.older(ProgramVersion.CURRENT, known, NodeNames.NONE)
        .map(
            older -> "this program has version %s, but %s".formatted(ProgramVersion.CURRENT, older))
        .ifPresent(this::note);
  }

  /** Notes the bundled components that are updates; {@code options} end the suggested command. */
  void newerBundled(List<Declaration> newer, String options) {
    fact(
        "newer-bundled",
        newer.stream()
            .map(each -> each.component() + "@" + each.version())
            .collect(Collectors.joining(", ")));
    note(
        "this installation has newer bundled components; publish them with 'mycelium release install-bundled %s%s', which needs the current root key (--key)"
            .formatted(
                newer.stream()
                    .map(each -> each.component().value())
                    .collect(Collectors.joining(" ")),
                options));
  }

  /** Advice for the operator that does not affect the fleet's health. */
  List<String> notes() {
    return List.copyOf(notes);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  /** One of down, degraded and healthy. */
  String health() {
    return up() == 0 ? "down" : problems.isEmpty() ? "healthy" : "degraded";
  }

  private long up() {
    return nodes.values().stream()
        .filter(row -> Set.of("up", "drained").contains(row.getOrDefault("state", "")))
        .count();
  }

  /** The summary as facts, the nodes as items, the problems and the notes. */
  ObjectNode json() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("health", health());
    if (listed != null) {
      all.put("open-problems", listed.size());
    }
    all.put("nodes", "%d of %d up".formatted(up(), nodes.size()));
    all.putAll(facts);
    List<Resource> items =
        nodes.entrySet().stream().map(row -> new Resource(row.getKey(), row.getValue())).toList();
    ObjectNode json = Json.MAPPER.valueToTree(new Report(all, items));
    problems.forEach(json.putArray("problems")::add);
    if (listed != null) {
      json.set("open-problems", Json.MAPPER.valueToTree(listed));
    }
    notes.forEach(json.putArray("notes")::add);
    return json;
  }

  private static String counts(Stream<String> states) {
    Map<String, Integer> counts = new TreeMap<>();
    states.forEach(state -> counts.merge(state.isEmpty() ? "unloaded" : state, 1, Integer::sum));
    return counts.isEmpty()
        ? "none"
        : counts.entrySet().stream()
            .map(count -> count.getValue() + " " + count.getKey())
            .collect(Collectors.joining(", "));
  }

  private static String size(long bytes) {
    return bytes >= 10 * GIB ? bytes / GIB + " GiB" : bytes / MIB + " MiB";
  }
}
