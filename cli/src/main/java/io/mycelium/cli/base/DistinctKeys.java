package io.mycelium.cli.base;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Refuses a second value for a key of an option {@code KEY=VALUE}; picocli would keep the last. */
public final class DistinctKeys implements IParameterPreprocessor {
  @Override
  public boolean preprocess(
      Stack<String> rest, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    String next = rest.isEmpty() ? "" : rest.peek();
    String key = next.split("=", 2)[0];
    for (String earlier : option.originalStringValues()) {
      if (earlier.startsWith(key + "=") && !earlier.equals(next)) {
        throw new ParameterException(
            command.commandLine(),
            "the options have '%s' twice, as %s and %s; give it once, with commas in a list"
                .formatted(key, earlier, next));
      }
    }
    return false;
  }
}
