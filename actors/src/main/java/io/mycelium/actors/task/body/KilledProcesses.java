package io.mycelium.actors.task.body;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.exec.KilledMarker;
import java.util.List;

/** The rule that an attempt with the {@link KilledMarker} fails, unless its task allows that. */
public final class KilledProcesses {
  private static final String REASON =
      FailureCode.marked(
          "program-failed",
          "the result may be incomplete: %s, or accept that with --allow-killed (the task option allow-killed)"
              .formatted(KilledMarker.WARNING));

  private KilledProcesses() {}

  /** Whether work with these options must not succeed with these outputs. */
  public static boolean spoil(Scheduling options, List<TaskFile> outputs) {
    return options.allowKilled() == null
        && outputs.stream().anyMatch(file -> file.name().equals(KilledMarker.NAME));
  }

  /** Whether a task with these options and this cause succeeds in spite of killed processes. */
  public static boolean arePassed(Scheduling options, Cause submission) {
    return options.allowKilled() != null || hasOwnRule(submission);
  }

  /** The report, or a failure in place of a success that must not count. */
  public static RunnerReport judged(RunnerReport report, Scheduling options, Cause submission) {
    AttemptFiles files = report.files();
    return report instanceof RunnerReport.Succeeded
            && files != null
            && spoil(options, files.outputs())
            && !hasOwnRule(submission)
        ? new RunnerReport.Failed(report.task(), report.attempt(), REASON, files, false)
        : report;
  }

  /** A run judges its steps by its own strictness, and a service or resident has no result. */
  private static boolean hasOwnRule(Cause submission) {
    return TaskOrigin.Endless.isSubmittedWith(submission)
        || TaskOrigin.Step.starter(submission)
            .filter(starter -> TaskOrigin.OfJob.nameIn(starter).isEmpty())
            .isPresent();
  }
}
