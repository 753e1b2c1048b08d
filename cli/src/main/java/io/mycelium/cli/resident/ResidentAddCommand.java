package io.mycelium.cli.resident;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.task.InputFile;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds a resident. */
@Command(
    name = "add",
    description = "Keeps an operation of a component running on each selected node.",
    mixinStandardHelpOptions = true)
final class ResidentAddCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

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
      names = "--on",
      required = true,
      paramLabel = "SELECTOR",
      description = "all, sclerotia, zone=ZONE or node=NODE,...")
  private String on = "";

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
      paramLabel = "KEY=VALUE",
      description = "An option of its tasks, for example not-on=node-1.")
  private Map<String, String> options = new HashMap<>();

  @Option(
      names = "--replace",
      description = "Replaces another rule of this name, one node at a time.")
  private boolean replace;

  @Override
  public Integer call() {
    Map<String, String> all = new HashMap<>(options);
    requires.forEach(each -> all.merge("requires", each, (first, next) -> first + "," + next));
    byte[] bytes =
        input.startsWith("@")
            ? InputFile.read(Path.of(input.substring(1)), raw)
            : input.getBytes(StandardCharsets.UTF_8);
    ResidentBody body =
        new ResidentBody(
            name, on, replace, component, versions, operation, bytes, null, TaskBody.texts(all));
    JsonNode answer = fleet.client().json(TasksApi.ADD_RESIDENT.at().body(body));
    spec.commandLine().getOut().println(output.one(answer));
    return ExitCodes.DONE;
  }
}
