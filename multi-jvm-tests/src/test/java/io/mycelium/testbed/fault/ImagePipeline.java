package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A pipeline whose steps run in an image of BusyBox: one writes files, a slow one changes each, and
 * the last joins them.
 *
 * @param name makes its work differ from that of other pipelines
 */
record ImagePipeline(HostFleet fleet, String name, int items) {
  static final Duration ITEM = Duration.ofSeconds(6);

  private static final String COMPONENT = "boxed";

  /** Longer than a node refuses a release after a failed load. */
  private static final Duration LIMIT = Duration.ofMinutes(7);

  /** Only the image has the file {@code /mark}. */
  private static final String IMAGE =
      """
      cd "$1"
      mkdir -p layer/bin
      cp "$(command -v busybox)" layer/bin
      for name in sh sleep cat seq sort; do ln -s busybox "layer/bin/$name"; done
      echo image >layer/mark
      tar -cf layer.tar -C layer .
      umoci init --layout image
      umoci new --image image:latest
      umoci raw add-layer --image image:latest layer.tar
      rm -r layer layer.tar
      """;

  private static final String PROGRAM =
      """
      component: boxed
      image: oci:image:latest
      memory: 32 MiB
      operations:
        mark: {command: [/bin/cat, /mark]}
        split:
          command: [/bin/sh, -ec, 'for n in $(seq $MYCELIUM_INPUT_ITEMS); do echo $MYCELIUM_INPUT_NAME $n >$MYCELIUM_OUTPUTS/$n; done']
        change:
          command: [/bin/sh, -ec, 'sleep $MYCELIUM_INPUT_SECONDS; echo $(cat $MYCELIUM_INPUTS/* /mark) >$MYCELIUM_OUTPUTS/line']
        join:
          command: [/bin/sh, -ec, 'sort $MYCELIUM_INPUTS/*/line >$MYCELIUM_OUTPUTS/lines']
      """;

  static void install(HostFleet fleet) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve(COMPONENT));
    TestPrograms.done(TestPrograms.builder(TestPrograms.script(IMAGE, folder)));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    Verbs founder = fleet.nodes().getFirst().verbs();
    founder.done(
        "release",
        "install-bundled",
        "pipelines",
        "image-tools",
        "--home",
        "" + Internals.home().toAbsolutePath());
    HostInternals.awaitRelease(fleet, "pipelines");
    HostInternals.awaitRelease(fleet, "image-tools");
    founder.done("publish", folder.toString());
    HostInternals.awaitRelease(fleet, COMPONENT);
  }

  /** Waits until each node has run a task in the image, and the pipeline's runner. */
  void awaitEachNode() {
    for (HostNode node : fleet.nodes()) {
      await()
          .atMost(LIMIT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(10))
          .untilAsserted(
              () -> {
                JsonNode marked = succeeded(TaskOrder.running(COMPONENT, "mark").on(node));
                assertThat(marked.path("result").asText().strip()).isEqualTo("image");
                var _ = succeeded(order("check").on(node));
              });
    }
  }

  /** Starts a run, and returns its task. */
  String submit() {
    return fleet.tasks().submit(order("run").withId(name).withOption("retries", "7"));
  }

  /** Waits for the end of the run. One that has lost all its attempts is continued by another. */
  void awaitSuccess() {
    JsonNode run = ended(name);
    if (run.path("code").asText().equals("attempts-exhausted")) {
      var _ = succeeded(order("run"));
    } else {
      assertThat(run.path("state").asText()).as("%s", run).isEqualTo("succeeded");
    }
  }

  /** Fails unless a further run reuses every step, and has each item once in its output. */
  void assertKept(Path folder) {
    TaskOrder again = order("run");
    JsonNode result = Tasks.result(succeeded(again));
    assertThat(result.path("reused").asInt()).as("%s", result).isEqualTo(items + 2);
    Path outputs = folder.resolve(name);
    fleet.verbs().done("task", "output", again.id(), "--output-dir", outputs.toString());
    assertThat(outputs.resolve("lines"))
        .hasContent(
            IntStream.rangeClosed(1, items)
                .mapToObj(item -> "%s %d image".formatted(name, item))
                .sorted()
                .collect(Collectors.joining("\n")));
  }

  /** The retries outlast a fault that keeps a step from its inputs or from a second copy. */
  private TaskOrder order(String operation) {
    String text =
        """
        steps:
          split: {run: boxed/split, with: {name: %s, items: %d}, options: {retries: 7}}
          change: {run: boxed/change, each: split, with: {seconds: %d}, parallel: 1, options: {retries: 7}}
          join: {run: boxed/join, files: [change], options: {retries: 7}}
        """
            .formatted(name, items, ITEM.toSeconds());
    return TaskOrder.running("pipelines", operation).with(Map.of("text", text));
  }

  private JsonNode succeeded(TaskOrder task) {
    JsonNode facts = ended(fleet.tasks().submit(task));
    assertThat(facts.path("state").asText()).as("%s", facts).isEqualTo("succeeded");
    return facts;
  }

  private JsonNode ended(String task) {
    return fleet.tasks().await(task, "over", LIMIT, facts -> !Internals.isOpen(facts));
  }
}
