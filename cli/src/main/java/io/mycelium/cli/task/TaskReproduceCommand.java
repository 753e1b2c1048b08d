package io.mycelium.cli.task;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetLog;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.runtime.exec.LocalAttempt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Fetches what a program's task ran on, with a script that runs it on this machine. */
@Command(
    name = "reproduce",
    description =
        "Fetches the release, input files and arguments of a program's task, and writes a script that runs its command on this machine.",
    footer = "%nThe script runs the program with your rights, and without a sandbox.")
public final class TaskReproduceCommand extends FleetCommand {
  private static final String SCRIPT = "run.sh";

  @Parameters(paramLabel = "TASK")
  private String name = "";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      required = true,
      description = "A new or empty folder.")
  private Path folder = Path.of("");

  /** The answer for programs. */
  public record Reproduced(String release, String script, List<String> differences)
      implements ApiRecord {}

  @Override
  public Integer call() throws IOException {
    requireEmptyFolder();
    ApiClient client = fleet.client();
    Task task =
        new Task(
            client.json(
                ResourcesApi.one(
                    ResourceKind.TASKS, Names.whole(client, ResourceKind.TASKS, name))));
    Release bundle = bundleOf(task);
    Manifest manifest = bundle.verified().manifest();
    Reproduction work = new Reproduction(task, manifest, imagesOf(manifest), input(client, task));
    String script = Refusals.ofIllegal(() -> new ReproductionScript(work).text());
    withProgress("", status -> write(work, bundle, script, status));

    List<String> differences =
        Stream.concat(
                bundle.whyUnusable().map("The release is withdrawn: %s."::formatted).stream(),
                work.differences().stream())
            .toList();
    String file = folder.toAbsolutePath().normalize().resolve(SCRIPT).toString();
    return done(
        Resource.of(task.id().value(), new Reproduced(work.release(), file, differences)),
        "Fetched %s and the inputs of task %s.\nTo run it: sh %s\nWhat differs from the node:\n  %s"
            .formatted(
                work.release(),
                task.id(),
                FleetOptions.word(file),
                String.join("\n  ", differences)));
  }

  private void requireEmptyFolder() throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        if (files.findAny().isEmpty()) {
          return;
        }
      }
    }
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException(
          "%s exists and is not an empty folder, so nothing was written; give another --dir"
              .formatted(folder));
    }
  }

  /** The bundle for this machine of the release that the task ran last, or else its first. */
  private Release bundleOf(Task task) {
    Optional<String> gone = EarlierWork.whyGone(task);
    if (gone.isPresent()) {
      throw refusal(task, "it %s, so its input is gone".formatted(gone.get()));
    }
    String[] ran = lastRelease(task).split("@", 2);
    if (ran.length < 2) {
      throw refusal(
          task,
          task.hasEnded()
              ? "it has ended before it ran any release; 'mycelium describe task' says why"
              : "it is %s; wait for its end, or cancel it".formatted(task.state()));
    }
    Release release =
        release(new ComponentId(ran[0]), Version.parse(ran[1]))
            .orElseThrow(() -> refusal(task, "this node lacks its release; try again"));
    Manifest manifest = release.verified().manifest();
    if (manifest.runsSteps()) {
      throw refusal(task, "it is the run of a pipeline; name the task of one of its steps");
    }
    if (manifest.program().filter(Program::runsCommands).isPresent()) {
      throw refusal(
          task,
          "nobody has signed its command, which would run here with your rights; read it with 'mycelium describe task'");
    }
    if (manifest.program().isEmpty()) {
      throw refusal(
          task,
          "%s is a Java or WebAssembly component, which has no command and runs only in a node; use 'mycelium task rerun'"
              .formatted(ran[0]));
    }
    if (release.isRevoked()) {
      throw refusal(task, "its release is " + release.whyUnusable().orElseThrow());
    }
    if (ConfidentialFiles.isIn(manifest)) {
      throw refusal(task, "its release is encrypted for the nodes; use 'mycelium task rerun'");
    }
    return release.bundleFor(Platform.HERE).orElse(release);
  }

  /** A task that has ended between two attempts, or in a pause, has it only in its provenance. */
  private static String lastRelease(Task task) {
    String ran = ResultVersions.release(task);
    String version =
        Objects.requireNonNullElse(task.facts(TaskStatusFacts.Provenance.class).version(), "");
    return ran.isEmpty() && task.hasEnded() && !version.isEmpty()
        ? task.facts(TaskStatusFacts.Origin.class).component() + "@" + version
        : ran;
  }

  private Optional<Release> release(ComponentId component, Version version) {
    return new FleetLog(fleet.client(), fleet.root(), _ -> {})
        .about(List.of(LogExcerpt.version(component, version)))
        .release(component, version);
  }

  private List<Image> imagesOf(Manifest program) {
    return program.dependencies().stream().flatMap(each -> imageOf(each).stream()).toList();
  }

  private Optional<Image> imageOf(Dependency exact) {
    return Optional.ofNullable(exact.range().lower())
        .flatMap(version -> release(exact.component(), version))
        .flatMap(release -> release.verified().manifest().image());
  }

  private static byte[] input(ApiClient client, Task task) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    client.download(TasksApi.GET_TASK_INPUT.at(task.id()).target(), input);
    return input.toByteArray();
  }

  /** Fills a draft in the folder, so that a failure removes nothing but that draft. */
  private Path write(Reproduction work, Release bundle, String script, Consumer<String> status) {
    try {
      Path draft = Files.createTempDirectory(Files.createDirectories(folder), ".draft");
      try {
        fetchInputs(work.task(), draft.resolve("inputs"), status);
        new FleetReleases(fleet, status).extract(bundle, draft.resolve("release"));
        work.manifest().restoreIn(draft.resolve("release"), 0);
        moveSources(work.operation().spec(), draft.resolve("release"), draft.resolve("component"));
        Files.createDirectory(draft.resolve("state"));
        Path secrets = Files.createDirectory(draft.resolve("secrets"));
        Files.writeString(secrets.resolve(LocalAttempt.SETTINGS_FILE), "{}");
        Files.write(draft.resolve("stdin"), work.input());
        var _ =
            Files.write(draft.resolve(SCRIPT), script.getBytes(StandardCharsets.UTF_8))
                .toFile()
                .setExecutable(true);
        for (String part : List.of("inputs", "component", "state", "secrets", "stdin", SCRIPT)) {
          Files.move(draft.resolve(part), folder.resolve(part));
        }
        return folder;
      } finally {
        FileTree.delete(draft);
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("written", folder, e);
    }
  }

  private static void moveSources(OperationSpec spec, Path release, Path into) throws IOException {
    OperationSpec.Sources sources = spec.sources();
    ProgramTree all = ProgramTree.unpackedIn(release);
    ProgramTree seen = sources == null ? all : all.only(sources.paths());
    Files.createDirectory(into);
    for (Map.Entry<String, Path> file : seen.files().entrySet()) {
      Path target = into.resolve(file.getKey());
      Files.createDirectories(target.resolveSibling(""));
      Files.move(file.getValue(), target);
    }
    seen.linkIn(into);
  }

  private void fetchInputs(Task task, Path into, Consumer<String> status) {
    FileTransfers transfers = new FileTransfers(fleet.client()).of(task.id());
    List<NamedFile> inputs =
        Objects.requireNonNullElse(task.facts(TaskStatusFacts.Files.class).inputs(), List.of());
    try {
      List<NamedFile> files = transfers.expand(inputs);
      var _ = new OutputFolder(into, false).fetch(files, List.of(), transfers, status);
      files.forEach(file -> into.resolve(file.name()).toFile().setReadOnly());
    } catch (RefusedException e) {
      throw ApiError.NOT_FOUND.caused(e)
          ? refusal(
              task,
              "an input file has expired or is lost (%s); submit the work again with its files"
                  .formatted(e.getMessage()))
          : e;
    }
  }

  private static RefusedException refusal(Task task, String why) {
    return new RefusedException("task %s can't be reproduced: %s".formatted(task.id(), why));
  }
}
