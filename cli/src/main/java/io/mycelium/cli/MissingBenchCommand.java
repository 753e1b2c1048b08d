package io.mycelium.cli;

import io.mycelium.fleet.operator.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Takes the place of {@code bench} where the benchmarks are not on the class path. */
@Command(name = MissingBenchCommand.NAME, description = "Runs benchmarks; needs a checkout.")
public final class MissingBenchCommand implements Callable<Integer> {
  /** The name of the command that the benchmarks provide. */
  public static final String NAME = "bench";

  /** Accepted and ignored, so that every use of the command gets the same explanation. */
  @Unmatched final List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() {
    throw new RefusedException(
        "bench needs a checkout: the benchmarks are not part of the installed program."
            + " Clone the repository and run ./mycelium bench there");
  }
}
