package io.mycelium.testbed.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The logs of attempts on two real nodes, in both Java tiers. */
@Tag("programs")
final class LogsEndToEnd {
  private static final String TALKER =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) {}
        public byte[] run(TaskContext t) throws Exception {
          String operation = t.operation();
          int lines = Integer.parseInt(operation.replaceAll("[a-z]", ""));
          for (int i = 1; i <= lines; i++) t.log("0%\\r\\033[31mline " + i + "\\033[0m of " + t.task() + "/" + t.attempt());
          // ending
          if (operation.startsWith("stay") && t.attempt() == 1) {
            t.progress(0.5, "logged");
            t.awaitCancelled(java.time.Duration.ofMinutes(5));
          }
          throw new IllegalStateException("see the log");
        }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(2).withSetting("mycelium.logs.max-attempt-size", "2MiB"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Tasks tasks = fleet.tasks();

  @BeforeAll
  static void publish() {
    String halts = "if (operation.startsWith(\"halt\")) Runtime.getRuntime().halt(3);";
    new WrittenComponent("talker", "1.0.0", TALKER, "", "", "").publish(FLEET.fleet());
    new WrittenComponent("apart", "1.0.0", TALKER.replace("// ending", halts), "", "", "", true)
        .publish(FLEET.fleet());
  }

  private static List<String> lines(String attempt, int from, int to) {
    return IntStream.rangeClosed(from, to)
        .mapToObj(i -> "line %d of %s".formatted(i, attempt))
        .toList();
  }

  private List<String> log(String... arguments) {
    return verbs
        .done(Stream.concat(Stream.of("task", "logs"), Stream.of(arguments)).toArray(String[]::new))
        .lines()
        .toList();
  }

  private void fail(TaskOrder order) {
    awaitFailed(tasks.submit(order));
  }

  private void awaitFailed(String task) {
    var _ =
        tasks.await(
            task,
            "the failure",
            Waiting.LIMIT,
            facts -> facts.path("state").asText().equals("failed"));
  }

  @Test
  void burst_inEachTier_isWhole_evenIfTheProcessDiesAfterIt() {
    fail(TaskOrder.running("talker", "burst20000").withId("layer"));
    fail(TaskOrder.running("apart", "halt20000").withId("process"));

    assertThat(log("layer")).isEqualTo(lines("layer/1", 1, 20_000));
    assertThat(log("process", "--follow")).isEqualTo(lines("process/1", 1, 20_000));
    assertThat(log("layer", "--tail", "2", "--since", "1h"))
        .isEqualTo(lines("layer/1", 19_999, 20_000));
    assertThat(log("layer", "--since", "now")).isEmpty();
    assertThat(verbs.done("logs", "--component", "apart", "--grep", " of process/").lines())
        .isEqualTo(lines("process/1", 1, 20_000).stream().map("process/1: "::concat).toList());
    assertThat(verbs.refused("task", "logs", "layer", "--attempt", "9")).contains("no attempt 9");
  }

  @Test
  void log_aboveTheLimit_keepsItsBeginningAndItsEnd() {
    fail(TaskOrder.running("talker", "burst100000").withId("long"));

    assertThat(log("long"))
        .startsWith("line 1 of long/1")
        .endsWith("line 100000 of long/1")
        .filteredOn(line -> line.matches("\\[lines \\d+ to \\d+ are missing.*"))
        .hasSize(1);
  }

  @Test
  void logs_outlastARestartAndTheLossOfTheirNode() {
    FleetNode victim = fleet.node("node-2");
    fail(TaskOrder.running("talker", "burst3").withId("ended").on(victim));
    String cut =
        tasks.submit(
            TaskOrder.running("talker", "stay3")
                .withId("cut")
                .withOption("lost-after", "0s")
                .on(victim));
    var _ = tasks.awaitProgress(cut);
    assertThat(log(cut)).isEqualTo(lines("cut/1", 1, 3));

    victim.hold().kill();

    assertThat(log("ended")).isEqualTo(lines("ended/1", 1, 3));
    assertThat(verbs.refused("task", "logs", cut)).contains("node-2 did not answer");
    assertThat(verbs.refused("logs", "--component", "talker", "--grep", "line 2 of ended"))
        .containsOnlyOnce("ended/1: line 2 of ended/1")
        .contains("node-2 did not answer");

    victim.release().awaitReady();
    awaitFailed(cut);
    try (EventLog events = fleet.openLog()) {
      events.awaitOfTask(
          cut, "the cut log", Waiting.LIMIT, event -> event.type().equals("task.log-kept"));
    }
    victim.hold().kill();

    assertThat(log(cut, "--attempt", "1")).isEqualTo(lines("cut/1", 1, 3));
    assertThat(log(cut)).hasSize(3).noneMatch(line -> line.endsWith("/1"));
    assertThat(verbs.done("logs", "--grep", "line 3 of cut").lines()).hasSize(2);
    victim.release();
    fleet.heal();
  }

  @Test
  void follow_continuesWithTheNextAttempt() throws Exception {
    String task =
        tasks.submit(
            TaskOrder.running("talker", "stay2")
                .withId("followed")
                .withOption("lost-after", "0s")
                .on(fleet.node("node-2")));
    var _ = tasks.awaitProgress(task);
    Path output = fleet.work().resolve("followed.txt");
    Process follower =
        verbs.start(output, "task", "logs", task, "--follow", "--tail", "1", "--node", "node-1");
    try {
      await().atMost(Waiting.LIMIT).until(() -> Files.readString(output).contains("line 2"));

      fleet.node("node-2").kill();

      assertThat(follower.waitFor(Waiting.LIMIT)).isTrue();
      assertThat(Files.readAllLines(output))
          .startsWith("line 2 of followed/1")
          .doesNotHaveDuplicates()
          .filteredOn(line -> line.startsWith("line"))
          .hasSize(3);
    } finally {
      follower.destroy();
    }
    fleet.heal();
  }
}
