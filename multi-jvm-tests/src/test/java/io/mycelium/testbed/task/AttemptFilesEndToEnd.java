package io.mycelium.testbed.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The inputs, outputs and logs of attempts on three real nodes. */
@Tag("programs")
final class AttemptFilesEndToEnd {
  private static final String SCRIPT =
      """
      cd "$MYCELIUM_OUTPUTS"
      echo "$1 begins in $MYCELIUM_TASK" >&2
      case $1 in
        copy) cp -R "$MYCELIUM_INPUTS"/. . ;;
        change) for file in "$MYCELIUM_INPUTS"/*; do chmod u+w "$file" || :; echo more >> "$file" || :; done ;;
        print) echo "$MYCELIUM_TASK"; seq 30000 ;;
        link) ln -s "$TMPDIR" link ;;
        pipe) mkfifo pipe ;;
        huge) head -c 70000000 /dev/zero > huge ;;
        flood) seq 1000000; [ "$MYCELIUM_ATTEMPT" != 1 ] || sleep 300 ;;
        fail) echo half > half; exit 3 ;;
        stay) echo half > half; [ "$MYCELIUM_ATTEMPT" != 1 ] || sleep 300 ;;
      esac
      """;
  private static final String COPIER =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) {}
        public byte[] run(TaskContext t) throws Exception {
          java.nio.file.Files.copy(t.inputs().resolve("note"), t.outputs().resolve("copy"));
          return new byte[0];
        }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(3).withSetting("mycelium.files.max-bytes", "64MiB"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Tasks tasks = fleet.tasks();

  @BeforeAll
  static void publish() throws IOException {
    Path folder = Files.createDirectories(FLEET.fleet().work().resolve("script"));
    Files.writeString(folder.resolve("main.sh"), SCRIPT);
    Files.writeString(
        folder.resolve("component.yaml"),
        Stream.of(
                "copy", "change", "print", "link", "pipe", "many", "huge", "flood", "fail", "stay")
            .map(name -> "  %s:\n    command: [sh, main.sh, %s]\n".formatted(name, name))
            .collect(Collectors.joining("", "component: script\noperations:\n", "")));
    FLEET.fleet().verbs().done("publish", folder.toString());
    new WrittenComponent("layer", "1.0.0", COPIER, "", "", "").publish(FLEET.fleet());
    new WrittenComponent("process", "1.0.0", COPIER, "", "", "", true).publish(FLEET.fleet());
  }

  private Path random(String name, int size) throws IOException {
    byte[] content = new byte[size];
    new SplittableRandom(size).nextBytes(content);
    return Files.write(fleet.work().resolve(name), content);
  }

  private Path run(String component, String operation, Path... inputs) throws IOException {
    Path results = Files.createTempDirectory(fleet.work(), "results");
    verbs.done(
        Stream.concat(
                Stream.of("run", component, operation, "--output-dir", results.toString()),
                Stream.of(inputs).map(file -> "--file=" + file))
            .toArray(String[]::new));
    return results;
  }

  private JsonNode failed(TaskOrder order) {
    return tasks.await(
        tasks.submit(order),
        "failed",
        Waiting.LIMIT,
        facts -> facts.path("state").asText().equals("failed"));
  }

  private List<String> holders(String digest) {
    return fleet
        .node("node-1")
        .api()
        .get("/v1/files/" + digest)
        .body()
        .at("/facts/nodes")
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }

  private static List<String> foldersOf(FleetNode node) {
    return List.of(
        Objects.requireNonNullElse(
            node.directory().resolve("attempts").toFile().list(), new String[0]));
  }

  @AfterEach
  void foldersAreDeleted() {
    Awaitility.await()
        .atMost(Waiting.LIMIT)
        .untilAsserted(
            () -> assertThat(fleet.nodes()).flatMap(AttemptFilesEndToEnd::foldersOf).isEmpty());
  }

  @Test
  void program_getsItsInputs_whichItCannotChangeInTheStore() throws IOException {
    Path[] inputs = {random("my book ü.txt", 100), random("-empty", 0), random("large", 3 << 20)};
    var _ = run("script", "change", inputs);

    Path results = run("script", "copy", inputs);

    for (Path input : inputs) {
      assertThat(results.resolve(input.getFileName())).hasSameBinaryContentAs(input);
    }
  }

  @Test
  void javaComponent_inEachTier_readsAndWritesFiles() throws IOException {
    Path note = random("note", 200);

    assertThat(run("layer", "nothing", note).resolve("copy")).hasSameBinaryContentAs(note);
    assertThat(run("process", "nothing", note).resolve("copy")).hasSameBinaryContentAs(note);
  }

  @Test
  void outputsAndLog_areOnTwoNodesAtTheSuccess_andOutlastTheirNode() throws IOException {
    FleetNode victim = fleet.node("node-3");
    String task = tasks.submit(TaskOrder.running("script", "print").on(victim));
    JsonNode facts = tasks.awaitSuccess(task);
    assertThat(holders(facts.at("/outputs/0/digest").asText())).hasSize(2);
    assertThat(holders(facts.at("/logs/0/digest").asText())).hasSize(2);
    String cut =
        tasks.submit(TaskOrder.running("script", "stay").on(victim).withOption("lost-after", "0s"));
    Awaitility.await()
        .atMost(Waiting.LIMIT)
        .until(() -> verbs.run("task", "logs", cut).output().contains("stay begins"));
    String flood =
        tasks.submit(
            TaskOrder.running("script", "flood").on(victim).withOption("lost-after", "0s"));
    Path printed = victim.directory().resolve("attempts/%s@1/stdout".formatted(flood));
    Awaitility.await().atMost(Waiting.LIMIT).until(() -> printed.toFile().length() == 6_888_896);

    victim.hold().kill();
    try {
      Path results = fleet.work().resolve("printed");
      verbs.done("task", "output", task, "--output-dir", results.toString());
      assertThat(Files.readAllLines(results.resolve("stdout"))).hasSize(30_001).endsWith("30000");
      assertThat(verbs.done("task", "logs", task)).contains("print begins");
      assertThat(foldersOf(victim)).contains(cut + "@1");
    } finally {
      victim.release().awaitReady();
    }

    assertThat(tasks.awaitSuccess(cut).at("/outputs/0/name").asText()).isEqualTo("half");
    var _ = tasks.awaitSuccess(flood);
    assertThat(verbs.done("task", "output", flood, "--stdout", "--attempt", "1", "--wait"))
        .contains("6888896 bytes");
    assertThat(verbs.done("task", "logs", flood, "--attempt", "1", "--tail", "2"))
        .contains("(stdout) 1000000", "--stdout --attempt 1");
    fleet.heal();
  }

  @Test
  void outputs_thatCannotBeStored_failTheTaskWithTheCause() {
    Map.of(
            "link",
            "'link' is neither a regular file",
            "pipe",
            "'pipe' is neither a regular file",
            "huge",
            "mycelium.files.max-bytes")
        .forEach(
            (operation, cause) -> {
              JsonNode facts = failed(TaskOrder.running("script", operation));
              assertThat(facts.path("reason").asText()).contains(cause);
              assertThat(facts.path("outputs")).isEmpty();
              assertThat(facts.path("logs")).hasSize(operation.equals("huge") ? 3 : 1);
            });
  }

  @Test
  void failure_keepsItsOutputs_andATimeLimitItsLog() {
    assertThat(failed(TaskOrder.running("script", "fail")).at("/outputs/0/name").asText())
        .isEqualTo("half");

    TaskOrder slow = TaskOrder.running("script", "stay").withOption("time-limit", "PT2S");
    var _ = failed(slow);

    JsonNode facts =
        Waiting.awaitPresent(
            "its log",
            Waiting.LIMIT,
            () -> tasks.described(slow.id()).filter(task -> task.has("logs")));
    assertThat(holders(facts.at("/logs/0/digest").asText())).hasSize(2);
    assertThat(facts.path("outputs")).isEmpty();
  }

  @Test
  void task_goesToANodeThatHasItsInputs() throws IOException {
    Path input = random("placed", 6 << 20);
    String digest = Digest.of(Files.readAllBytes(input)).hex();

    for (int i = 0; i < 4; i++) {
      var _ = run("script", "print", input);
    }

    assertThat(holders(digest)).as("no third node has fetched it").hasSize(2);
  }
}
