package io.mycelium.actors.agent.slot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** One attempt with its texts and its end, for a test to wait for. */
final class Ending {
  final List<String> texts = new CopyOnWriteArrayList<>();
  final RunningTask running;
  final CompletableFuture<String> end;

  Ending(Slots.Loaded slot, String operation, String input) {
    AttemptSpec spec = AttemptSpec.of(new TaskId("t"), 1, operation, input.getBytes(UTF_8));
    running = slot.tasks().run(spec.reportingTo(this::note));
    end = running.outcome().thenApply(Ending::text);
  }

  private void note(AttemptUpdate update) {
    switch (update) {
      case AttemptUpdate.Progress(_, String message) -> texts.add(message);
      case AttemptUpdate.Status(String json) -> texts.add(json);
      case AttemptUpdate.Line(String line) -> texts.add(line);
      case AttemptUpdate.Checked _, AttemptUpdate.Declared _, AttemptUpdate.UsedState _ -> {}
    }
  }

  private static String text(TaskOutcome outcome) {
    return switch (outcome) {
      case TaskOutcome.Succeeded(byte[] result) -> "succeeded: " + new String(result, UTF_8);
      case TaskOutcome.Failed(String reason) -> "failed: " + reason;
      case TaskOutcome.Cancelled() -> "cancelled";
    };
  }
}
