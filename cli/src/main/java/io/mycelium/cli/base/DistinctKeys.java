package io.mycelium.cli.base;

import java.util.List;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Warns of a second value for a key of an option {@code KEY=VALUE}; picocli keeps the last. */
public final class DistinctKeys implements IParameterPreprocessor {
  @Override
  public boolean preprocess(
      Stack<String> rest, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    String next = rest.isEmpty() ? "" : rest.peek();
    String key = next.split("=", 2)[0];
    for (String earlier : option.originalStringValues()) {
      if (earlier.startsWith(key + "=") && !earlier.equals(next)) {
        Warnings.print(
            List.of(
                "--option %s replaces %s; give it once, with commas in a list"
                    .formatted(next, earlier)),
            command.commandLine().getErr());
      }
    }
    return false;
  }
}
