package io.mycelium.cli.exec;

import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Submits the job of a workflow engine, and records which outputs are to come back. */
@Command(
    name = "submit",
    description = "Submits a command as 'exec' does, prints the id of its task, and does not wait.")
final class EngineSubmitCommand extends FleetCommand {
  /** An engine fails a job that it can't submit. */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @Mixin private final CommandOptions options = new CommandOptions();

  @Option(
      names = "--snakemake",
      paramLabel = "JOBSCRIPT",
      description =
          "Takes the command, its files, threads, memory and time from a job script of Snakemake.")
  private @Nullable Path jobScript;

  @Option(
      names = "--without",
      paramLabel = "DIR",
      description =
          "With --snakemake: a path that the Snakefile never searches. Jobs don't get its names, and may leave hidden folders and secrets there.")
  private List<String> absent = new ArrayList<>();

  @Option(
      names = "--env",
      paramLabel = "NAME",
      description =
          "With --snakemake: a variable that jobs get from here. Viewers of the fleet can read its value.")
  private List<String> sentVariables = new ArrayList<>();

  @Option(
      names = "--no-env",
      paramLabel = "NAME",
      description =
          "With --snakemake: a variable that the workflow names, but that jobs can do without.")
  private List<String> unsentVariables = new ArrayList<>();

  @Parameters(paramLabel = "COMMAND", description = "The program and its arguments.")
  private List<String> words = new ArrayList<>();

  @Override
  public Integer call() {
    if (words.isEmpty() == (jobScript == null)) {
      throw usage("give either a command or --snakemake");
    }
    if (line().getParseResult().hasMatchedOption(TaskOptionTable.REUSE.flag())) {
      throw usage("the engine decides what runs again; leave out --reuse");
    }
    try {
      if (jobScript != null) {
        return submitScript(jobScript.toAbsolutePath());
      }
      Invocation invocation = options.invocation(words, options.outputs, options.logs);
      return submit(invocation, Inputs.of(options.inputs, options.places()), Map.of());
    } catch (IOException e) {
      throw new RefusedException("the job can't be submitted: " + RefusedException.reason(e), e);
    }
  }

  private int submitScript(Path script) throws IOException {
    SnakemakeJob job = SnakemakeJob.parse(TextFile.read(script), sentVariables);
    SnakemakeVariables variables =
        new SnakemakeVariables(System.getenv(), sentVariables, unsentVariables);
    variables.check(Path.of(job.snakefile().orElse("Snakefile")), options.shared);
    String commands = variables.exports() + job.script();
    if (options.shared) {
      return submit(
          options.invocation(List.of("sh", "-c", commands), List.of(), List.of()),
          new Inputs(),
          job.options());
    }
    if (job.isGroup()) {
      throw new RefusedException(
          "a group of jobs needs a shared folder: write the profile with '-- --shared', or take 'group' out of the rules");
    }
    Places places = options.places();
    List<String> inputs = inputs(job, script, places);
    List<String> outputs = declared(job.paths("output"), options.outputs);
    List<String> logs = declared(job.paths("log"), options.logs);
    SideFiles others = SideFiles.inNewFolder();
    Invocation invocation =
        options.invocation(
            List.of(
                "sh",
                "-c",
                others.collecting(
                    commands,
                    normalized(Stream.concat(outputs.stream(), logs.stream())),
                    normalized(absent.stream()),
                    SideFiles.INPUTS_IN_SANDBOX)),
            outputs,
            Stream.concat(logs.stream(), Stream.of(others.folder())).toList());
    Set<Path> leftOut =
        Stream.of(inputs, job.paths("output"), job.paths("log"), absent)
            .flatMap(List::stream)
            .map(path -> places.resolve(path, "the input"))
            .collect(Collectors.toSet());
    Path copies = Files.createTempDirectory("mycelium-workflow");
    try {
      Inputs all =
          WorkflowFiles.of(places, leftOut::contains, copies).and(Inputs.of(inputs, places));
      // The job waits for the folder of its script.
      all.emptyFolders().add(script.resolveSibling(""));
      return submit(invocation, all, job.options());
    } finally {
      FileTree.delete(copies);
    }
  }

  /** The system's folders are the node's own. */
  private List<String> inputs(SnakemakeJob job, Path script, Places places) {
    Stream<String> awaited =
        Stream.of(script + ".waitforfilesfile.txt").filter(list -> Files.exists(Path.of(list)));
    return Stream.of(job.paths("input").stream(), job.snakefile().stream(), awaited)
        .flatMap(paths -> paths)
        .filter(path -> !Places.isOfTheSandbox(places.workdir().resolve(path)))
        .collect(Collectors.toCollection(() -> new ArrayList<>(options.inputs)));
  }

  private List<String> declared(List<String> ofJob, List<String> ofOptions) {
    return Stream.concat(normalized(ofJob.stream()).stream(), ofOptions.stream()).toList();
  }

  private List<String> normalized(Stream<String> paths) {
    Places places = options.places();
    return paths.map(path -> places.text(places.resolve(path, "the path"))).toList();
  }

  /** A task option of the command line replaces that of the job. */
  private int submit(Invocation invocation, Inputs given, Map<String, String> ofJob)
      throws IOException {
    Inputs inputs = new Inputs().and(given);
    Connection connection = new Connection(this, PATIENCE);
    // The names of nodes need the fleet.
    var _ = connection.outlasting(connection::client);
    TaskSubmission template = options.task(CommandOptions.newId(), fleet);
    for (Map.Entry<String, String> option : ofJob.entrySet()) {
      if (!template.options().containsKey(option.getKey())) {
        template = template.withOption(option.getKey(), option.getValue());
      }
    }
    TaskSubmission task =
        CommandOptions.with(
            template, template.id().value(), invocation.input(inputs.emptyFolders(), false));
    List<NamedFile> files = inputs.named(connection.upload(inputs.files().values()));
    JobRecords.here().add(task.id(), invocation);
    return print(connection.outlasting(() -> connection.submit(task, files)).id().value());
  }
}
