package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** An attempt that was started, as its runner hears it. */
final class Heard {
  final List<AttemptUpdate> updates = new CopyOnWriteArrayList<>();
  final StoredAttempt attempt;
  final CompletableFuture<String> end;

  Heard(
      AttemptSpec spec,
      StoredAttempt.Inputs inputs,
      AttemptStore store,
      AttemptLogs.Log log,
      SlotTasks slot) {
    attempt = new StoredAttempt(spec.reportingTo(updates::add), inputs, store, log, null);
    end = attempt.outcome().thenApply(Heard::text);
    attempt.start(slot, CompletableFuture.completedFuture(null));
  }

  static AttemptSpec spec(LeaseHolder holder, List<TaskFile> files, boolean erasable) {
    var options =
        new AttemptSpec.Options(
            ListedFiles.entries(files),
            false,
            erasable,
            false,
            "",
            AttemptSpec.Claim.NONE,
            null,
            null);
    return AttemptSpec.of(holder.task(), holder.attempt(), "op", new byte[0], options);
  }

  private static String text(TaskOutcome outcome) {
    return switch (outcome) {
      case TaskOutcome.Succeeded _ -> "succeeded";
      case TaskOutcome.Failed(String reason) -> reason;
      case TaskOutcome.Cancelled _ -> "cancelled";
    };
  }

  AttemptResult result() {
    return attempt.result().join();
  }

  List<TaskFile> outputs() {
    return ListedFiles.files(result().outputs());
  }

  boolean waits() {
    return updates.stream()
        .anyMatch(
            update ->
                update instanceof AttemptUpdate.Progress(_, String text)
                    && text.contains("waits, because"));
  }
}
