package io.mycelium.benchmarks.throughput;

import io.mycelium.benchmarks.measure.BenchOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that set the size of each step of {@link ThroughputRun}. */
final class ThroughputSizes {
  private static final int LARGE_FACTOR = 10;
  private static final int WARM_UP_FACTOR = 3;
  private static final int MAX_TASKS = 100_000;
  private static final int MAX_SECONDS = 3_600;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--tasks",
      paramLabel = "N",
      description = "Tasks of the small burst, in each round (default: ${DEFAULT-VALUE}).",
      defaultValue = "10000")
  private int tasks;

  @Option(
      names = "--large",
      paramLabel = "N",
      description =
          "Tasks of the large burst, which runs once; 0 leaves it out (default: ten times --tasks).")
  private @Nullable Integer large;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      description =
          "How long the idle processes settle, and then are measured (default: ${DEFAULT-VALUE}).",
      defaultValue = "60")
  private int idleSeconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "The least time for which tasks run before the bursts (default: ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int warmUpSeconds;

  @Option(
      names = "--warm-up-tasks",
      paramLabel = "N",
      description = "The least number of tasks before the bursts (default: three times --tasks).")
  private @Nullable Integer warmUpTasks;

  @Option(
      names = "--only-bursts",
      description = "Leaves out the idle time, the single tasks, the rest and the commands.")
  private boolean onlyBursts;

  @Option(
      names = "--rest",
      paramLabel = "SECONDS",
      description =
          "The time from the last task until memory is measured (default: ${DEFAULT-VALUE}).",
      defaultValue = "90")
  private int restSeconds;

  /** Refuses a size that is out of bounds. */
  void check(BenchOptions options) {
    options.require("--tasks", tasks, 1, MAX_TASKS);
    options.require("--large", large(), 0, LARGE_FACTOR * MAX_TASKS);
    options.require("--idle", idleSeconds, 1, MAX_SECONDS);
    options.require("--warm-up", warmUpSeconds, 1, MAX_SECONDS);
    options.require("--warm-up-tasks", warmUpTasks(), 0, LARGE_FACTOR * MAX_TASKS);
    options.require("--rest", restSeconds, 0, MAX_SECONDS);
    if (large() != 0 && large() <= tasks) {
      throw new ParameterException(
          spec.commandLine(),
          "--large is %d; use more than the %d of --tasks, or 0".formatted(large(), tasks));
    }
  }

  int small() {
    return tasks;
  }

  /** The tasks of the large burst, or 0. */
  int large() {
    return large == null ? LARGE_FACTOR * tasks : large;
  }

  /** The tasks of each burst that runs. */
  List<Integer> bursts() {
    return large() == 0 ? List.of(tasks) : List.of(tasks, large());
  }

  Duration idle() {
    return Duration.ofSeconds(idleSeconds);
  }

  Duration warmUp() {
    return Duration.ofSeconds(warmUpSeconds);
  }

  int warmUpTasks() {
    return warmUpTasks == null ? WARM_UP_FACTOR * tasks : warmUpTasks;
  }

  boolean onlyBursts() {
    return onlyBursts;
  }

  Duration rest() {
    return Duration.ofSeconds(restSeconds);
  }

  /** The same sizes for another process. */
  List<String> arguments() {
    return List.of(
        "--tasks=" + tasks,
        "--large=" + large(),
        "--idle=" + idleSeconds,
        "--warm-up=" + warmUpSeconds,
        "--warm-up-tasks=" + warmUpTasks(),
        "--only-bursts=" + onlyBursts,
        "--rest=" + restSeconds);
  }
}
