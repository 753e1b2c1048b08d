package io.mycelium.cli.vm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The verbs of virtual machines. */
@Command(
    name = "vm",
    description = "Runs virtual machines that can move between nodes and survive them.",
    mixinStandardHelpOptions = true,
    subcommands = {VmStartCommand.class, VmConsoleCommand.class})
public final class VmCommand implements Runnable {
  /** How long a task gets to show what its machine has done. */
  private static final Duration CATCH_UP = Duration.ofSeconds(30);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing command: start, list, console, pause, resume, stop or migrate");
  }

  @Command(name = "list", description = "Lists the machines.", mixinStandardHelpOptions = true)
  int list(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Option(names = "--all", description = "Includes those that have stopped or failed.")
          boolean all) {
    MachineTasks tasks =
        new MachineTasks(fleet.client(), output.display(), spec.commandLine().getErr());
    List<ObjectNode> items =
        tasks.all().stream()
            .filter(each -> all || !each.isOver())
            .map(each -> Machine.of(tasks.task(each.task())).resource())
            .toList();
    List<String> columns = List.of("machine", "state", "node", "replicas", "detail");
    spec.commandLine().getOut().println(output.list(Json.MAPPER.valueToTree(items), columns));
    return ExitCodes.DONE;
  }

  @Command(
      name = "pause",
      description = "Stops a machine's processors.",
      mixinStandardHelpOptions = true)
  int pause(@Mixin VmOptions options, @Parameters(paramLabel = "NAME") String name)
      throws InterruptedException {
    return change(options, name, "pause", "paused");
  }

  @Command(
      name = "resume",
      description = "Lets a paused machine run.",
      mixinStandardHelpOptions = true)
  int resume(@Mixin VmOptions options, @Parameters(paramLabel = "NAME") String name)
      throws InterruptedException {
    return change(options, name, "resume", "running");
  }

  private static int change(VmOptions options, String name, String operation, String state)
      throws InterruptedException {
    MachineTasks tasks = options.tasks();
    Machine machine = tasks.named(name);
    var _ = ask(options, machine, operation, "");
    Machine after = await(tasks, machine, seen -> seen.state().equals(state));
    return options.done(
        after.resource(), "machine %s is %s".formatted(after.name(), after.state()));
  }

  @Command(
      name = "stop",
      description = "Presses a machine's power button, and waits until it is off.",
      mixinStandardHelpOptions = true)
  int stop(
      @Mixin VmOptions options,
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--force", description = "Switches it off without asking the guest.")
          boolean force)
      throws InterruptedException {
    MachineTasks tasks = options.tasks();
    Machine machine = tasks.named(name);
    if (force) {
      tasks.cancel(machine.task());
    } else {
      var _ = ask(options, machine, "stop", "");
    }
    Machine after = await(tasks, machine, Machine::isOver);
    return options.done(
        after.resource(), "machine %s is %s".formatted(after.name(), after.state()));
  }

  @Command(
      name = "migrate",
      description = "Moves a running machine to another node.",
      mixinStandardHelpOptions = true)
  int migrate(
      @Mixin VmOptions options,
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--to",
              required = true,
              paramLabel = "NODE",
              description = "The target; under KubeVirt, a node of Kubernetes.")
          String to)
      throws InterruptedException {
    MachineTasks tasks = options.tasks();
    Machine machine = tasks.named(name);
    boolean kubeVirt = machine.isUnderKubeVirt();
    String target = kubeVirt ? to : options.fleet.nodeId(to);
    JsonNode result = ask(options, machine, "migrate", target);
    Machine after =
        await(
            tasks,
            machine,
            seen ->
                kubeVirt
                    || (seen.node().equals(target)
                        && List.of("running", "paused").contains(seen.state())));
    ObjectNode resource = after.resource();
    result.forEachEntry(resource.withObjectProperty("facts")::set);
    String times =
        result.has("pause-ms")
            ? " after %d ms; it was paused for %d ms"
                .formatted(result.path("total-ms").asLong(), result.path("pause-ms").asLong())
            : "";
    return options.done(resource, "machine %s is on %s%s".formatted(after.name(), target, times));
  }

  /** The operation may run on any node, since the machine's own may be drained. */
  private static JsonNode ask(VmOptions options, Machine machine, String operation, String to)
      throws InterruptedException {
    if (List.of("waiting", "starting").contains(machine.state())) {
      throw new RefusedException(
          "machine %s is %s; try again, or end it with 'mycelium vm stop %s --force'"
              .formatted(machine.name(), machine.state(), machine.name()));
    }
    long seconds = Math.max(1, options.limit.toSeconds());
    return options
        .tasks()
        .run(
            operation, Map.of("name", machine.name(), "to", to, "seconds", seconds), options.limit);
  }

  private static Machine await(MachineTasks tasks, Machine machine, Predicate<Machine> condition)
      throws InterruptedException {
    Machine after =
        Machine.of(tasks.await(machine.task(), CATCH_UP, task -> condition.test(Machine.of(task))));
    if (!condition.test(after)) {
      throw new UndecidedException(
          tasks
              .display()
              .named(
                  "the command was sent, but machine %s is %s on %s (%s); see 'mycelium vm list --all'"
                      .formatted(after.name(), after.state(), after.node(), after.detail())));
    }
    return after;
  }
}
