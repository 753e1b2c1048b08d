package io.mycelium.testbed.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/**
 * Programs that count a step each second until they are told to stop. Each step is also recorded on
 * its node, so the steps of earlier attempts show how much work the faults have destroyed.
 *
 * @param name begins the ids of the tasks
 */
record LongPrograms(HostFleet fleet, String name) {
  private static final String COMPONENT = "long";
  private static final int PROGRAMS = 3;

  /** Longer than a node refuses a release after a failed load. */
  private static final Duration LIMIT = Duration.ofMinutes(7);

  /**
   * The record of a step is forced to disk, so that a power loss keeps it. A full disk loses it.
   */
  private static final String COUNT =
      """
      cd "$MYCELIUM_STATE"
      step=0
      until [ -e "$MYCELIUM_INPUT_NAME.stop" ]; do
        step=$((step + 1))
        echo "$MYCELIUM_ATTEMPT $step" || exit 1
        read -r now _ </proc/uptime
        echo "$MYCELIUM_TASK $MYCELIUM_ATTEMPT $now" |
          busybox dd conv=fsync >>"$MYCELIUM_INPUT_NAME.steps" 2>/dev/null
        busybox sleep 1
      done
      """;

  private static final String PROGRAM =
      """
      component: long
      memory: 16 MiB
      operations:
        count: {command: [busybox, sh, -o, pipefail, count.sh]}
        prepare: {command: [busybox, sh, -c, 'busybox touch "$MYCELIUM_STATE/$MYCELIUM_INPUT_NAME.steps"']}
        stop: {command: [busybox, sh, -c, 'busybox touch "$MYCELIUM_STATE/$MYCELIUM_INPUT_NAME.stop"']}
        steps: {command: [busybox, sh, -c, 'busybox cat "$MYCELIUM_STATE/$MYCELIUM_INPUT_NAME.steps"']}
      """;

