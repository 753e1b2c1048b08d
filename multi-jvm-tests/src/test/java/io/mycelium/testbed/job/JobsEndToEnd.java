package io.mycelium.testbed.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.routes.FilesApi;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleRunFacts;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Guide;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Jobs and schedules on three nodes: the guide, bad input, the policy, and failures. */
@Tag("jobs")
final class JobsEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .publishing("security-services", "10m")
              .withSetting("mycelium.files.heal-after", "2s"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Path work = fleet.work();

  @BeforeAll
  static void publish() throws IOException {
    Path folder = Files.createDirectories(FLEET.fleet().work().resolve("nap"));
    Files.writeString(
        folder.resolve("component.yaml"),
        "{component: nap, memory: 16 MiB, operations: {main: {command: [sh, main.sh]}}}");
    Files.writeString(
        folder.resolve("main.sh"),
        """
        [ "$MYCELIUM_ATTEMPT" != 1 ] || sleep "${MYCELIUM_INPUT_LINE:-0}"
        find "$MYCELIUM_INPUTS" -type f -exec cat {} + >"$MYCELIUM_OUTPUTS/copy"
        """);
    FLEET.fleet().verbs().done("publish", folder.toString());
  }

  @Test
  void guide_doesWhatItSays() throws Exception {
    new Guide(fleet).run("docs/operating/jobs.md");

    assertThat(count("Task|job.books.", "task.retried")).isEqualTo(2);
    assertThat(done("audit why task job.nightly.manual-1.7"))
        .contains("added schedule nightly", "submitted job");
    assertThat(
            client()
                .list(ResourceKind.JOBS, Map.of("limit", "1", "component", "line-count"))
                .map(Resource::name))
        .containsExactly("books", "nightly.manual-1");
  }

  @Test
  void cancel_stopsOpenItems_andRetryRunsTheRest() throws IOException {
    Files.writeString(work.resolve("naps"), "0\r\n600\r\n0\r\n");
    String run = "run nap main --each-line WORK/naps --job naps --detach --parallel ";
    done(run + 1);
    done(run + 1);
    assertThat(refused(run + 2)).contains("choose another name");
    Waiting.awaitTrue(
        "the second item", LIMIT, () -> count("Task|job.naps.2", "task.running") == 1);
    assertThat(refused("job retry naps")).contains("has not ended");
    done("job cancel naps");

    assertThat(refused("job status naps --wait"))
        .contains("(cancelled): 1 of 3 succeeded, 1 failed, 1 not started");
    assertThat(done("job items naps --state waiting")).contains("line-3").hasLineCount(1);
    done("journal archive --before now");
    assertThat(done("job retry naps --wait")).contains("3 of 3 succeeded");
  }

  @Test
  void stoppedCommand_saysWhatGoesOn_andTheTimeLimitEndsAnItem() throws Exception {
    Path said = work.resolve("stopped.txt");
    Process run =
        verbs.start(
            said,
            words(
                "run nap main --each-line - --job piped --time-limit 8s --output-dir WORK/piped"));
    try (OutputStream lines = run.getOutputStream()) {
      lines.write("0\n600\n".getBytes(UTF_8));
    }
    Waiting.awaitTrue("the wait", LIMIT, () -> contentOf(said.toFile(), UTF_8).contains("running"));
    Waiting.awaitTrue(
        "the output of the first item",
        LIMIT,
        () -> Files.exists(work.resolve("piped/line-1/copy")));
    run.destroy();
    run.waitFor();

    assertThat(said)
        .content()
        .contains("are incomplete", "job output piped --wait", "job cancel piped");
    assertThat(refused("job output piped --wait --output-dir WORK/piped"))
        .contains("1 failed: line-2", "Made by nap@", "only 1 of 2 items");
    assertThat(done("job status piped")).contains("time limit");
  }

  @Test
  void results_ofManyItems_comeInAnswersOfALimitedSize() throws IOException {
    Path in = Files.createDirectory(work.resolve("sizes"));
    List<Integer> numbers = IntStream.rangeClosed(1, 20).boxed().toList();
    for (int number : numbers) {
      Files.writeString(
          in.resolve("f" + number), "x".repeat(FilesApi.MAX_GROUPED_BYTES + 2 - number));
    }
    done("run nap main --each WORK/sizes/* --job sizes --output-dir WORK/copies");
    numbers.forEach(
        n ->
            assertThat(work.resolve("copies/f" + n + "/copy"))
                .hasSameBinaryContentAs(in.resolve("f" + n)));

    List<List<JobResultsApi.JobResultFacts>> answers = new ArrayList<>();
    client().jobs().results("sizes", numbers, true, answers::add);
    assertThat(answers).hasSize(2);
    assertThat(answers.stream().flatMap(List::stream).flatMap(each -> each.contents().stream()))
        .as("all but the one large file")
        .hasSize(19);
    assertThatThrownBy(() -> client().jobs().results("sizes", List.of(21), true, answers::add))
        .hasMessageContaining("items has '21'; give numbers from 1 to 20");
  }

  @Test
  void shortItems_keepTheirOwnOutputs_andTheirResultsAreTheirTasks() throws IOException {
    Path in = Files.createDirectory(work.resolve("short"));
    List<Integer> numbers = IntStream.rangeClosed(1, 150).boxed().toList();
    for (int number : numbers) {
      Files.writeString(in.resolve("f" + number), "item " + number);
    }

    done("run nap main --each WORK/short/* --job short --parallel 128 --output-dir WORK/shorts");

    numbers.forEach(
        n -> assertThat(work.resolve("shorts/f" + n + "/copy")).hasContent("item " + n));
    List<JobResultsApi.JobResultFacts> results = new ArrayList<>();
    client().jobs().results("short", numbers, false, results::addAll);
    assertThat(results).hasSameSizeAs(numbers);
    for (JobResultsApi.JobResultFacts result : results) {
      TaskId task = new TaskId("job.short." + result.number());
      assertThat(result.task()).isEqualTo(client().task(task).orElseThrow().json());
    }
  }

  @Test
  void crontabSpellings_areReadByTheApi_andInAFleetFile() throws IOException {
    String cron = "CRON_TZ=Asia/Tokyo 0 0 */2 * sun-thu";
    Files.writeString(
        work.resolve("cron.yaml"),
        "schedules: {tokyo: {component: nap, operation: main, cron: '%s'}}".formatted(cron));
    done("apply -f WORK/cron.yaml");

    assertThat(
            client()
                .schedules()
                .add(ScheduleBody.of("tokyo", cron, "UTC", TaskTemplate.of("nap", "main")))
                .nextTimes())
        .hasSize(5)
        .map(OffsetDateTime::parse)
        .allMatch(time -> time.getOffset().equals(ZoneOffset.ofHours(9)))
        .allMatch(time -> time.getDayOfMonth() % 2 == 1 && time.getDayOfWeek().getValue() % 7 < 5);
    done("diff -f WORK/cron.yaml");
    done("schedule remove tokyo");
  }

  @Test
  void largeJob_opensFewTasks_andLetsOtherWorkPass() {
    JobClient jobs = client().jobs();
    var _ =
        jobs.submit(
            "large",
            TaskTemplate.of("nap", "main"),
            4,
            IntStream.range(0, 100_000).mapToObj(item -> JobItem.of("n" + item, new byte[0])));
    done("run nap main");

    assertThat(jobs.cancel("large"))
        .returns(100_000, JobFacts::items)
        .returns(4, JobFacts::running);
    assertThat(jobs.await("large", LIMIT).state()).isEqualTo("cancelled");
    assertThat(jobs.items("large", "").skip(1_234).findFirst().map(JobItemFacts::item))
        .contains("n1234");
  }

  @Test
  void badInput_isRefusedWithARemedy() {
    String add = "schedule add bad --component nap --operation main --cron @daily ";
    JobItem absent = JobItem.of("a", new NamedFile("a.txt", 1, "0".repeat(64)));

    assertThat(refused("run nap main --each WORK/*.none")).contains("matches no file");
    assertThat(refused("run nap main --each WORK/nap/* --parallel 0")).contains("1 to 1000");
    assertThat(refused(add + "--at +1h")).contains("leave them out");
    assertThat(refused(add + "--versions ^9.0.0")).contains("has no release");
    assertThat(refused("schedule trigger bad")).contains("get schedules");
    assertThat(refused("job cancel bad")).contains("get jobs");
    assertThatThrownBy(
            () ->
                client()
                    .schedules()
                    .add(
                        ScheduleBody.of(
                            "bad", "0 0 30 2 *", "UTC", TaskTemplate.of("nap", "main"))))
        .hasMessageContaining("never fires");
    assertThatThrownBy(
            () ->
                client().jobs().submit("bad", TaskTemplate.of("nap", "main"), 1, Stream.of(absent)))
        .hasMessageContainingAll("a.txt", "upload it again");
  }

  @Test
  void policy_judgesEachTask_byItsSubmitter() throws IOException {
    String token =
        fleet
            .anyReady()
            .api()
            .post("/v1/tokens/olga/create?role=operator")
            .body()
            .at("/facts/token")
            .asText();
    FleetClient olga = FleetClient.of(List.of(Internals.base(fleet.anyReady().api())), token, "");
    var _ =
        olga.schedules()
            .add(ScheduleBody.of("hers", "@yearly", "UTC", TaskTemplate.of("nap", "main")));
    Files.writeString(
        work.resolve("rules"),
        "deny task first-only: principal.name == 'olga' && principal.role == 'operator' && task.id != 'job.two.1'");
    done("policy set WORK/rules");
    try {
      var _ =
          olga.jobs()
              .submit(
                  "two",
                  TaskTemplate.of("nap", "main"),
                  1,
                  Stream.of("a", "b").map(name -> JobItem.of(name, new byte[0])));

      assertThat(refused("job status two --wait"))
          .contains("1 of 2 succeeded", "rule 'first-only'");
      assertThat(refused("schedule trigger hers")).contains("rule 'first-only'");
      assertThat(done("audit why task job.two.1")).contains("'olga' submitted task");
      done("job retry two --wait");
    } finally {
      done("policy clear");
    }
  }

  @Test
  void lostNodeAndRestart_loseNoItemFileOrRun() throws IOException {
    Files.createDirectories(work.resolve("parts"));
    for (int part = 0; part < 20; part++) {
      Files.writeString(work.resolve("parts/" + part), "part " + part);
    }
    Files.writeString(work.resolve("daily"), "of the schedule");
    verbs.done(
        "schedule",
        "add",
        "often",
        "--cron",
        "* * * * *",
        "--overlap",
        "queue",
        "--component",
        "nap",
        "--operation",
        "main",
        "--file",
        work.resolve("daily").toString());
    done("run nap main --each WORK/parts/* --parallel 1 --job held --detach --where never=true");
    done("run nap main line=1 --each WORK/nap/* --parallel 1 --job brief --detach");
    done("run nap main line=1 --each WORK/parts/1? --batch 3 --job batched --detach");
    fleet.node("node-1").hold();
    Waiting.awaitTrue("the end of the job", LIMIT, () -> count("Job|brief", "job.ended") == 1);
    assertThat(done("job status batched --wait")).contains("10 of 10 succeeded");
    fleet.heal();
    Files.writeString(work.resolve("seconds"), "1\n".repeat(5));
    done("run nap main --each-line WORK/seconds --parallel 1 --job through --detach");
    fleet.killAll();
    List<Path> needed = aged("part 9", "of the schedule");
    fleet.up();
    long before = count("Schedule|often", "schedule.run-ended");

    // Only the journal is read, so no request wakes the entities.
    Waiting.awaitTrue("the end of the job", LIMIT, () -> count("Job|through", "job.ended") == 1);
    Waiting.awaitTrue("a run", LIMIT, () -> count("Schedule|often", "schedule.run-ended") > before);
    Waiting.awaitTrue(
        "the renewal of the files",
        LIMIT,
        () -> needed.stream().allMatch(file -> file.toFile().lastModified() > 1_000));
    assertThat(count("Task|job.through.", "task.succeeded")).isEqualTo(5);
    assertThat(client().schedules().pause("often").runs())
        .extracting(ScheduleRunFacts::state)
        .contains("succeeded")
        .doesNotContain("failed", "skipped");
    done("job output brief --output-dir WORK/brief");
    assertThat(work.resolve("brief/main.sh/copy"))
        .hasSameTextualContentAs(work.resolve("nap/main.sh"));
    Files.writeString(work.resolve("brief/component.yaml/copy"), "edited");
    assertThat(refused("job output brief --output-dir WORK/brief"))
        .contains("--overwrite", "1 not fetched: component.yaml", "only 1 of 2 items");
    done("job cancel held");
    done("audit verify");
  }

  /** Ends the retention of all copies of these contents, as a long stop of the fleet would. */
  private List<Path> aged(String... contents) throws IOException {
    List<String> digests =
        Stream.of(contents).map(text -> Digest.of(text.getBytes(UTF_8)).hex()).toList();
    try (Stream<Path> files = Files.walk(fleet.directory())) {
      List<Path> copies = files.filter(file -> digests.stream().anyMatch(file::endsWith)).toList();
      assertThat(copies)
          .hasSizeGreaterThanOrEqualTo(2 * contents.length)
          .allMatch(file -> file.toFile().setLastModified(1_000));
      return copies;
    }
  }

  private long count(String entities, String type) {
    try (EventLog log = fleet.openLog()) {
      return log.events(entities).stream().filter(event -> event.type().equals(type)).count();
    }
  }

  private FleetClient client() {
    return FleetClient.of(
        List.of(Internals.base(fleet.anyReady().api())), Internals.token(fleet), "");
  }

  private String done(String command) {
    return verbs.done(words(command));
  }

  private String refused(String command) {
    return verbs.refused(words(command));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work.toString()))
        .toArray(String[]::new);
  }
}
