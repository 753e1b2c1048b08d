package io.mycelium.cli.task;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of jobs. */
@Command(
    name = "job",
    description = "Follows, cancels, retries and erases jobs, and gets their outputs.",
    footer = "%n'mycelium run --each' starts a job, and 'mycelium get jobs' lists them.")
public final class JobVerbsCommand extends CommandGroup {
  private static final String NAME = "The job's whole name.";
  private static final String WAIT =
      "Waits for the job's end, and fails unless every item succeeded.";

  public JobVerbsCommand() {
    super("status, items, output, cancel, retry or erase");
  }

  @Command(
      name = "status",
      description = "Shows a job's progress, and its first failures with their logs.")
  int status(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    JobReport report = new JobReport(verb);
    JobFacts job = report.jobs().status(name);
    return wait ? report.follow(job, JobReport.NO_LIMIT, null) : report.show(job);
  }

  @Command(
      name = "items",
      description = "Prints a line for each item of a job: its state, task and name.")
  int items(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              defaultValue = "",
              description = "Only those that are waiting, running, succeeded or failed.")
          String state) {
    new JobClient(verb.fleet.client())
        .items(name, state)
        .map(
            item ->
                verb.output.each(
                    Json.MAPPER.valueToTree(Resource.of(item.item(), item)),
                    _ -> "%-9s  %s  %s".formatted(item.state(), item.task(), item.item())))
        .forEach(this::print);
    return ExitCodes.DONE;
  }

  @Command(
      name = "output",
      description = "Fetches the result and the output files of each item that has succeeded.",
      footer = "%nThe exit status is 0 only if the outputs of every item were fetched.")
  int output(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--output-dir",
              paramLabel = "DIR",
              required = true,
              description = "Gets a folder for each item.")
          Path folder,
      @Mixin FetchOptions fetching,
      @Option(names = "--wait", description = "Waits for the job's end first.") boolean wait) {
    JobReport report = new JobReport(verb);
    OutputFolder into = fetching.into(folder, verb.line());
    JobFacts now = report.jobs().status(name);
    if ("erased".equals(now.content())) {
      throw new RefusedException("job %s was erased, and with it its outputs".formatted(name));
    }
    into.create();
    EarlierOutputs.requireNone(
        into, () -> report.jobs().items(name, "").map(JobsApi.JobItemFacts::item));
    JobOutputs outputs = new JobOutputs(new FleetClient(verb.fleet.client()), verb.fleet, into);
    JobFacts job = wait ? report.ended(now, JobReport.NO_LIMIT, outputs) : now;
    JobOutputs.Fetched fetched = outputs.fetch(job, err());
    verb.done(Resource.of(name, job), fetched.sentence());
    return fetched.exitCode();
  }

  @Command(name = "cancel", description = "Cancels a job's open tasks, and starts no others.")
  int cancel(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    JobReport report = new JobReport(verb);
    return report.started(report.jobs().cancel(name));
  }

  @Command(
      name = "retry",
      description =
          "Runs the items of an ended job that have not succeeded, with the current releases and settings.")
  int retry(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    JobReport report = new JobReport(verb);
    JobFacts job = report.jobs().retry(name);
    verb.err().println("The retried items run with the current releases and settings.");
    verb.err().flush();
    return wait ? report.follow(job, JobReport.NO_LIMIT, null) : report.started(job);
  }

  @Command(
      name = "erase",
      description =
          "Destroys the inputs, results, files and logs of an ended job for good. It must have been submitted with tasks.erasable on.")
  int erase(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--all", description = "Also erases sealed work with its name or ids.")
          boolean all) {
    return Erasing.run(
        verb, JobsApi.ERASE_JOB.at(name).query("all", all ? true : null), "job " + name);
  }
}
