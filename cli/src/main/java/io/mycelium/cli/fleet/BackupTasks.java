package io.mycelium.cli.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.task.TaskWaiting;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.backup.ComponentBackup.Instance;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs the components' backup operations as tasks, all at once.
 *
 * @param limit how long they may take together
 */
record BackupTasks(FleetOptions options, FleetDirectory fleet, Duration limit, CommandSpec spec)
    implements ComponentBackup.Nodes {
  @Override
  public boolean isRunning(String node) {
    return LocalNodes.running(fleet.root()).stream().anyMatch(each -> each.name().equals(node));
  }

  @Override
  public Map<Instance, String> runOperation(List<Instance> instances) throws InterruptedException {
    long start = System.nanoTime();
    Map<Instance, String> failures = new HashMap<>();
    Map<Instance, TaskId> tasks = new LinkedHashMap<>();
    for (Instance instance : instances) {
      try {
        tasks.put(instance, submit(instance));
      } catch (RefusedException | WardenException e) {
        failures.put(instance, "its operation can't be submitted (%s)".formatted(e.getMessage()));
      }
    }
    try (Unfinished.Hook _ = unfinished(tasks.values()).onExit(spec.commandLine().getErr())) {
      for (Map.Entry<Instance, TaskId> task : tasks.entrySet()) {
        try {
          await(task.getValue(), limit.minusNanos(System.nanoTime() - start));
        } catch (RefusedException e) {
          failures.put(task.getKey(), String.valueOf(e.getMessage()));
        }
      }
    }
    return failures;
  }

  private Unfinished unfinished(Collection<TaskId> tasks) {
    return Unfinished.of(
        "No backup was written, but the components go on preparing their files",
        tasks.stream()
            .map(task -> "mycelium task cancel %s%s".formatted(task, options.asOptions()))
            .collect(Collectors.joining("\n  ", "To stop them before the next backup:\n  ", "")));
  }

  private TaskId submit(Instance instance) {
    TaskSubmission task =
        new TaskSubmission(
            new TaskId("backup-" + UUID.randomUUID()),
            "run-component",
            instance.component(),
            "*",
            ComponentBackup.OPERATION,
            "{}".getBytes(UTF_8),
            Map.of("node", fleet.identity(instance.node()).nodeId()));
    var _ = options.client().json(TasksApi.SUBMIT_TASK.at().body(TaskBody.of(task)));
    return task.id();
  }

  private void await(TaskId task, Duration left) throws InterruptedException {
    Task ended;
    try {
      ended =
          new Task(
              new TaskWaiting(left.isNegative() ? Duration.ZERO : left, spec)
                  .await(options.client(), task, new PrintWriter(Writer.nullWriter())));
    } catch (RefusedException e) {
      // The task must not write into the folder during a later backup.
      var _ = options.client().json(TasksApi.CANCEL_TASK.at(task));
      throw e;
    }
    if (!ended.hasSucceeded()) {
      throw new RefusedException(
          "task %s %s: %s".formatted(task, ended.state(), Display.withoutFrames(ended.reason())));
    }
  }
}
