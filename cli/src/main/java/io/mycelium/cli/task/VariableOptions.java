package io.mycelium.cli.task;

import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.fleet.operator.RefusedException;
import java.util.List;
import picocli.CommandLine.Option;

/** The check that no field of an input hides another in a program's variables. */
final class VariableOptions {
  @Option(
      names = "--allow-shared-variables",
      description =
          "Accepts fields such as n and N, which share a variable, for a program that reads standard input.")
  private boolean allowsShared;

  /** Returns the input, unless it is refused. */
  byte[] checked(byte[] input) {
    List<String> conflicts = allowsShared ? List.of() : FieldVariables.ofInput(input).conflicts();
    if (!conflicts.isEmpty()) {
      throw new RefusedException(
          conflicts.getFirst()
              + ", or add --allow-shared-variables if the operation does not read that variable");
    }
    return input;
  }
}
