package io.mycelium.cli.vm;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.task.InputFile;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a machine, and waits until it runs and has its replicas. */
@Command(
    name = "start",
    description = "Starts a machine, and waits until it runs and has its replicas.",
    mixinStandardHelpOptions = true)
final class VmStartCommand implements Callable<Integer> {
  @Mixin private final VmOptions options = new VmOptions();

  @Parameters(paramLabel = "SPEC", description = "The specification, in YAML or JSON.")
  private Path file = Path.of("");

  @Option(
      names = "--on",
      paramLabel = "NODE",
      description = "The node on which it boots; it may move later.")
  private @Nullable String on;

  @Override
  public Integer call() throws InterruptedException {
    String text = read();
    String node = on == null ? "" : options.fleet.nodeId(on);
    MachineTasks tasks = options.tasks();
    // A node that can't load vm-manager fails the check, with the reason.
    JsonNode checked =
        tasks.run(
            "check",
            Map.of("spec", text),
            node.isEmpty() ? Map.of() : Map.of("node", node),
            options.limit);
    String name = checked.path("name").asText();
    String id = nextTask(tasks, name);
    String requires =
        checked
            .path("requires")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining(","));
    tasks.submit(
        id,
        Machine.KIND,
        "host",
        Map.of("spec", text, "on", node),
        requires.isEmpty() ? Map.of() : Map.of("requires", requires));
    tasks.requirePlaced(id);
    int replicas = checked.path("replicas").asInt();
    Machine machine =
        Machine.of(
            tasks.await(
                id,
                options.limit,
                task -> isUp(Machine.of(task)) && Machine.of(task).replicas().size() >= replicas));
    if (!isUp(machine)) {
      throw new RefusedException(
          tasks
              .display()
              .named(
                  "machine %s %s: %s"
                      .formatted(
                          name,
                          machine.isOver() ? machine.state() : "is still " + machine.state(),
                          machine.detail())));
    }
    if (!node.isEmpty() && !machine.node().equals(node)) {
      throw new RefusedException(
          tasks
              .display()
              .named(
                  "machine %s is on %s instead of %s (%s); move it with 'mycelium vm migrate', or stop it"
                      .formatted(name, machine.node(), node, machine.detail())));
    }
    if (machine.replicas().size() < replicas) {
      throw new RefusedException(
          tasks
              .display()
              .named(
                  "machine %s runs, but has only %d of %d replicas after %d s, and keeps trying: %s"
                      .formatted(
                          name,
                          machine.replicas().size(),
                          replicas,
                          options.limit.toSeconds(),
                          machine.detail())));
    }
    String copies =
        replicas == 0 ? "" : ", replicated on " + String.join(" and ", machine.replicas());
    return options.done(
        machine.resource(),
        "machine %s is %s on %s%s (%s)"
            .formatted(name, machine.state(), machine.node(), copies, machine.detail()));
  }

  private String read() {
    try {
      return TextFile.decode(InputFile.read(file, false), file);
    } catch (IOException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static boolean isUp(Machine machine) {
    return !machine.isOver() && !List.of("waiting", "starting").contains(machine.state());
  }

  private static String nextTask(MachineTasks tasks, String name) {
    List<Machine> earlier = tasks.all().stream().filter(each -> each.name().equals(name)).toList();
    if (earlier.stream().anyMatch(each -> !each.isOver())) {
      throw new RefusedException(
          "machine %s already runs; stop it, or choose another name".formatted(name));
    }
    int run = earlier.stream().mapToInt(Machine::run).max().orElse(0) + 1;
    // Old tasks leave the list, but keep their ids.
    while (exists(tasks, Machine.taskId(name, run))) {
      run++;
    }
    return Machine.taskId(name, run);
  }

  private static boolean exists(MachineTasks tasks, String id) {
    try {
      return tasks.task(id).isObject();
    } catch (RefusedException e) {
      // Submitting an id that is taken would answer with the earlier machine.
      if (e instanceof UndecidedException || e.getCause() != null) {
        throw e;
      }
      return false;
    }
  }
}