  static void install(HostFleet fleet) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve(COMPONENT));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    Files.writeString(folder.resolve("count.sh"), COUNT);
    fleet.nodes().getFirst().verbs().done("publish", folder.toString());
    HostInternals.awaitRelease(fleet, COMPONENT);
  }

  /** Starts the programs on nodes of the fleet's choice, and returns their tasks. */
  List<String> start() {
    var _ = onEachNode("prepare");
    for (String task : tasks()) {
      var _ = fleet.tasks().submit(order("count").withId(task).withOption("retries", "7"));
    }
    return tasks();
  }

  /** Starts a program on this node, from which it may move after the given {@code lost-after}. */
  String startOn(HostNode node, String lostAfter) {
    orderOthers(node, "drain");
    String task = Waiting.awaitPresent("a program on " + node, LIMIT, () -> tryOn(node, lostAfter));
    orderOthers(node, "resume");
    return task;
  }

  /** Placement may not know of a drain yet. */
  private Optional<String> tryOn(HostNode node, String lostAfter) {
    String task = fleet.tasks().submit(order("count").withOption("lost-after", lostAfter));
    JsonNode running =
        fleet
            .tasks()
            .await(task, "running", LIMIT, facts -> facts.path("state").asText().equals("running"));
    if (running.path("node").asText().equals(node.id())) {
      return Optional.of(task);
    }
    fleet.tasks().cancel(task);
    return Optional.empty();
  }

  private void orderOthers(HostNode node, String verb) {
    for (HostNode other : fleet.others(node)) {
      assertThat(node.api().post("/v1/nodes/%s/%s".formatted(other.id(), verb)))
          .matches(NodeApi.Reply::isDone);
    }
  }

  /** A task of the same component that ends at once. */
  TaskOrder shortTask() {
    return order("prepare");
  }

  /**
   * Fails unless all programs succeed, the kept ones have repeated no step, and each of the moved
   * ones has had a further attempt, and no two at once.
   */
  void stopAndJudge(List<String> kept, List<String> moved) {
    var _ = onEachNode("prepare");
    var _ = onEachNode("stop");
    Stream.concat(kept.stream(), moved.stream()).forEach(this::ended);
    List<String> steps = onEachNode("steps");
    // The first attempt that runs need not have the number 1.
    SoftAssertions all = new SoftAssertions();
    for (String task : kept) {
      List<Integer> attempts = attemptsInTime(task, steps);
      all.assertThat(attempts.stream().distinct()).as("attempts of the kept %s", task).hasSize(1);
      all.assertThat(attempts).as("steps of %s", task).hasSize(stepsInResult(task, steps));
      all.assertThat(ended(task).path("adoptions").asInt()).as("%s", ended(task)).isPositive();
    }
    for (String task : moved) {
      List<Integer> attempts = attemptsInTime(task, steps);
      all.assertThat(attempts).as("attempts of the moved %s", task).isSorted();
      all.assertThat(attempts.stream().distinct()).as("%s", ended(task)).hasSizeGreaterThan(1);
      all.assertThat(stepsInResult(task, steps)).as("steps of %s", task).isPositive();
    }
    all.assertAll();
  }

  /** The attempt of each of the task's steps, by the clock that all hosts share. */
  private static List<Integer> attemptsInTime(String task, List<String> steps) {
    return steps.stream()
        .map(step -> step.split(" ", -1))
        .filter(words -> words[0].equals(task))
        .sorted(Comparator.comparingDouble(words -> Double.parseDouble(words[2])))
        .map(words -> Integer.valueOf(words[1]))
        .toList();
  }

  /**
   * Fails unless each program has a result with every step of its last attempt, or has lost all its
   * attempts. Returns the figures of the work.
   */
  Map<String, Number> stopAndJudge() {
    var _ = onEachNode("stop");
    List<String> succeeded =
        tasks().stream()
            .filter(task -> !ended(task).path("code").asText().equals("attempts-exhausted"))
            .toList();
    List<String> steps = onEachNode("steps");
    int kept = succeeded.stream().mapToInt(task -> stepsInResult(task, steps)).sum();
    assertThat(kept).as("the steps in results").isPositive();
    try (EventLog log = fleet.openLog()) {
      List<String> types =
          log.events("Task|" + name + "-").stream().map(LoggedEvent::type).toList();
      return Map.of(
          "long programs", PROGRAMS,
          "long programs succeeded", succeeded.size(),
          "long programs' lost attempts", Collections.frequency(types, "task.attempt-lost"),
          "long programs' failed attempts", Collections.frequency(types, "task.attempt-failed"),
          "long programs' adoptions", Collections.frequency(types, "task.adopted"),
          "long programs' steps", steps.size(),
          "long programs' lost steps", steps.size() - kept);
    }
  }

  /** How many of the recorded steps the task's output has. */
  private int stepsInResult(String task, List<String> steps) {
    List<String> printed = output(task);
    // An attempt that starts after the request to stop prints nothing.
    String attempt = printed.isEmpty() ? "none" : printed.getFirst().split(" ", -1)[0];
    int recorded =
        (int) steps.stream().filter(step -> step.startsWith(task + " " + attempt + " ")).count();
    assertThat(printed)
        .as("the output of %s", task)
        .hasSizeGreaterThanOrEqualTo(recorded)
        .isEqualTo(
            IntStream.rangeClosed(1, printed.size())
                .mapToObj(step -> attempt + " " + step)
                .toList());
    return recorded;
  }

  private List<String> tasks() {
    return IntStream.range(0, PROGRAMS).mapToObj(number -> name + "-" + number).toList();
  }

  private TaskOrder order(String operation) {
    return TaskOrder.running(COMPONENT, operation).with(Map.of("name", name));
  }

  private List<String> onEachNode(String operation) {
    List<String> lines = new ArrayList<>();
    for (HostNode node : fleet.nodes()) {
      lines.addAll(output(fleet.tasks().submit(order(operation).on(node))));
    }
    return lines;
  }

  private List<String> output(String task) {
    JsonNode facts = ended(task);
    assertThat(facts.path("state").asText()).as("%s", facts).isEqualTo("succeeded");
    byte[] result =
        facts.hasNonNull("result-base64")
            ? Base64.getDecoder().decode(facts.path("result-base64").asText())
            : facts.path("result").asText().getBytes(UTF_8);
    // A command takes seconds, and is needed only for an output that is too long for a result.
    return facts.at("/outputs/0/size-bytes").asLong() > result.length
        ? fleet.verbs().done("task", "output", task, "--stdout").lines().toList()
        : new String(result, UTF_8).lines().toList();
  }

  private JsonNode ended(String task) {
    return fleet.tasks().await(task, "over", LIMIT, facts -> !Internals.isOpen(facts));
  }
}
