package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ScheduleClient;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.SchedulesApi.RemovedScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleRunFacts;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of schedules. */
@Command(
    name = "schedule",
    description = "Runs tasks and jobs at the times of a cron line.",
    footer =
        "%n'mycelium get schedules' lists them, and 'mycelium describe schedule NAME' shows the runs.",
    subcommands = ScheduleAddCommand.class)
public final class ScheduleVerbsCommand extends CommandGroup {
  private static final String NAME = "The schedule's whole name.";

  public ScheduleVerbsCommand() {
    super("add, pause, resume, trigger, remove or erase");
  }

  @Command(name = "pause", description = "Lets no further run become due.")
  int pause(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    ScheduleFacts paused = new ScheduleClient(verb.fleet.client()).pause(name);
    print(shown(verb.output, paused));
    sayWhatGoesOn(paused, paused.runs(), verb);
    return ExitCodes.DONE;
  }

  @Command(name = "resume", description = "Continues a paused schedule with its next time.")
  int resume(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return print(shown(verb.output, new ScheduleClient(verb.fleet.client()).resume(name)));
  }

  @Command(name = "trigger", description = "Adds a run now, also while the schedule is paused.")
  int trigger(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    ScheduleRunFacts run = new ScheduleClient(verb.fleet.client()).trigger(name);
    verb.done(
        Resource.of(run.run(), run),
        "Run %s: %s%s"
            .formatted(run.run(), run.state(), run.reason().isEmpty() ? "" : "; " + run.reason()));
    describe(verb.fleet, name).ifPresent(known -> sayWhatGoesOn(known, List.of(run), verb));
    return run.state().equals("failed") ? ExitCodes.FAILED : ExitCodes.DONE;
  }

  @Command(name = "remove", description = "Removes a schedule; runs that have started go on.")
  int remove(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    Optional<ScheduleFacts> schedule = describe(verb.fleet, name);
    RemovedScheduleFacts removed = new ScheduleClient(verb.fleet.client()).remove(name);
    verb.done(
        Resource.of(removed.schedule(), removed),
        "Schedule %s is removed.".formatted(removed.schedule()));
    schedule.ifPresent(known -> sayWhatGoesOn(known, known.runs(), verb));
    return ExitCodes.DONE;
  }

  @Command(
      name = "erase",
      description =
          "Removes a schedule, and destroys its input and the content of all its checks and runs for good. It must have been added with tasks.erasable on.")
  int erase(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--all", description = "Also erases other sealed tasks with its ids.")
          boolean all) {
    return Erasing.run(
        verb,
        SchedulesApi.ERASE_SCHEDULE.at(name).query("all", all ? true : null),
        "schedule " + name);
  }

  private static Optional<ScheduleFacts> describe(FleetOptions fleet, String name) {
    return EarlierWork.find(() -> new ScheduleClient(fleet.client()).status(name));
  }

  private void sayWhatGoesOn(
      ScheduleFacts schedule, List<ScheduleRunFacts> runs, FleetCommand verb) {
    runs.stream()
        .filter(run -> run.state().equals("running") && !verb.output.isForPrograms())
        .map(
            run ->
                schedule.items() == 0
                    ? Unfinished.task(new TaskId(run.run()), verb.fleet)
                    : Unfinished.job(run.run(), verb.fleet))
        .forEach(notice -> notice.print(err()));
  }

  /** The schedule's state with its next times. */
  static String shown(OutputOptions output, ScheduleFacts schedule) {
    String times =
        schedule.nextTimes().isEmpty()
            ? ""
            : " Its next times in %s:\n  %s"
                .formatted(schedule.timeZone(), String.join("\n  ", schedule.nextTimes()));
    return output.done(
        Json.MAPPER.valueToTree(Resource.of(schedule.schedule(), schedule)),
        "Schedule %s is %s.%s".formatted(schedule.schedule(), schedule.state(), times));
  }
}
