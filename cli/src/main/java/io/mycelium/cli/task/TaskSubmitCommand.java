package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Submits a task and, if told so, waits for its outcome. */
@Command(name = "submit", description = "Submits a task.", mixinStandardHelpOptions = true)
final class TaskSubmitCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final FileOptions files = new FileOptions();
  @Mixin private final TaskWaiting waiting = new TaskWaiting();
  @Mixin private final TaskOptions scheduling = new TaskOptions();

  @Option(names = "--id", description = "The task's id; a new one by default.")
  private @Nullable String id;

  @Option(
      names = "--kind",
      description =
          "run-component, network-coordination, manage-storage or host-virtual-machine (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "run-component")
  private String kind = "run-component";

  @Option(names = "--component", description = "The component that a run-component task runs.")
  private String component = "";

  @Option(
      names = "--versions",
      description = "The range of acceptable versions.",
      defaultValue = "*")
  private String versions = "*";

  @Option(names = "--operation", description = "The component's operation to run.")
  private String operation = "";

  @Option(names = "--input", description = "The input as text, or @FILE.")
  private String input = "";

  @Option(
      names = "--option",
      paramLabel = "KEY=VALUE",
      description = "A task option, for example time-limit=30s.")
  private Map<String, String> options = new HashMap<>();

  @Option(names = "--on", paramLabel = "NODE", description = "The node that must run the task.")
  private @Nullable String on;

  @Option(
      names = "--not-on",
      paramLabel = "NODE",
      split = ",",
      description = "Nodes that must not run the task.")
  private List<String> notOn = new ArrayList<>();

  @Option(
      names = "--requires",
      paramLabel = "CAPABILITY",
      split = ",",
      description = "Capabilities that the node must have; 'describe node' lists them.")
  private List<String> requires = new ArrayList<>();

  @Option(
      names = "--raw",
      description = "Sends the bytes of @FILE without converting text to UTF-8.")
  private boolean raw;

  @Option(names = "--trace", description = "With --wait, shows the stack trace of a failure.")
  private boolean trace;

  @Override
  public Integer call() throws InterruptedException {
    ApiClient client = fleet.client();
    TaskSubmission task = files.upload(client, scheduling.apply(task()));
    boolean waits = waiting.isWanted() || files.wantsOutputs();
    if (!task.options().containsKey("node") && !output.isForPrograms()) {
      fleet.nodeHint("run the task there").ifPresent(spec.commandLine().getErr()::println);
    }
    JsonNode answer =
        waits
            ? waiting.run(client, task, spec.commandLine().getErr())
            : client.json(TasksApi.SUBMIT_TASK.at().body(TaskBody.of(task)));
    spec.commandLine().getOut().println(output.one(answer, trace));
    if (waits) {
      files.fetch(client, fleet, new Task(answer));
    }
    boolean good = !waits || Names.fact(answer, "state").equals("succeeded");
    return good ? ExitCodes.DONE : ExitCodes.FAILED;
  }

  private TaskSubmission task() {
    try {
      return new TaskSubmission(
          new TaskId(id == null ? "task-" + UUID.randomUUID() : id),
          kind,
          component,
          versions,
          operation,
          inputBytes(),
          namedOptions());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private Map<String, String> namedOptions() {
    Map<String, String> named = new HashMap<>(options);
    named.computeIfPresent("node", (key, node) -> fleet.nodeId(node));
    if (on != null) {
      String node = fleet.nodeId(on);
      if (!named.computeIfAbsent("node", _ -> node).equals(node)) {
        throw new IllegalArgumentException("--on and --option node= name different nodes");
      }
    }
    addItems(named, "not-on", notOn, fleet::nodeId);
    addItems(named, "requires", requires, name -> name);
    return named;
  }

  private static void addItems(
      Map<String, String> options, String name, List<String> more, UnaryOperator<String> resolve) {
    Stream.concat(TaskSubmission.items(options, name).stream(), more.stream())
        .map(resolve)
        .reduce((first, next) -> first + "," + next)
        .ifPresent(items -> options.put(name, items));
  }

  private byte[] inputBytes() {
    return input.startsWith("@")
        ? InputFile.read(Path.of(input.substring(1)), raw)
        : input.getBytes(StandardCharsets.UTF_8);
  }
}
