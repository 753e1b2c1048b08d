package io.mycelium.benchmarks.measure;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option for the length of the warm-up, in a bench that measures inside a node. */
public final class WarmUp {
  private static final int MAX = 1_000_000;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description = {
        "Number of unmeasured tasks or leases that let the JIT compiler finish",
        "(default: ${DEFAULT-VALUE})."
      },
      defaultValue = "20000")
  private int count;

  /** The number; refuses one that is out of bounds. */
  public int checked() {
    if (count < 0 || count > MAX) {
      throw new ParameterException(
          spec.commandLine(), "--warm-up %d is not within 0 to %d".formatted(count, MAX));
    }
    return count;
  }
}
