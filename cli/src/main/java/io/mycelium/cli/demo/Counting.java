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

/** A program counts on a node, and goes on with the next number after its node was killed. */
final class Counting {
  private static final String TASK = "counting";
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

  /** Returns once the program has printed a number. */
  void start(String node) throws IOException {
    Files.writeString(Files.createDirectory(folder).resolve(ProgramFolder.FILE), COMPONENT);
    shell.run("publish", folder.toString());
    shell.run(
        "task submit --id %s --component counter --operation count --on %s --lost-after 5min"
            .formatted(TASK, node)
            .split(" "));
    var _ = awaitOtherThan(0);
    shell.say("This program counts the seconds on %s. A later step returns to it.".formatted(node));
  }

  Map<String, Object> goesOn(String node) {
    if (shell.node(node).facts(NodeFacts.Unconfined.class).unconfined()) {
      shell.run("task", "cancel", TASK);
      shell.say("This machine has no sandbox, so the program has ended with its node.");
      return Map.of(Report.SKIPPED, "it needs bubblewrap");
    }
    int after = awaitOtherThan(count());
    long attempt =
        Answers.facts(shell.json("describe", "tasks", TASK), TaskStatusFacts.Summary.class)
            .attempt();
    shell.run("task", "cancel", TASK);
    StepFailedException.require(attempt == 1, "the program is in attempt " + attempt);
    shell.say("The same process on %s went on with the number %d.".formatted(node, after));
    return Map.of("attempt", attempt);
  }

  private int awaitOtherThan(int before) {
    return shell.await(
        "the program's next number",
        LIMIT,
        () -> Optional.of(count()).filter(count -> count > 0 && count != before));
  }

  /** The last number in the program's log, or 0. */
  private int count() {
    return shell
        .output("task", "logs", TASK)
        .lines()
        .filter(line -> line.matches("\\d+"))
        .mapToInt(Integer::parseInt)
        .reduce(0, (_, later) -> later);
  }
}
