package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.runtime.exec.StdoutFile;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One fetch of the outputs of a job's succeeded items, each into a folder with the item's name.
 * Reports the missing items, the other files in the folder, and the versions that made the results.
 */
final class JobOutputs {
  private static final String NOT_FETCHED = "not fetched";

  private final FleetClient client;
  private final FleetOptions fleet;
  private final OutputFolder folder;
  private final Set<String> files = new HashSet<>();

  /** The release of each fetched item. */
  private final List<String> releases = new ArrayList<>();

  /** The names of the other items, by the reason. */
  private final Map<String, List<String>> missing = new TreeMap<>();

  /** The outcome in a sentence, and the exit code, which is 0 only if no item is missing. */
  record Fetched(String sentence, int exitCode) {}

  JobOutputs(FleetClient client, FleetOptions fleet, OutputFolder folder) {
    this.client = client;
    this.fleet = fleet;
    this.folder = folder;
  }

  /** Fetches with progress, and prints the notices. */
  Fetched fetch(JobFacts job, PrintWriter err) {
    folder.create();
    Unfinished incomplete = Unfinished.fetch(folder, "job output " + job.job(), fleet);
    int refused =
        incomplete.during(
            err, () -> ProgressLines.during(err, "", status -> fetchAll(job, status, err)));
    List<String> notices = new ArrayList<>();
    missing.forEach(
        (why, names) ->
            notices.add(
                "Missing, %d %s: %s".formatted(names.size(), why, OtherFiles.listed(names))));
    OtherFiles.notice(folder.root(), files).ifPresent(notices::add);
    ResultVersions.of(releases, client, "*").sentence().ifPresent(notices::add);
    notices.forEach(notice -> err.println(TerminalText.line(notice)));
    if (missing.containsKey("running")) {
      Unfinished.job(job.job(), fleet, folder).print(err);
    } else if (refused > 0) {
      incomplete.print(err);
    }
    return missing.isEmpty()
        ? new Fetched(
            "Fetched the outputs of %d items into %s".formatted(releases.size(), folder.root()),
            ExitCodes.DONE)
        : new Fetched(
            "Fetched the outputs of only %d of %d items into %s"
                .formatted(releases.size(), job.items(), folder.root()),
            ExitCodes.FAILED);
  }

  /** Returns the number of items that can't be fetched; they do not keep the others back. */
  private int fetchAll(JobFacts job, Consumer<String> status, PrintWriter err) {
    int number = 0;
    for (Iterator<JobItemFacts> items = client.jobs().items(job.job(), "").iterator();
        items.hasNext(); ) {
      JobItemFacts item = items.next();
      String progress = "Fetching item %d of %d".formatted(++number, job.items());
      status.accept(progress);
      try {
        switch (item.state()) {
          case "succeeded" -> fetchItem(item, file -> status.accept(progress + ": " + file));
          case "waiting" -> miss(item, "not started");
          case "failed" ->
              miss(item, job.state().startsWith("cancel") ? "failed or cancelled" : "failed");
          default -> miss(item, item.state());
        }
      } catch (RefusedException e) {
        if (JobClient.isPassing(e) && e.code().isEmpty()) {
          throw e;
        }
        miss(item, NOT_FETCHED);
        err.println(TerminalText.line("%s: %s".formatted(item.item(), e.getMessage())));
        err.flush();
      }
    }
    return missing.getOrDefault(NOT_FETCHED, List.of()).size();
  }

  private void miss(JobItemFacts item, String why) {
    missing.computeIfAbsent(why, _ -> new ArrayList<>()).add(item.item());
  }

  private void fetchItem(JobItemFacts item, Consumer<String> status) {
    Task task = client.await(new TaskId(item.task()), Duration.ZERO);
    Optional<String> gone = EarlierWork.whyGone(task);
    if (gone.isPresent()) {
      throw new RefusedException("its task " + gone.get());
    }
    OutputFolder own = folder.below(item.item());
    own.fetch(task.outputs(), client.files().of(new TaskId(item.task())), status);
    task.outputs().forEach(file -> files.add(item.item() + "/" + file.name()));
    if (task.result().length > 0) {
      boolean isTaken = files.contains(item.item() + "/" + StdoutFile.NAME);
      String name = isTaken ? StdoutFile.OTHER_NAME : StdoutFile.NAME;
      own.write(name, task.result());
      files.add(item.item() + "/" + name);
    }
    releases.add(ResultVersions.release(task));
  }
}
