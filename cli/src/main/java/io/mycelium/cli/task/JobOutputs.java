package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.Consumer;

/** Fetches the outputs of a job's succeeded items, each into a folder with the item's name. */
record JobOutputs(FleetClient fleet, OutputFolder folder) {
  /** The file of an item's result; a program's large standard output has the same name. */
  private static final String RESULT = "stdout";

  /** Fetches with progress, and returns a sentence that says so. */
  String fetch(JobFacts job, PrintWriter err) {
    folder.create();
    return Ticker.during(status -> fetchAll(job, status, err), new ProgressLines(err, ""));
  }

  /** An item that can't be fetched does not keep the others back. */
  private String fetchAll(JobFacts job, Consumer<String> status, PrintWriter err) {
    int fetched = 0;
    int refused = 0;
    for (Iterator<JobItemFacts> items = fleet.jobs().items(job.job(), "succeeded").iterator();
        items.hasNext(); ) {
      JobItemFacts item = items.next();
      String progress = "Fetching item %d of %d".formatted(fetched + refused + 1, job.succeeded());
      status.accept(progress);
      try {
        fetchItem(item, file -> status.accept(progress + ": " + file));
        fetched++;
      } catch (RefusedException e) {
        if (JobClient.isPassing(e) && e.code().isEmpty()) {
          throw e;
        }
        refused++;
        err.println(TerminalText.line("%s: %s".formatted(item.item(), e.getMessage())));
        err.flush();
      }
    }
    if (refused > 0) {
      throw new RefusedException(
          "fetched the outputs of %d items, but not of the %d above".formatted(fetched, refused));
    }
    return "Fetched the outputs of %d items into %s".formatted(fetched, folder.root());
  }

  private void fetchItem(JobItemFacts item, Consumer<String> status) {
    Task task = fleet.await(new TaskId(item.task()), Duration.ZERO);
    if (task.reason().startsWith("archived in ")) {
      throw new RefusedException("its task is " + task.reason());
    }
    OutputFolder own = folder.below(item.item());
    own.fetch(task.outputs(), fleet.files().of(new TaskId(item.task())), status);
    if (task.result().length > 0
        && task.outputs().stream().noneMatch(file -> file.name().equals(RESULT))) {
      own.write(RESULT, task.result());
    }
  }
}
