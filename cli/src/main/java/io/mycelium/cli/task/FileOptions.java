package io.mycelium.cli.task;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.runtime.exec.KilledMarker;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a new task that upload its input files and fetch its outputs. */
final class FileOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--file",
      paramLabel = "PATH",
      description = "An input file, or a folder of them; may be repeated.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--output-dir",
      paramLabel = "DIR",
      description = "Waits for the task, and fetches its output files into this folder.")
  private @Nullable Path folder;

  @Mixin private final FetchOptions fetching = new FetchOptions();

  Optional<OutputFolder> outputFolder() {
    if (folder == null) {
      fetching.requireNoRule(spec.commandLine());
      return Optional.empty();
    }
    return Optional.of(fetching.into(folder, spec.commandLine()));
  }

  boolean wantsOutputs() {
    return folder != null;
  }

  /** Checks the inputs and the output folder, uploads the inputs, and adds them to the task. */
  TaskSubmission upload(ApiClient client, TaskSubmission task) {
    LocalInputs inputs = LocalInputs.of(paths);
    outputFolder().ifPresent(OutputFolder::create);
    return paths.isEmpty()
        ? task
        : task.withFiles(inputs.upload(client, spec.commandLine().getErr()));
  }

  /**
   * Fetches the outputs of an ended task if that was asked for, or else prints the command for it.
   * Names the task's release if there is a folder, or if the release is outdated.
   *
   * @param hasFiles false if the only output file is a result that was printed
   */
  void finish(
      ApiClient client, FleetOptions fleet, Task task, ResultVersions made, boolean hasFiles) {
    PrintWriter err = spec.commandLine().getErr();
    made.sentence().filter(_ -> folder != null || made.isOutdated()).ifPresent(err::println);
    incomplete(task).ifPresent(err::println);
    if (folder != null) {
      err.println(TerminalText.line(fetch(client, fleet, task, outputFolder().orElseThrow(), err)));
    } else if (hasFiles && !task.outputs().isEmpty()) {
      err.println(notFetched(task, fleet));
    }
    err.flush();
  }

  /** The warning for a task whose outputs have the {@link KilledMarker}. */
  static Optional<String> incomplete(Task task) {
    return task.outputs().stream()
        .filter(file -> file.name().equals(KilledMarker.NAME))
        .findFirst()
        .map(_ -> "The result may be incomplete: " + KilledMarker.WARNING + ".");
  }

  /** The line that says how to fetch a task's output files. */
  static String notFetched(Task task, FleetOptions fleet) {
    return TerminalText.line(
        "Not fetched: %s. Run: mycelium task output %s%s"
            .formatted(
                listed(task.outputs()), FleetOptions.word(task.id().value()), fleet.asOptions()));
  }

  /** Fetches a task's outputs, applies the rule for earlier ones, and returns a sentence. */
  static String fetch(
      ApiClient client, FleetOptions fleet, Task task, OutputFolder into, PrintWriter err) {
    // Such a task lists no outputs, so the last copies of them would pass for earlier ones.
    Optional<String> gone = EarlierWork.whyGone(task);
    if (gone.isPresent()) {
      throw new RefusedException(
          "task %s %s, so nothing was fetched; for a new run, give another --id"
              .formatted(task.id(), gone.get()));
    }
    FileTransfers transfers = new FileTransfers(client).of(task.id());
    List<NamedFile> outputs = transfers.expand(task.outputs());
    Set<String> names = outputs.stream().map(NamedFile::name).collect(Collectors.toSet());
    // A folder that gets no record now may get one later.
    names.forEach(FetchRecord::requireOtherName);
    EarlierOutputs earlier = new EarlierOutputs(into, command(task), fleet);
    if (task.hasSucceeded()) {
      earlier.requireNone(names, () -> into.hasClash(outputs));
    }
    String done =
        outputs.isEmpty()
            ? "Task %s has no output files.".formatted(task.id())
            : continuable(task, into, fleet, err, () -> download(transfers, outputs, into, err));
    earlier.settle(names, task.hasSucceeded(), err);
    return task.hasSucceeded() || task.outputs().isEmpty()
        ? done
        : done + "; the task has not succeeded, so its files may be partial";
  }

  private static String command(Task task) {
    return "task output " + FleetOptions.word(task.id().value());
  }

  /** Runs a download, and names the command that continues it if it ends early. */
  private static String continuable(
      Task task,
      OutputFolder into,
      FleetOptions fleet,
      PrintWriter err,
      Supplier<String> download) {
    String command = command(task);
    try {
      return Unfinished.fetch(into, command, fleet).onExit(err, download);
    } catch (RefusedException e) {
      Unfinished notice =
          ApiError.NOT_FOUND.caused(e)
              ? Unfinished.lost(into)
              : Unfinished.fetch(into, command, fleet, OutputFolder.isClash(e));
      throw notice.addedTo(e);
    }
  }

  private static String download(
      FileTransfers transfers, List<NamedFile> outputs, OutputFolder into, PrintWriter err) {
    return ProgressLines.during(
        err,
        "",
        status -> {
          int unchanged = outputs.size() - into.fetch(outputs, List.of(), transfers, status);
          return "Fetched %s into %s%s"
              .formatted(listed(outputs), into.root(), OutputFolder.had(unchanged));
        });
  }

  private static String listed(List<NamedFile> outputs) {
    if (outputs.stream().anyMatch(file -> FileLists.isList(file.name()))) {
      return "more than %d output files".formatted(FileNames.MAX_FILES);
    }
    return outputs.size() == 1
        ? "the output file '%s'".formatted(outputs.getFirst().name())
        : outputs.size() + " output files";
  }
}
