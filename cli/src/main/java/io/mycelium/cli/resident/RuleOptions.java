package io.mycelium.cli.resident;

import io.mycelium.cli.base.DistinctKeys;
import io.mycelium.cli.task.InputFile;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that residents and services share: the name, and the template of the tasks. */
final class RuleOptions {
  @Parameters(paramLabel = "NAME", description = "Up to 63 letters, digits and hyphens.")
  private String name = "";

  @Option(names = "--component", required = true, description = "The component to run.")
  private String component = "";

  @Option(
      names = "--operation",
      required = true,
      description = "Its operation, which should run until it is cancelled.")
  private String operation = "";

  @Option(
      names = "--versions",
      description = "The range of acceptable versions.",
      defaultValue = "*")
  private String versions = "*";

  @Option(names = "--input", description = "The input as text, or @FILE.")
  private String input = "";

  @Option(
      names = "--raw",
      description = "Sends the bytes of @FILE without converting text to UTF-8.")
  private boolean raw;

  @Option(
      names = "--requires",
      paramLabel = "CAPABILITY",
      split = ",",
      description = "Skips nodes that lack these capabilities; 'describe node' lists them.")
  private List<String> requires = new ArrayList<>();

  @Option(
      names = "--option",
      preprocessor = DistinctKeys.class,
      paramLabel = "KEY=VALUE",
      description = "An option of its tasks, for example not-on=node-1.")
  private Map<String, String> options = new HashMap<>();

  /** Sets an option of the tasks. */
  void option(String key, String value) {
    options.put(key, value);
  }

  ResidentBody body(String on, boolean replace, @Nullable Integer batch) {
    Map<String, String> all = new HashMap<>(options);
    requires.forEach(each -> all.merge("requires", each, (first, next) -> first + "," + next));
    byte[] bytes =
        input.startsWith("@")
            ? InputFile.read(Path.of(input.substring(1)), raw)
            : input.getBytes(StandardCharsets.UTF_8);
    return new ResidentBody(
        name, on, replace, component, versions, operation, bytes, null, TaskBody.texts(all), batch);
  }
}
