package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The list of problems on two nodes: how problems begin, show and end. */
@Tag("services")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ProblemsEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final String APP = " --component app --operation ";
  private static final List<String> OF_WORK =
      List.of(
          "service-failing:service/web",
          "resident-failing:resident/agent",
          "schedule-failing:schedule/nightly",
          "job-failed:job/books");

  /** The disk and the sandbox of the machine that runs the tests are not their subject. */
  private static final String OF_THE_MACHINE = "disk-low,sandbox-missing";

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(2));

  @Test
  @Order(1)
  void freshFleet_hasNone() {
    done("config set problems.ignore " + OF_THE_MACHINE);
    awaitExactly(List.of());

    assertThat(done("status --strict")).containsPattern("open-problems: +0");
    assertThat(refused("config set problems.ignore disk-lo")).contains("disk-low");
  }

  @Test
  @Order(2)
  void backupDiskAndToken_areListedByEachMember_untilTheirRemedies() {
    done("config set problems.backup-age 1s");
    done("config set files.keep-free 1000TiB --on node=node-2");
    done("config set problems.ignore sandbox-missing,disk-low:node/node-1");
    done("token create ci --role viewer --ttl 10d");
    awaitExactly(List.of("disk-low:node/node-2", "backup-old:fleet", "expires:token/ci"));
    assertThat(starts("node-1").get("expires:token/ci"))
        .isEqualTo(starts("node-2").get("expires:token/ci"));

    done("backup WORK/backup");
    done("token revoke ci");
    done("config unset files.keep-free --on node=node-2");
    done("config set problems.ignore " + OF_THE_MACHINE);
    Waiting.awaitTrue(
        "the backup's time",
        LIMIT,
        () -> done("get problems").contains("the last backup was made"));
    done("config unset problems.backup-age");
    awaitExactly(List.of());
  }

  @Test
  @Order(3)
  void failingWork_isShownEverywhere_withOneStart_andOnlyStrictStatusFails() throws IOException {
    Path work = FLEET.fleet().work();
    Files.writeString(
        Files.createDirectory(work.resolve("app")).resolve("component.yaml"),
        """
        component: app
        memory: 16 MiB
        operations:
          serve: {command: [sh, -c, 'exit 1'], health: {tcp: true}}
          dump: {command: [sh, -c, 'exit 1']}
        """);
    done("publish WORK/app");
    // The first publication makes a key, which is a problem until a backup has it.
    done("backup WORK/with-key");
    done("service add web --port " + SparePorts.next() + APP + "serve");
    done("resident add agent --on node=node-1" + APP + "dump");
    done("schedule add nightly --cron @yearly" + APP + "dump");
    done("schedule trigger nightly");
    var _ =
        FleetClient.of(
                List.of(Internals.base(node("node-1").api())), Internals.token(FLEET.fleet()), "")
            .jobs()
            .submit(
                "books",
                TaskTemplate.of("app", "dump"),
                1,
                Stream.of(JobItem.of("a", new byte[0])));

    awaitExactly(OF_WORK);

    assertThat(starts("node-1")).isEqualTo(starts("node-2"));
    assertThat(done("status")).contains("service/web", "-> 'mycelium describe schedule nightly'");
    assertThat(refused("status --strict")).containsPattern("open-problems: +4");
    assertThat(FLEET.fleet().verbs().run("doctor").output()).containsPattern("PROBLEM .*job/books");
    assertThat(node("node-2").api().text("/metrics"))
        .contains("mycelium_problems{code=\"job-failed\"} 1.0");
    Verbs other =
        FLEET
            .fleet()
            .verbs()
            .withToken(done("token create other --role viewer --components other").strip());
    assertThat(other.done("get", "problems")).doesNotContain("books", "web");
    assertThat(done("describe problem job-failed:job/books")).contains("0 of 1 items");
    assertThat(other.refused("describe", "problem", "job-failed:job/books"))
        .doesNotContain("0 of 1 items");
  }

  @Test
  @Order(4)
  void lostNode_isListed_andAfterItsRestartItNamesTheSameStarts() {
    done("service remove web");
    done("resident remove agent");
    awaitExactly(OF_WORK.subList(2, 4));
    Map<String, String> before = starts("node-2");

    node("node-2").hold().kill();
    Waiting.awaitTrue(
        "the lost node", LIMIT, () -> starts("node-1").containsKey("node-down:node/node-2"));
    node("node-2").release().awaitReady();

    awaitExactly(OF_WORK.subList(2, 4));
    assertThat(starts("node-2")).isEqualTo(before);
  }

  @Test
  @Order(5)
  void list_whileTheJournalIsDown_keepsWhatItKnew_andSaysSo() {
    done("schedule pause nightly");
    awaitExactly(OF_WORK.subList(3, 4));
    NodeApi api = node("node-1").api();

    FLEET.fleet().killWarden();
    try {
      Waiting.awaitTrue(
          "a partial list",
          LIMIT,
          () ->
              !FLEET.fleet().hasEmbeddedJournal()
                  || api.get("/v1/problems")
                      .body()
                      .findValuesAsText("code")
                      .containsAll(List.of("list-incomplete", "journal-down", "job-failed")));
    } finally {
      FLEET.fleet().up();
    }
    awaitExactly(OF_WORK.subList(3, 4));
  }

  @Test
  @Order(6)
  void heldUpWork_isListed_alsoAfterARestart_untilItCanRun() throws IOException {
    done("config set problems.accept-until " + starts("node-1").get("job-failed:job/books"));
    Path folder = Files.createDirectory(FLEET.fleet().work().resolve("calm"));
    Files.writeString(
        folder.resolve("component.yaml"),
        "{component: calm, memory: 16 MiB, operations: {main: {command: ['true']}}}");
    Files.writeString(folder.resolve("lines"), "1\n2\n");
    done("publish WORK/calm");
    done("config set problems.held-up-after 3s");
    done("schedule add report --cron @yearly --component calm --operation main --where disk=ssd");
    done("schedule trigger report");
    done("run calm main --each-line WORK/calm/lines --job batch --where disk=ssd --detach");
    Tasks tasks = FLEET.fleet().tasks();
    TaskOrder task = TaskOrder.running("calm", "main").withOption("where", "disk=ssd");
    tasks.submit(task.withId("single"));
    tasks.submit(task.withId("next").withOption("after", "single"));
    List<String> heldUp =
        List.of(
            "schedule-failing:schedule/report", "job-failed:job/batch", "task-stuck:task/single");
    awaitExactly(heldUp);
    Map<String, String> before = starts("node-1");

    node("node-2").kill().awaitReady();
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(starts("node-2")).isEqualTo(before));

    done("config set labels.disk ssd");
    tasks.awaitSuccess("next");
    awaitExactly(List.of());
  }

  private static void awaitExactly(List<String> names) {
    for (String node : List.of("node-1", "node-2")) {
      Awaitility.await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThat(starts(node).keySet()).containsExactlyElementsOf(names));
    }
  }

  private static Map<String, String> starts(String node) {
    Map<String, String> starts = new LinkedHashMap<>();
    node(node)
        .api()
        .get("/v1/problems")
        .body()
        .path("items")
        .forEach(item -> starts.put(item.path("name").asText(), item.at("/facts/since").asText()));
    return starts;
  }

  private static FleetNode node(String name) {
    return FLEET.fleet().node(name);
  }

  private static String done(String command) {
    return FLEET.fleet().verbs().done(words(command));
  }

  private static String refused(String command) {
    return FLEET.fleet().verbs().refused(words(command));
  }

  private static String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", FLEET.fleet().work().toString()))
        .toArray(String[]::new);
  }
}
