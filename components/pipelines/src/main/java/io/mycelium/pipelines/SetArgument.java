package io.mycelium.pipelines;

import io.mycelium.api.TaskFailedException;
import io.mycelium.sheet.Sheet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A value of {@code --set}. A misspelt key would leave the old value in use, so a new key needs a
 * plus sign unless the operation is known to read it.
 *
 * @param adds whether it begins with a plus sign
 * @param argument {@code KEY=VALUE} or {@code KEY:=JSON}
 */
record SetArgument(boolean adds, String step, String argument) {
  private static final Pattern FORM =
      Pattern.compile("(\\+?)([^.=]+)\\.([^=:]+:?=.*)", Pattern.DOTALL);

  static SetArgument parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new TaskFailedException(
          "invalid-pipeline", "--set '%s' is not like STEP.KEY=VALUE".formatted(text));
    }
    return new SetArgument(!parts.group(1).isEmpty(), parts.group(2), parts.group(3));
  }

  String key() {
    return StepArguments.keyOf(argument);
  }

  /** The keys without a plus sign that are not among a step's arguments. */
  static List<String> newKeys(List<SetArgument> set, List<String> arguments) {
    List<String> keys = arguments.stream().map(StepArguments::keyOf).toList();
    return set.stream()
        .filter(each -> !each.adds() && !keys.contains(each.key()))
        .map(SetArgument::key)
        .toList();
  }

  /** Refuses a new key of a step, unless its variable is among those that the operation reads. */
  static void requireRead(Pipeline.Step step, List<String> variables) {
    for (String key : step.newKeys()) {
      if (!variables.contains(Sheet.variable(key))) {
        List<String> known = knownKeys(step, variables);
        throw new TaskFailedException(
            "invalid-pipeline",
            "--set %s.%s: the step has no such argument, and its command does not name it; to add one, write '+%1$s.%2$s=VALUE'%s"
                .formatted(
                    step.name(), key, known.isEmpty() ? "" : "; " + Names.advice(key, known)));
      }
    }
  }

  private static List<String> knownKeys(Pipeline.Step step, List<String> variables) {
    return Stream.concat(
            step.work().arguments().stream()
                .map(StepArguments::keyOf)
                .filter(key -> !step.newKeys().contains(key)),
            StepArguments.unsetKeys(step, variables).stream())
        .toList();
  }
}
