package io.mycelium.node.api.actors;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.NetworkTask;
import io.mycelium.actors.task.Scheduling;
import io.mycelium.actors.task.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.Times;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tasks as the fleet knows them, from tasks as they are submitted. */
final class TaskBodies {
  /** How long an attempt may run unless the task says otherwise. */
  static final Duration DEFAULT_TIME_LIMIT = Work.MAX_TIME_LIMIT;

  private static final String NODE = "node";
  private static final String ZONE = "zone";
  private static final String NOT_ON = "not-on";
  private static final String REQUIRES = "requires";
  private static final String MEMORY = "memory-bytes";
  private static final String TIME_LIMIT = "time-limit";
  private static final String ON_CUT_OFF = "on-cut-off";
  static final String OFFLINE = "offline";
  private static final Duration MIN_OFFLINE = Duration.ofSeconds(30);
  private static final Duration MAX_OFFLINE = Duration.ofDays(365);
  private static final Set<String> OPTIONS =
      Stream.concat(
              Stream.of(NODE, ZONE, NOT_ON, REQUIRES, MEMORY, TIME_LIMIT, ON_CUT_OFF, OFFLINE),
              Scheduling.OPTIONS.stream())
          .collect(Collectors.toCollection(TreeSet::new));

  private TaskBodies() {}

  /** Refuses kinds, options and values that it does not know, by name. */
  static NetworkTask of(TaskSubmission task) {
    if (task.options().containsKey(OFFLINE)) {
      throw new IllegalArgumentException(
          "only a resident can run offline; remove the option 'offline', or use 'mycelium resident add --offline'");
    }
    return ofResident(task);
  }

  /** The same for the template of a resident. */
  static NetworkTask ofResident(TaskSubmission task) {
    for (String option : task.options().keySet()) {
      if (!OPTIONS.contains(option)) {
        throw new IllegalArgumentException("option '%s' is none of %s".formatted(option, OPTIONS));
      }
    }
    VersionRange versions = VersionRange.parse(task.versions());
    Work work = work(task);
    if (!task.kind().equals("run-component") && !task.component().isEmpty()) {
      throw new IllegalArgumentException(
          "a task of kind '%s' determines its own components, but '%s' was given"
              .formatted(task.kind(), task.component()));
    }
    return switch (task.kind()) {
      case "run-component" ->
          new NetworkTask.RunComponent(new ComponentId(task.component()), versions, work);
      case "network-coordination" -> new NetworkTask.NetworkCoordination(versions, work);
      case "manage-storage" -> new NetworkTask.ManageStorage(versions, work);
      case "host-virtual-machine" -> new NetworkTask.HostVirtualMachine(versions, versions, work);
      default ->
          throw new IllegalArgumentException(
              "kind '%s' is none of run-component, network-coordination, manage-storage, host-virtual-machine"
                  .formatted(task.kind()));
    };
  }

  private static Work work(TaskSubmission task) {
    Map<String, String> options = task.options();
    String node = options.get(NODE);
    return new Work(
        task.operation(),
        task.input(),
        new Work.Requirements(
            number(options.getOrDefault(MEMORY, "0")),
            options.get(ZONE),
            node == null ? null : new NodeId(node),
            TaskSubmission.items(options, NOT_ON).stream().map(NodeId::new).toList(),
            TaskSubmission.items(options, REQUIRES)),
        cutOff(options),
        options.containsKey(TIME_LIMIT)
            ? duration(TIME_LIMIT, options.get(TIME_LIMIT))
            : DEFAULT_TIME_LIMIT,
        task.files().stream().map(TaskBodies::file).toList(),
        Scheduling.parse(withExactTime(options)));
  }

  /** Reads the option {@code at} in every form that means the same when the request is repeated. */
  private static Map<String, String> withExactTime(Map<String, String> options) {
    String text = options.get("at");
    if (text == null) {
      return options;
    }
    Instant time = Times.parse(text, Instant.EPOCH, ZoneOffset.UTC);
    if (!time.equals(
        Times.parse(text, Instant.EPOCH.plus(Duration.ofDays(2)), ZoneOffset.ofHours(1)))) {
      throw new IllegalArgumentException(
          "option at is '%s', which depends on when and where it is read; give a time with its offset, like 2027-01-01T03:00:00Z, or use --at"
              .formatted(text));
    }
    Map<String, String> exact = new TreeMap<>(options);
    exact.put("at", time.toString());
    return exact;
  }

  /** The options that make this work, without those that have their defaults. */
  static Map<String, String> options(Work work) {
    Work.Requirements needs = work.requirements();
    Map<String, String> options = new TreeMap<>(work.options().options());
    options.put(NODE, needs.node() == null ? "" : needs.node().value());
    options.put(ZONE, needs.zone() == null ? "" : needs.zone());
    options.put(NOT_ON, needs.notOn().stream().map(NodeId::value).collect(Collectors.joining(",")));
    options.put(REQUIRES, String.join(",", needs.capabilities()));
    options.put(MEMORY, needs.memoryBytes() == 0 ? "" : Long.toString(needs.memoryBytes()));
    options.put(
        TIME_LIMIT,
        work.timeLimit().equals(DEFAULT_TIME_LIMIT) ? "" : Durations.typed(work.timeLimit()));
    options.put(
        ON_CUT_OFF,
        work.onCutOff() instanceof Work.OnCutOff.Continue(var ttl) ? Durations.typed(ttl) : "");
    options.put(
        OFFLINE,
        work.onCutOff() instanceof Work.OnCutOff.Offline(var limit) ? Durations.typed(limit) : "");
    options.values().removeIf(String::isEmpty);
    return options;
  }

  private static TaskFile file(NamedFile file) {
    try {
      return new TaskFile(file.name(), file.sizeBytes(), new Digest(file.digest()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "input file '%s': %s".formatted(file.name(), e.getMessage()), e);
    }
  }

  /** The same task for exactly one version of the component that runs its operation. */
  static NetworkTask withVersion(NetworkTask body, Version version) {
    VersionRange only = VersionRange.exactly(version);
    return switch (body) {
      case NetworkTask.RunComponent(var component, _, var work) ->
          new NetworkTask.RunComponent(component, only, work);
      case NetworkTask.NetworkCoordination(_, var work) ->
          new NetworkTask.NetworkCoordination(only, work);
      case NetworkTask.ManageStorage(_, var work) -> new NetworkTask.ManageStorage(only, work);
      case NetworkTask.HostVirtualMachine(_, var memory, var work) ->
          new NetworkTask.HostVirtualMachine(only, memory, work);
    };
  }

  private static Work.OnCutOff cutOff(Map<String, String> options) {
    String text = options.getOrDefault(ON_CUT_OFF, "stop");
    if (!text.equals("stop")) {
      return new Work.OnCutOff.Continue(duration(ON_CUT_OFF, text));
    }
    String offline = options.get(OFFLINE);
    if (offline == null) {
      return new Work.OnCutOff.Stop();
    }
    Duration limit = duration(OFFLINE, offline);
    if (limit.compareTo(MIN_OFFLINE) < 0 || limit.compareTo(MAX_OFFLINE) > 0) {
      throw new IllegalArgumentException(
          "offline is %s; give a time from %d s to %d days"
              .formatted(offline, MIN_OFFLINE.toSeconds(), MAX_OFFLINE.toDays()));
    }
    return new Work.OnCutOff.Offline(limit);
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "option %s='%s' is not an integer".formatted(MEMORY, text), e);
    }
  }

  private static Duration duration(String option, String text) {
    try {
      return Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "option %s='%s' is not a duration like PT30S or 30s".formatted(option, text), e);
    }
  }
}
