package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.Table;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Waits until a task is over. */
public final class TaskWaiting {
  private static final Set<String> OVER = Set.of("succeeded", "failed", "cancelled");
  private static final long POLL_MS = 150;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Option(names = "--wait", description = "Waits for the outcome.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The timeout in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  /** For picocli, which sets the options. */
  public TaskWaiting() {}

  /** For a command that always waits. */
  public TaskWaiting(Duration limit, CommandSpec command) {
    this.limit = limit;
    this.command = command;
  }

  public boolean isWanted() {
    return wait;
  }

  public Duration limit() {
    return limit;
  }

  /** Shows how far it is while it waits; refused when the time is over. */
  public JsonNode await(ApiClient client, TaskId task, PrintWriter err)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    CountDownLatch never = new CountDownLatch(1);
    String shown = "";
    while (true) {
      JsonNode seen =
          client.get(Names.path(ResourceKind.TASKS) + "/" + Protocol.encode(task.value()));
      String state = Names.fact(seen, "state");
      if (OVER.contains(state)) {
        return seen;
      }
      String line = progress(state, seen);
      if (!line.equals(shown)) {
        err.println(line);
        err.flush();
        shown = line;
      }
      if (System.nanoTime() > end || never.await(POLL_MS, TimeUnit.MILLISECONDS)) {
        throw new RefusedException(
            "task %s is %s after %d s: %s"
                .formatted(task, state, limit.toSeconds(), Names.fact(seen, "reason")));
      }
    }
  }

  private String progress(String state, JsonNode task) {
    JsonNode fraction = task.path("facts").path("progress");
    String bar = fraction.isNumber() ? ProgressBar.of(fraction.asDouble()) + " " : "";
    String reason = Names.fact(task, "reason").lines().findFirst().orElse("");
    return bar
        + state
        + " "
        + TerminalText.line(Table.shortened(Display.of(command).message(reason)));
  }
}
