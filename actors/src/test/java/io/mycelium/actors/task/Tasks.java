package io.mycelium.actors.task;

import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.Capacity;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.placement.FleetView.ReleaseView;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Samples for the tests of tasks. */
public final class Tasks {
  public static final TaskId TASK = new TaskId("t-1");
  public static final ComponentId SEARCH = new ComponentId("text-search");
  public static final ComponentId WITHDRAWN = new ComponentId("withdrawn");
  public static final ComponentId UNREAD = new ComponentId("unread");
  public static final ComponentId KEEPER = new ComponentId("keeps-data");
  public static final Version ONE = Version.parse("1.0.0");
  static final Cause CAUSE = Cause.of("ada", "submit");
  public static final long GIB = 1L << 30;

  private Tasks() {}

  public static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  public static Work work(String operation) {
    return new Work(
        operation,
        new byte[] {1, 2, 3},
        Work.Requirements.NONE,
        new Work.OnCutOff.Stop(),
        Duration.ofMinutes(1));
  }

  public static Work demanding(Work.Requirements requirements) {
    return new Work(
        "search", new byte[0], requirements, new Work.OnCutOff.Stop(), Duration.ofMinutes(1));
  }

  public static NetworkTask search() {
    return search(work("search"));
  }

  public static NetworkTask search(Work work) {
    return new NetworkTask.RunComponent(SEARCH, VersionRange.parse("^1.0.0"), work);
  }

  public static NetworkTask machine() {
    return new NetworkTask.HostVirtualMachine(VersionRange.ANY, VersionRange.ANY, work("start"));
  }

  public static NodeFacts facts(NodeId node) {
    return facts(node, 1);
  }

  static NodeFacts facts(NodeId node, long incarnation) {
    return new NodeFacts(
        node,
        incarnation,
        NodeKind.RHIZOMORPH,
        "north",
        new Capacity(0.5, GIB, 2 * GIB, 10 * GIB),
        root -> false,
        true,
        false);
  }

  static ReleaseFacts release(ComponentId component) {
    return new ReleaseFacts(component, ONE, rootOf(component), 1_000, GIB / 8);
  }

  public static Digest rootOf(ComponentId component) {
    return Digest.of(component.value().getBytes(StandardCharsets.UTF_8));
  }

  /** A fleet of these nodes that has released these components in version 1.0.0. */
  public static FleetView fleet(List<NodeFacts> nodes, ComponentId... released) {
    return fleet(nodes, Map.of(), released);
  }

  /** The same, where some components need others. */
  public static FleetView fleet(
      List<NodeFacts> nodes, Map<ComponentId, Besides> besides, ComponentId... released) {
    return fleetWith(
        nodes,
        besides,
        Stream.of(released)
            .map(is -> new ReleaseFacts(is, ONE, rootOf(is), 1_000, GIB / 4, is.equals(KEEPER)))
            .toArray(ReleaseFacts[]::new));
  }

  /** The same with the facts of each release. */
  static FleetView fleetWith(
      List<NodeFacts> nodes, Map<ComponentId, Besides> besides, ReleaseFacts... released) {
    return fleetWith(nodes, besides, Optional.empty(), released);
  }

  /** A fleet of one node whose update rules no longer allow the search. */
  static FleetView rolledBack() {
    return fleetWith(
        List.of(facts(node(1))), Map.of(), Optional.of("1.0.0 is rolled back"), release(SEARCH));
  }

  private static FleetView fleetWith(
      List<NodeFacts> nodes,
      Map<ComponentId, Besides> besides,
      Optional<String> objection,
      ReleaseFacts... released) {
    return new FleetView(
        nodes,
        new ReleaseView() {
          @Override
          public long logIndex() {
            return 7;
          }

          @Override
          public Optional<ReleaseFacts> resolve(ComponentId component, VersionRange range) {
            return Stream.of(released)
                .filter(is -> is.component().equals(component) && range.contains(is.version()))
                .findFirst();
          }

          @Override
          public boolean hasUsable(ComponentId component, VersionRange range) {
            return component.equals(UNREAD) || ReleaseView.super.hasUsable(component, range);
          }

          @Override
          public Optional<String> whyNone(ComponentId component, VersionRange range) {
            return component.equals(WITHDRAWN)
                ? Optional.of("2.0.0 can't be used: yanked at index 6 (broken)")
                : Optional.empty();
          }

          @Override
          public Optional<String> objection(NodeId node, ComponentId own, Baseline baseline) {
            return objection;
          }

          @Override
          public boolean hasRulesWithin(ComponentId component, Duration age) {
            return age.toSeconds() > 5;
          }

          @Override
          public ReleaseFacts takenOn(NodeId node, ReleaseFacts newest, VersionRange range) {
            return newest;
          }

          @Override
          public Besides besides(NodeId node, ReleaseFacts release) {
            return besides.getOrDefault(release.component(), Besides.NOTHING);
          }
        });
  }

  public static FleetView fleetOf(int nodes) {
    return fleet(
        IntStream.rangeClosed(1, nodes).mapToObj(number -> facts(node(number))).toList(), SEARCH);
  }

  /** The queue of a node that hosts all tasks. */
  static TaskQueue queue(int maxWaiting) {
    return new TaskQueue(new QueueLimits(maxWaiting, GIB), () -> 1, node(1), () -> 0);
  }

  static Lease lease(long attempt, NodeId node, ComponentId component) {
    return new Lease(TASK, attempt, node, component, ONE, 1, 1, 7);
  }

  static final TaskFile BOOK = new TaskFile("my book.txt", 1, Digest.of(new byte[] {1}));
  static final TaskFile LOG = new TaskFile("log", 1, Digest.of(new byte[] {2}));
  static final AttemptUsage USAGE = new AttemptUsage(900L, 700L, 1L << 20, false, true, false);
  static final AttemptFiles FILES = new AttemptFiles(List.of(BOOK), LOG);

  public static NetworkTask reading(TaskFile... files) {
    return search(
        new Work(
            "search",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1),
            List.of(files)));
  }

  /** A search with scheduling options, given as {@code NAME=VALUE} and separated by spaces. */
  static NetworkTask with(String options) {
    Map<String, String> set =
        Stream.of(options.split(" ", -1))
            .map(option -> option.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    Function<String, Stream<String>> items =
        name -> Stream.of(set.getOrDefault(name, "").split(",")).filter(item -> !item.isEmpty());
    return search(
        work("search")
            .with(
                new Scheduling(
                    Integer.parseInt(set.getOrDefault("retries", "0")),
                    Integer.parseInt(set.getOrDefault("priority", "0")),
                    items.apply("at").map(Instant::parse).findFirst().orElse(null),
                    items.apply("after").map(TaskId::new).toList(),
                    Cpus.parse("cpus", set.getOrDefault("cpus", "0")),
                    items.apply("where").toList(),
                    null,
                    null,
                    null,
                    items.apply("lost-after").map(Duration::parse).findFirst().orElse(null),
                    null,
                    null,
                    null,
                    null)));
  }

  static LeaseRequest.Asked asked(long attempt) {
    return new LeaseRequest.Asked(SEARCH, new LeaseHolder(TASK, attempt));
  }
}
