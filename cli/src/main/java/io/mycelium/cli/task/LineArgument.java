package io.mycelium.cli.task;

import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.distribution.bundle.WrittenJson;
import io.mycelium.fleet.operator.RefusedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes an argument of each line of {@code --each-line}.
 *
 * @param type null to treat each line like {@code KEY=VALUE}
 */
record LineArgument(String key, @Nullable Type type) {
  /** The type that all lines have. */
  enum Type {
    TEXT,
    NUMBER,
    JSON
  }

  String of(String line) {
    return switch (type) {
      case null -> key + "=" + line;
      case TEXT -> key + ":=" + WrittenJson.quoted(line);
      case NUMBER -> key + ":=" + number(line);
      case JSON -> key + ":=" + line;
    };
  }

  private static String number(String line) {
    return WrittenJson.number(line.strip())
        .orElseThrow(
            () ->
                new RefusedException(
                    "'%s' is not a number like 0.20 or 5e-8; correct the line, or give --line-type text"
                        .formatted(line)));
  }

  /** A warning if the line looks like a number but stays a string. */
  Optional<String> warning(String line) {
    return WrittenJson.number(line.strip()).isPresent()
            && OperationArguments.warning(of(line)).isPresent()
        ? Optional.of(
            "lines like '%s' stay strings, while lines like '0.5' become numbers; give all one type with --line-type number or --line-type text"
                .formatted(line))
        : Optional.empty();
  }
}
