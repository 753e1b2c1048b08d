package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.task.TaskOptions;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say where and with which files an unsigned command runs. */
final class CommandOptions {
  @Mixin private final TaskOptions scheduling = new TaskOptions();

  @Option(
      names = "--in",
      paramLabel = "PATH",
      description = "A file or a folder that the command gets at the same path; may be repeated.")
  List<String> inputs = new ArrayList<>();

  @Option(
      names = "--out",
      paramLabel = "PATH",
      description =
          "A file, a folder or a quoted glob that comes back after a success; may be repeated.")
  List<String> outputs = new ArrayList<>();

  @Option(
      names = "--log",
      paramLabel = "PATH",
      description = "As --out, but it may be missing, and also comes back after a failure.")
  List<String> logs = new ArrayList<>();

  @Option(
      names = "--shared",
      description = "The nodes share the working directory, so no file is copied.")
  boolean shared;

  @Option(
      names = "--workdir",
      paramLabel = "DIR",
      description =
          "The working directory, from which relative paths count (default: the current one).")
  private Path workdir = Path.of("");

  @Option(
      names = "--shell",
      paramLabel = "COMPONENT",
      description =
          "The shell component, such as one with an image or a conda environment (default: ${DEFAULT-VALUE}).")
  String shell = "shell";

  /** The first word of the command ends the options, so that the command keeps its own. */
  @Spec(Spec.Target.MIXEE)
  void stopAtCommand(CommandSpec command) {
    command.parser().stopAtPositional(true);
  }

  Places places() {
    try {
      if (!Files.isDirectory(workdir)) {
        throw new RefusedException("--workdir %s is no folder; name one".formatted(workdir));
      }
      return new Places(workdir.toRealPath());
    } catch (IOException e) {
      throw Refusals.cannotBe("read", workdir, e);
    }
  }

  /** The invocation with these words; refused if an output could not come back. */
  Invocation invocation(List<String> command, List<String> ownOutputs, List<String> ownLogs) {
    if (shared && !(inputs.isEmpty() && outputs.isEmpty() && logs.isEmpty())) {
      throw new RefusedException("--shared copies no files; leave out --in, --out and --log");
    }
    Invocation invocation =
        new Invocation(places().workdir().toString(), command, ownOutputs, ownLogs, shared);
    for (OutputPattern output : invocation.returned(true)) {
      Arrival.check(output.base(), output.path(), Files.isDirectory(output.path()));
    }
    return invocation;
  }

  /** The task with its options, and without input. */
  TaskSubmission task(String id, FleetOptions fleet) {
    TaskSubmission task =
        Refusals.ofIllegal(
            () ->
                scheduling.apply(
                    new TaskSubmission(
                        new TaskId(id),
                        "run-component",
                        shell,
                        "*",
                        Program.EXEC,
                        new byte[0],
                        Map.of()),
                    fleet));
    if (shared && task.options().containsKey(TaskOptionTable.REUSE.name())) {
      throw new RefusedException(
          "--reuse can't see changes in a shared folder; leave out --reuse, or use --in and --out");
    }
    return task;
  }

  /** The same options for a task with this id and input. */
  static TaskSubmission with(TaskSubmission task, String id, byte[] input) {
    return Refusals.ofIllegal(
        () ->
            new TaskSubmission(
                new TaskId(id),
                task.kind(),
                task.component(),
                task.versions(),
                task.operation(),
                input,
                task.options()));
  }

  static String newId() {
    return "exec-" + UUID.randomUUID();
  }
}
