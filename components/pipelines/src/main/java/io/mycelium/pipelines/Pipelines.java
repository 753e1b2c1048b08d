package io.mycelium.pipelines;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.FileLists;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskFailedException;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The component. The input of each operation is a {@link Request}. */
public final class Pipelines implements Component {
  private @Nullable ComponentContext context;

  @Override
  public void start(ComponentContext context) {
    this.context = context;
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    try {
      return answer(task);
    } catch (TaskFailedException e) {
      // The fault is in the pipeline or a step, so the runner's stack would only hide the message.
      e.setStackTrace(new StackTraceElement[0]);
      throw e;
    }
  }

  private byte[] answer(TaskContext task) throws IOException, InterruptedException {
    ComponentContext node = Objects.requireNonNull(context);
    Request request = Request.read(task.input());
    String name = request.pipeline().name();
    Fleet fleet = new Fleet(node.steps(), task);
    try {
      return Json.bytes(
          switch (task.operation()) {
            case "check" -> check(request, fleet);
            case "plan" -> plan(request, fleet, new EarlierRun(node, name));
            case "run" -> run(request, fleet, new EarlierRun(node, name));
            default ->
                throw new TaskFailedException(
                    "unknown-operation",
                    "there is no operation '%s'; there are check, plan and run"
                        .formatted(task.operation()));
          });
    } catch (CancellationException e) {
      throw new InterruptedException(e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new TaskFailedException("step-failed", String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, Object> check(Request request, Fleet fleet) {
    Runner runner = new Runner(request, fleet, true, _ -> "");
    runner.checkClashes();
    return Map.of(
        "name",
        request.pipeline().name(),
        "steps",
        runner.steps().stream().map(run -> run.step.name()).toList(),
        Warnings.FIELD,
        runner.warnings());
  }

  private static Map<String, Object> plan(Request request, Fleet fleet, EarlierRun earlier) {
    Runner runner = new Runner(request, fleet, true, earlier::change);
    runner.run();
    List<Map<String, Object>> rows =
        runner.steps().stream().map(run -> Forecast.of(run, runner)).toList();
    // The command prints only the rows as JSON.
    rows.getLast().put(Warnings.FIELD, runner.warnings());
    return Map.of("items", rows, Warnings.FIELD, runner.warnings());
  }

  private static Map<String, Object> run(Request request, Fleet fleet, EarlierRun earlier)
      throws IOException {
    Runner runner = new Runner(request, fleet, false, earlier::change);
    try {
      runner.run();
    } finally {
      if (!fleet.task().cancelled()) {
        earlier.replace(request.pipeline(), runner.steps());
      }
      runner.steps().forEach(run -> fleet.task().log(summary(run)));
    }
    Files.write(fleet.task().outputs().resolve(Steps.OUTPUTS), FileLists.encode(runner.outputs()));
    return Map.of(
        "pipeline",
        request.pipeline().name(),
        Warnings.FIELD,
        runner.warnings(),
        "ran",
        runner.steps().stream().mapToInt(run -> run.ran).sum(),
        "reused",
        runner.steps().stream().mapToInt(run -> run.reused).sum(),
        "steps",
        runner.steps().stream()
            .map(
                run ->
                    Map.of(
                        "step",
                        run.step.name(),
                        "ran",
                        run.ran,
                        "reused",
                        run.reused,
                        "why",
                        run.reason))
            .toList());
  }

  private static String summary(StepRun run) {
    return "%s: %d ran, %d reused, %d failed%s"
        .formatted(
            run.step.name(),
            run.ran,
            run.reused,
            run.failed,
            run.reason.isEmpty() ? "" : " (" + run.reason + ")");
  }
}
