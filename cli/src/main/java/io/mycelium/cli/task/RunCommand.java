package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs one operation of a component and prints its result. */
@Command(
    name = "run",
    description = "Runs an operation of a component, waits, and prints the result.",
    footer = "%n'mycelium describe component NAME' lists the operations and their inputs.")
public final class RunCommand extends FleetCommand {

  @Mixin private final FileOptions files = new FileOptions();
  @Mixin private final TaskOptions scheduling = new TaskOptions();
  @Mixin private final VariableOptions variables = new VariableOptions();

  @Mixin private final EachOptions each = new EachOptions();

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description =
          "The job's name; the same command then continues the same job (default: a new name).")
  private @Nullable String job;

  @Option(
      names = "--id",
      description =
          "The task's id; the same command then continues the same task (default: a new id).")
  private @Nullable String id;

  @Option(
      names = "--notify",
      paramLabel = "WEBHOOK",
      description = "The webhook that is told when the job ends; see 'mycelium notify list'.")
  private @Nullable String webhook;

  @Option(names = "--detach", description = "Submits the job, and does not wait for it.")
  private boolean detach;

  @Parameters(index = "0", paramLabel = "COMPONENT")
  private String component = "";

  @Parameters(index = "1", paramLabel = "OPERATION")
  private String operation = "";

  @Parameters(
      index = "2..*",
      paramLabel = "KEY=VALUE",
      description = "A field of the input; KEY:=JSON gives its value as JSON.")
  private List<String> fields = new ArrayList<>();

  @Option(names = "--versions", description = "The range of acceptable versions.")
  private String versions = "*";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long to wait; the task goes on afterwards (default: ${DEFAULT-VALUE}; for a job, no limit).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  @Override
  public Integer call() {
    if (each.isJob()) {
      return runJob();
    }
    if (job != null || detach) {
      throw usage(
          "--job and --detach need --each, --each-line or --each-row; for one task, use 'task submit'");
    }
    if (webhook != null) {
      throw usage("--notify is for jobs and schedules; add --each, --each-line or --each-row");
    }
    ApiClient client = fleet.client();
    TaskSubmission task = files.upload(client, task(inputs(client).read(fields, err())));
    FleetClient tasks = new FleetClient(client);
    Optional<String> earlier =
        id == null ? Optional.empty() : EarlierWork.task(tasks, task.id(), limit, err());
    Task ended = run(client, task);
    ResultVersions made = ResultVersions.of(ended, tasks, versions);
    if (earlier.isPresent()) {
      requireCurrent(tasks, ended);
      note(earlier.get());
    }
    boolean succeeded = ended.hasSucceeded();
    boolean hasFiles = true;
    if (output.isForPrograms()) {
      show(ended.json());
    } else if (succeeded) {
      hasFiles = new ResultPrinter(line(), fleet, client).print(ended);
    }
    try {
      files.finish(
          client, fleet, ended, output.isForPrograms() ? ResultVersions.UNKNOWN : made, hasFiles);
    } catch (RefusedException e) {
      if (succeeded) {
        throw e;
      }
      // The task's own failure must not be hidden.
      note(TerminalText.block(String.valueOf(e.getMessage()), 2));
    }
    if (!succeeded && !output.isForPrograms()) {
      throw new RefusedException(
          "task %s %s: %s%s\n%s"
              .formatted(
                  ended.id(),
                  ended.state(),
                  Display.withoutFrames(ended.reason()),
                  ResidentProblems.of(component, client),
                  TaskOutputCommand.whereItsOutputIs(ended, fleet)));
    }
    return ExitCodes.of(succeeded);
  }

  private Task run(ApiClient client, TaskSubmission task) {
    TaskWaiting waiting = new TaskWaiting(limit, spec());
    OutputFolder folder = files.outputFolder().orElse(null);
    if (!Reuse.isWanted(task)) {
      return new Task(waiting.run(client, task, Unfinished.task(task.id(), fleet, folder), err()));
    }
    TaskId shared =
        TaskWaiting.untilDecided(
                Deadline.after(limit), err(), () -> Reuse.submit(client, task, id != null, err()))
            .id();
    return new Task(waiting.await(client, shared, Unfinished.task(shared, fleet, folder), err()));
  }

  /** Refuses the result of an earlier task if it is gone or outdated. */
  private void requireCurrent(FleetClient tasks, Task task) {
    List<String> releases = List.of(ResultVersions.release(task));
    Optional<String> why =
        EarlierWork.whyGone(task)
            .or(() -> EarlierWork.whyOutdated(tasks, task, releases, versions));
    if (why.isPresent()) {
      throw new RefusedException(
          "task %s already exists, and %s\nFor a new run, give another --id.\nFor what is kept of the earlier one: mycelium describe task %s%s"
              .formatted(
                  task.id(), why.get(), FleetOptions.word(task.id().value()), fleet.asOptions()));
    }
  }

  private int runJob() {
    if (id != null) {
      throw usage("--id names one task; name a job with --job");
    }
    if (detach && files.wantsOutputs()) {
      throw usage("give --detach or --output-dir; 'mycelium job output' fetches outputs later");
    }
    String name = JobReport.name(job);
    ApiClient client = fleet.client();
    EachOptions.Items items = each.read(inputs(client), fields);
    OutputFolder folder = files.outputFolder().orElse(null);
    if (folder != null) {
      EarlierOutputs.requireNone(folder, items::names);
    }
    TaskSubmission task = files.upload(client, task(items.commonInput()));

    JobReport report = new JobReport(this);
    Optional<JobFacts> earlier =
        job == null
            ? Optional.empty()
            : EarlierWork.lookUp(() -> report.jobs().status(name), limit, err());
    TaskTemplate template = TaskTemplate.of(task);
    List<String> pages =
        new JobUpload(client, items, err())
            .run(
                early ->
                    report
                        .jobs()
                        .submit(
                            new JobBody(
                                name, template, each.parallel(), List.of(), early, webhook, true)),
                Unfinished.upload(name, fleet));
    JobBody body = new JobBody(name, template, each.parallel(), List.of(), pages, webhook, null);
    JobFacts submitted =
        Unfinished.job(name, fleet, folder).submitting(err(), () -> report.jobs().submit(body));
    if (Reuse.isWanted(task)) {
      note(Reuse.notice(component, submitted.leftOut()));
    }
    if (earlier.isPresent()) {
      report.requireCurrent(submitted, versions);
      note(EarlierWork.notice(earlier.get()));
    }
    if (detach && !submitted.hasEnded()) {
      return report.started(submitted);
    }
    boolean limited = line().getParseResult().hasMatchedOption("--timeout");
    return report.follow(submitted, limited ? limit : JobReport.NO_LIMIT, folder);
  }

  private RunInput inputs(ApiClient client) {
    RunInput reader =
        RunInput.reader(client, component, versions, operation).checkedBy(variables::checked);
    // The order of the arguments must not change the key.
    return line().getParseResult().hasMatchedOption(TaskOptionTable.REUSE.flag())
        ? reader.sorted()
        : reader;
  }

  private TaskSubmission task(byte[] input) {
    return Refusals.ofIllegal(
        () ->
            scheduling.apply(
                new TaskSubmission(
                    new TaskId(id == null ? "task-" + UUID.randomUUID() : id),
                    "run-component",
                    component,
                    versions,
                    operation,
                    input,
                    Map.of()),
                fleet));
  }
}
