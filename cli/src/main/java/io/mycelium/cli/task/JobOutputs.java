package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.Warnings;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.runtime.exec.KilledMarker;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * One fetch of the outputs of a job's succeeded items, each into a folder with the item's name.
 * Reports the missing items, and the versions that made the results.
 */
final class JobOutputs {
  private static final String NOT_FETCHED = "not fetched";
  private static final int ITEMS_AT_ONCE = 4;

  private final FleetClient client;
  private final FleetOptions fleet;
  private final OutputFolder folder;

  /** False if the folder may have most of the outputs, so that only the others are downloaded. */
  private final boolean wantsContents;

  private final Set<String> files = new HashSet<>();

  /** The release of each fetched item. */
  private final List<String> releases = new ArrayList<>();

  /** The indexes of the fetched items. */
  private final BitSet fetched = new BitSet();

  /** The indexes of the items whose end {@link #fetchEnded} has seen. */
  private final BitSet seen = new BitSet();

  /** The names of the other items, by the reason. */
  private final Map<String, List<String>> missing = new TreeMap<>();

  /** How many of the items that were not fetched have an output that no node has. */
  private int lost;

  /** How many of them are erased, and so need no advice. */
  private int erased;

  /** Whether one of them has a file with other content in the folder. */
  private boolean hasClash;

  /** How many of the fetched items the folder had already. */
  private int unchanged;

  /** The outcome in a sentence, and the exit code, which is 0 only if no item is missing. */
  record Fetched(String sentence, int exitCode) {}

  /** The release that made an item's outputs, and their paths in the folder. */
  private record Written(int index, String release, List<String> files, boolean wasThere) {}

  JobOutputs(FleetClient client, FleetOptions fleet, OutputFolder folder) {
    this.client = client;
    this.fleet = fleet;
    this.folder = folder;
    this.wantsContents = folder.isEmpty();
  }

  /** Fetches with progress, and prints the notices. */
  Fetched fetch(JobFacts job, PrintWriter err) {
    folder.create();
    String command = "job output " + job.job();
    int refused =
        Unfinished.fetch(folder, command, fleet)
            .during(err, () -> ProgressLines.during(err, "", status -> fetchAll(job, status, err)));
    List<String> notices = new ArrayList<>();
    missing.forEach(
        (why, names) ->
            notices.add(
                "Missing, %d %s: %s".formatted(names.size(), why, EarlierOutputs.listed(names))));
    if (lost > 0) {
      notices.add(
          "No node has the outputs of %d of these, and 'job retry' skips what has succeeded: run the job again under a new name."
              .formatted(lost));
    }
    killed().ifPresent(notices::add);
    ResultVersions.of(releases, client, "*").sentence().ifPresent(notices::add);
    notices.forEach(notice -> err.println(TerminalText.line(notice)));
    Warnings.print(job.warnings(), err);
    new EarlierOutputs(folder, command, fleet).settle(files, missing.isEmpty(), err);
    if (missing.containsKey("running")) {
      Unfinished.job(job.job(), fleet, folder).print(err);
    } else if (refused > lost + erased) {
      Unfinished.fetch(folder, command, fleet, hasClash).print(err);
    }
    return missing.isEmpty()
        ? new Fetched(
            "Fetched the outputs of %d items into %s%s"
                .formatted(releases.size(), folder.root(), OutputFolder.had(unchanged)),
            ExitCodes.DONE)
        : new Fetched(
            "Fetched the outputs of only %d of %d items into %s"
                .formatted(releases.size(), job.items(), folder.root()),
            ExitCodes.FAILED);
  }

