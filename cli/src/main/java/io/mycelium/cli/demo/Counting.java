package io.mycelium.cli.demo;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A program counts on each node, and goes on with the next number after its node was killed. */
final class Counting {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String COMPONENT =
      """
      component: counter
      memory: 16 MiB
      operations:
        count: {command: [sh, -c, 'n=0; while sleep 1; do n=$((n + 1)); echo $n >&2; done']}
      """;

  private final Shell shell;
  private final Path folder;

  Counting(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.folder = places.work().resolve("counter");
  }

  /** Every node gets a counter, since the fleet chooses the node that is killed later. */
  Map<String, Object> start() throws IOException {
    Files.writeString(Files.createDirectory(folder).resolve(ProgramFolder.FILE), COMPONENT);
    shell.run("publish", folder.toString());
    for (String node : MainJob.NODES) {
      shell.run(
          "task submit --id %s --component counter --operation count --on %s --lost-after 5min"
              .formatted(task(node), node)
              .split(" "));
    }
    return Map.of("programs", MainJob.NODES.size());
  }

  Map<String, Object> goesOn(String node) {
    boolean isUnconfined = shell.node(node).facts(NodeFacts.Unconfined.class).unconfined();
    int before = count(node);
    int after =
        shell.await(
            "the next number on " + node,
            LIMIT,
            () -> Optional.of(count(node)).filter(count -> count > 0 && count != before));
    long attempt =
        Answers.facts(shell.json("describe", "tasks", task(node)), TaskStatusFacts.Summary.class)
            .attempt();
    MainJob.NODES.forEach(each -> shell.run("task", "cancel", task(each)));
    if (isUnconfined) {
      shell.say("This machine has no sandbox, so the program did not go on: it started again.");
      return Map.of(Report.SKIPPED, "it needs bubblewrap");
    }
    StepFailedException.require(attempt == 1, "the program is in attempt " + attempt);
    shell.say("The same process on %s went on with the number %d.".formatted(node, after));
    return Map.of("attempt", attempt);
  }

  /** The last number in the log of the node's counter, or 0. */
  private int count(String node) {
    return shell
        .output("task", "logs", task(node))
        .lines()
        .filter(line -> line.matches("\\d+"))
        .mapToInt(Integer::parseInt)
        .reduce(0, (_, later) -> later);
  }

  private static String task(String node) {
    return "count-on-" + node;
  }
}
