package io.mycelium.cli.task;

import io.mycelium.actors.schedule.CronLine;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.ScheduleClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a schedule. */
@Command(
    name = "add",
    description = "Adds a schedule, and shows its next times.",
    footer =
        "%nFiles and lines are read now; add the schedule with --replace when they change. --at and --after do not apply.")
final class ScheduleAddCommand extends FleetCommand {
  private static final Duration CHECK_LIMIT = Duration.ofMinutes(5);

  @Mixin private final TaskOptions scheduling = new TaskOptions();
  @Mixin private final VariableOptions variables = new VariableOptions();
  @Mixin private final EachOptions each = new EachOptions();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Up to 63 letters, digits and hyphens.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "A field of the input; KEY:=JSON gives its value as JSON.")
  private List<String> fields = new ArrayList<>();

  @Option(
      names = "--cron",
      required = true,
      paramLabel = "LINE",
      description =
          "Minute, hour, day, month and weekday, like '30 2 * * *', or a nickname like @daily; CRON_TZ=ZONE may come first.")
  private String cron = "";

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "The zone of the cron line, like Europe/Berlin (default: UTC).")
  private String timeZone = "UTC";

  @Option(names = "--component", required = true, description = "The component to run.")
  private String component = "";

  @Option(names = "--operation", required = true, description = "Its operation.")
  private String operation = "";

  @Option(names = "--versions", description = "The range of acceptable versions.")
  private String versions = "*";

  @Option(
      names = "--file",
      paramLabel = "PATH",
      description = "An input file of every task, or a folder of them; may be repeated.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--overlap",
      paramLabel = "RULE",
      description =
          "For a run that is due before the last has ended: skip (default), queue or allow.")
  private ScheduleRule.Overlap overlap = ScheduleRule.Overlap.SKIP;

  @Option(
      names = "--missed",
      paramLabel = "RULE",
      description =
          "For runs that were missed during an outage: once (default) starts one run to catch up, and skip starts none.")
  private ScheduleRule.Missed missed = ScheduleRule.Missed.ONCE;

  @Option(
      names = "--notify",
      paramLabel = "WEBHOOK",
      description = "The webhook that is told when a run ends; see 'mycelium notify list'.")
  private @Nullable String webhook;

  @Option(
      names = "--input-file",
      paramLabel = "FILE",
      description =
          "A text file as the input, instead of KEY=VALUE; for example a pipeline, which is checked first.")
  private @Nullable Path inputFile;

  @Option(names = "--replace", description = "Replaces another rule of this name.")
  private boolean replace;

  @Option(
      names = "--same-files",
      description = "Allows --each: every run works on the files that match now, as they are now.")
  private boolean sameFiles;

  @Override
  public Integer call() {
    var _ = Refusals.ofIllegal(() -> new ScheduleName(name));
    CronLine line = Refusals.ofIllegal(() -> CronLine.parse(cron, timeZone));
    boolean isJob = each.isJob();
    requireMeantFiles();
    Path file = inputFile;
    if (file != null
        && (!fields.isEmpty() || line().getParseResult().hasMatchedOption("--each-line"))) {
      throw usage("--input-file is the whole input; leave out KEY=VALUE and --each-line");
    }
    ApiClient client = fleet.client();
    RunInput inputs =
        file == null
            ? RunInput.reader(client, component, versions, operation).checkedBy(variables::checked)
            : new RunInput(_ -> variables.checked(InputFile.read(file, false)), Optional.empty());
    EachOptions.Items items = isJob ? each.read(inputs, fields) : null;
    TaskTemplate task =
        template(client, items == null ? inputs.read(fields, err()) : items.commonInput());
    ScheduleBody body =
        new ScheduleBody(
            name,
            line.text(),
            line.timeZone(),
            overlap.name().toLowerCase(Locale.ROOT),
            missed.name().toLowerCase(Locale.ROOT),
            replace,
            task,
            each.parallel(),
            List.of(),
            items == null ? List.of() : each.store(client, items),
            webhook);
    return print(ScheduleVerbsCommand.shown(output, new ScheduleClient(client).add(body)));
  }

  private void requireMeantFiles() {
    boolean hasGlob = line().getParseResult().hasMatchedOption("--each");
    if (sameFiles && !hasGlob) {
      throw usage("--same-files needs --each");
    }
    if (hasGlob && !sameFiles) {
      throw new RefusedException(
          "--each is read only now, so no run would see a new or changed file; if that is meant, add --same-files. For files that arrive later, schedule a pipeline whose first step reads their folder, as in docs/operating/inbox.md");
    }
  }

  private TaskTemplate template(ApiClient client, byte[] input) {
    TaskSubmission task =
        scheduling.apply(
            Refusals.ofIllegal(
                () ->
                    new TaskSubmission(
                        new TaskId(name),
                        "run-component",
                        component,
                        versions,
                        operation,
                        input,
                        Map.of())),
            fleet);
    if (task.options().containsKey("at")
        || task.options().containsKey("after")
        || task.options().containsKey("after-job")) {
      throw new RefusedException(
          "a schedule takes no --at or --after, because its cron line says when it runs; leave them out");
    }
    LocalInputs files = LocalInputs.of(paths);
    // The items of --each-line have inputs of their own.
    if (!line().getParseResult().hasMatchedOption("--each-line")) {
      BundledExtensions.checkOf(component, operation)
          .ifPresent(check -> check(client, check, input));
    }
    List<String> empty = EmptyFolders.in(paths);
    // For a pipeline, such a folder may be an item, which every run would leave out unnoticed.
    if (!empty.isEmpty() && BundledExtensions.checkOf(component, operation).isPresent()) {
      throw new RefusedException(
          "the runs would not see these empty folders: %s; remove them, or put a file into each"
              .formatted(String.join(", ", empty)));
    }
    if (!empty.isEmpty()) {
      note(
          "warning: the runs will not see these empty folders: %s; put a file into each that they need"
              .formatted(String.join(", ", empty)));
    }
    return TaskTemplate.of(
        task.withFiles(
            withProgress("", status -> files.upload(new FileTransfers(client), status))));
  }

  /** Refuses an input with which every run would fail. */
  private void check(ApiClient client, String check, byte[] input) {
    TaskId id = new ScheduleName(name).check(UUID.randomUUID());
    Task task =
        new Task(
            new TaskWaiting(CHECK_LIMIT, spec())
                .run(
                    client,
                    new TaskSubmission(
                        id, "run-component", component, versions, check, input, Map.of()),
                    Unfinished.of(
                        "The schedule was not added, since its check has not ended",
                        "To see why: mycelium describe task " + id + fleet.asOptions()),
                    err()));
    if (!task.hasSucceeded()) {
      String message = task.facts(TaskStatusFacts.Failure.class).message();
      throw new RefusedException(
          "the schedule was not added: "
              + (message.isEmpty() ? Display.withoutFrames(task.reason()) : message));
    }
    WarningPrinter.print(task, err());
  }
}
