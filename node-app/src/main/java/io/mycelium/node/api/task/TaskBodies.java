package io.mycelium.node.api.task;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.Times;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts submissions of the API to the bodies that task entities take. */
public final class TaskBodies {
  public static final String OFFLINE = TaskOptionTable.OFFLINE.name();

  private static final Set<String> OPTIONS =
      TaskOptionTable.all().stream()
          .map(TaskOption::name)
          .collect(Collectors.toCollection(TreeSet::new));

  private TaskBodies() {}

  /** Refuses unknown kinds, options and values, and names them. */
  public static NetworkTask of(TaskSubmission task) {
    if (task.options().containsKey(OFFLINE)) {
      throw new IllegalArgumentException(
          "only a resident can run offline; remove the option 'offline', or use 'mycelium resident add --offline'");
    }
    return ofResident(task);
  }

  /** The same for the template of a resident. */
  public static NetworkTask ofResident(TaskSubmission task) {
    for (String option : task.options().keySet()) {
      if (!OPTIONS.contains(option)) {
        throw new IllegalArgumentException("option '%s' is none of %s".formatted(option, OPTIONS));
      }
    }
    VersionRange versions = VersionRange.parse(task.versions());
    List<TaskFile> files = task.files().stream().map(TaskBodies::file).toList();
    Work work =
        TaskOptionTable.work(task.operation(), task.input(), files, withExactTime(task.options()));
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

  /** Reads the option {@code at} in every form that means the same when the request is repeated. */
  private static Map<String, String> withExactTime(Map<String, String> options) {
    String text = options.get(TaskOptionTable.AT.name());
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
    exact.put(TaskOptionTable.AT.name(), time.toString());
    return exact;
  }

  private static TaskFile file(NamedFile file) {
    try {
      return new TaskFile(file.name(), file.sizeBytes(), new Digest(file.digest()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "input file '%s': %s".formatted(file.name(), e.getMessage()), e);
    }
  }

  public static boolean isOnePreRelease(VersionRange range) {
    Version lower = range.lower();
    return lower != null && !lower.isRelease() && lower.equals(range.upper());
  }

  /** The same task for exactly one version of the component that runs its operation. */
  public static NetworkTask withVersion(NetworkTask body, Version version) {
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

  /** The work for a rerun, which starts at once and belongs to no job or run. */
  public static NetworkTask ofRerun(NetworkTask body, Version version) {
    Work work = body.work();
    return withVersion(body.with(work.with(work.options().immediate())), version)
        .withBaseline(null);
  }
}