  private Optional<String> killed() {
    String marker = "/" + KilledMarker.NAME;
    List<String> items =
        files.stream()
            .filter(file -> file.endsWith(marker))
            .map(file -> file.substring(0, file.length() - marker.length()))
            .sorted()
            .toList();
    return items.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "May be incomplete, %d %s: %s (%s)"
                .formatted(
                    items.size(),
                    items.size() == 1 ? "item" : "items",
                    EarlierOutputs.listed(items),
                    KilledMarker.WARNING));
  }

  OutputFolder folder() {
    return folder;
  }

  /**
   * Fetches the items that have ended since the last call, in groups. Whatever fails here, or is
   * left at the deadline, {@link #fetch} tries singly and reports.
   */
  void fetchEnded(JobFacts job, Deadline end, Consumer<String> status) {
    // Items start in their order, except after a retry.
    int started = job.hasEnded() ? job.items() : job.items() - job.waiting();
    if (job.succeeded() <= releases.size()) {
      return;
    }
    List<Integer> numbers =
        IntStream.range(0, started)
            .filter(index -> !seen.get(index))
            .mapToObj(index -> index + 1)
            .toList();
    try {
      client
          .jobs()
          .results(
              job.job(),
              numbers,
              wantsContents,
              results -> {
                results.stream()
                    .filter(result -> result.task() != null || result.state().equals("failed"))
                    .forEach(result -> seen.set(result.number() - 1));
                results.stream()
                    .gather(
                        Gatherers.mapConcurrent(
                            ITEMS_AT_ONCE, result -> tryFetch(job, result, end, status)))
                    .forEach(written -> written.ifPresent(this::add));
                return !end.isOver() && job.succeeded() > releases.size();
              });
    } catch (RefusedException _) {
      // The fleet is away; the items are fetched later.
    }
  }

  private Optional<Written> tryFetch(
      JobFacts job, JobResultsApi.JobResultFacts result, Deadline end, Consumer<String> status) {
    JsonNode task = result.task();
    if (task == null || end.isOver()) {
      return Optional.empty();
    }
    try {
      return Optional.of(fetchItem(result, new Task(task), progress(job, result.number(), status)));
    } catch (RefusedException e) {
      if (isFleetAway(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  static boolean isFleetAway(RefusedException failure) {
    return JobClient.isPassing(failure) && failure.code().isEmpty();
  }

  /** Shows that an item is being fetched; returns the receiver of its files' progress. */
  private static Consumer<String> progress(JobFacts job, int number, Consumer<String> status) {
    String item = "Fetching item " + number + " of " + job.items();
    status.accept(item);
    return file -> status.accept(item + ": " + file);
  }

  private void add(Written item) {
    fetched.set(item.index());
    releases.add(item.release());
    files.addAll(item.files());
    unchanged += item.wasThere() ? 1 : 0;
  }

  /** Returns the number of items that can't be fetched; they do not keep the others back. */
  private int fetchAll(JobFacts job, Consumer<String> status, PrintWriter err) {
    fetchEnded(job, Deadline.after(JobReport.NO_LIMIT), status);
    if (releases.size() == job.items()) {
      return 0;
    }
    int number = 0;
    for (Iterator<JobItemFacts> items = client.jobs().items(job.job(), "").iterator();
        items.hasNext(); ) {
      JobItemFacts item = items.next();
      if (fetched.get(number++)) {
        continue;
      }
      try {
        switch (item.state()) {
          case "succeeded" -> add(fetchSingly(item, number, progress(job, number, status)));
          case "waiting" -> miss(item, "not started");
          case "failed" ->
              miss(item, job.state().startsWith("cancel") ? "failed or cancelled" : "failed");
          default -> miss(item, item.state());
        }
      } catch (RefusedException e) {
        if (isFleetAway(e)) {
          throw e;
        }
        miss(item, NOT_FETCHED);
        lost += ApiError.NOT_FOUND.caused(e) ? 1 : 0;
        hasClash |= OutputFolder.isClash(e);
        err.println(TerminalText.line("%s: %s".formatted(item.item(), e.getMessage())));
        err.flush();
      }
    }
    return missing.getOrDefault(NOT_FETCHED, List.of()).size();
  }

  private void miss(JobItemFacts item, String why) {
    missing.computeIfAbsent(why, _ -> new ArrayList<>()).add(item.item());
  }

  private Written fetchSingly(JobItemFacts item, int number, Consumer<String> status) {
    Task task = client.await(new TaskId(item.task()), Duration.ZERO);
    if (EarlierWork.isErased(task)) {
      erased++;
    } else if (EarlierWork.isArchived(task)) {
      lost++;
    }
    return fetchItem(
        new JobResultsApi.JobResultFacts(number, item.item(), item.state(), task.json(), List.of()),
        task,
        status);
  }

  private Written fetchItem(JobResultsApi.JobResultFacts item, Task task, Consumer<String> status) {
    ItemFiles own =
        ItemFiles.fetch(client, task, folder.below(item.item()), item.contents(), status);
    return new Written(
        item.number() - 1,
        ResultVersions.release(task),
        own.names().stream().map(name -> item.item() + "/" + name).toList(),
        own.wasThere());
  }
}
