package io.mycelium.runtime.process.host;

import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LineBudget;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.process.protocol.ToChild;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The attempts that run in one child, by number. Reports about any other number are dropped. */
final class ChildRuns {
  private final ChildLink link;
  private final LongSupplier nanos;
  private final LineBudget progress;
  private final Map<Long, Run> runs = new ConcurrentHashMap<>();

  ChildRuns(ChildLink link, LongSupplier nanos) {
    this.link = link;
    this.nanos = nanos;
    this.progress = new LineBudget(nanos);
  }

  int size() {
    return runs.size();
  }

  RunningTask add(long number, AttemptSpec spec) {
    Run run = new Run(number, spec);
    runs.put(number, run);
    return run;
  }

  void progress(long number, double fraction, String message) {
    Run known = runs.get(number);
    if (known != null && progress.take()) {
      known.spec.listener().progress(fraction, message);
    }
  }

  void status(long number, String json) {
    Run known = runs.get(number);
    if (known != null && known.statuses.take()) {
      known.spec.listener().status(json);
    }
  }

  void line(long number, String text) {
    Run known = runs.get(number);
    if (known != null) {
      known.spec.listener().log(text);
    }
  }

  void ended(long number, TaskOutcome how, FailureCode code) {
    Run known = runs.remove(number);
    if (known != null) {
      known.result.complete(AttemptResult.of(how, code));
    }
  }

  void failAll(FailureCode code, String reason) {
    List.copyOf(runs.keySet())
        .forEach(number -> ended(number, new TaskOutcome.Failed(reason), code));
  }

  private final class Run implements RunningTask {
    private final long number;
    private final AttemptSpec spec;
    private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();

    /** One budget for each run, so that no other run can make it lose its last status. */
    private final LineBudget statuses = new LineBudget(nanos);

    Run(long number, AttemptSpec spec) {
      this.number = number;
      this.spec = spec;
    }

    @Override
    public CompletableFuture<AttemptResult> result() {
      return result;
    }

    @Override
    public void cancel() {
      if (!result.isDone()) {
        link.tell(new ToChild.Cancel(number));
      }
    }
  }
}
