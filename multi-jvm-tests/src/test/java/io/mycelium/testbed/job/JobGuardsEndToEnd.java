package io.mycelium.testbed.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Jobs and schedules on one node, after a revocation, a lost file or a restore, and with taken ids.
 */
@Tag("jobs")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class JobGuardsEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final TaskTemplate MAIN = TaskTemplate.of("script", "main");
  private static final String OPERATION = " --component script --operation main";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(FleetPlan.aFleet().withNodes(1).withSetting("mycelium.cpus", "1"));

  private static long runsAtBackup;

  /** The backup comes first, so that a run becomes due during the other tests. */
  @BeforeAll
  static void publishAndBackUp() throws IOException {
    publish("first");
    var _ = client().schedules().add(ScheduleBody.of("often", "* * * * *", "UTC", MAIN));
    done("backup WORK/backup");
    runsAtBackup = events("Schedule|often", "schedule.run-due");
  }

  private static void publish(String preRelease) throws IOException {
    write(
        "script/component.yaml",
        "{component: script, version: 1.0.0-"
            + preRelease
            + ", memory: 16 MiB, operations: {main: {command: [sh, main.sh]}}}");
    write("script/main.sh", "eval \"$MYCELIUM_INPUT_LINE\"");
    done("publish WORK/script");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void restore_doesNotRepeatARunSinceTheBackup() throws IOException {
    Waiting.awaitTrue(
        "a run", LIMIT, () -> events("Schedule|often", "schedule.run-due") > runsAtBackup);
    String run = client().schedules().pause("often").runs().getLast().run();
    done("down");
    Files.move(FLEET.fleet().directory(), FLEET.fleet().work().resolve("lost"));

    String output = done("restore WORK/backup");
    FLEET.fleet().up();
    Waiting.awaitTrue(
        "the hold", LIMIT, () -> done("describe schedule often").contains("journal end-hold"));
    done("journal end-hold");

    Waiting.awaitTrue(
        "the skipped run",
        LIMIT,
        () -> done("describe schedule often").contains("up to the restore"));
    assertThat(events("Task|" + run, "task.submitted")).isZero();
    assertThat(output).contains("schedules skip");
    assertThat(done("audit why schedule often")).contains("may have run after the backup");
    done("schedule trigger often");
  }

  @Test
  void revokedToken_startsNoFurtherWork_untilAnotherTakesItOver() {
    String token = done("token create olga --role operator").strip();
    FleetClient olga = client(token);
    var _ = olga.schedules().add(ScheduleBody.of("hers", "@yearly", "UTC", MAIN));
    assertThat(olga.schedules().trigger("hers").state()).isNotEqualTo("failed");
    var _ =
        olga.jobs()
            .submit(
                "hers",
                MAIN,
                1,
                Stream.of(
                    JobItem.of("a", line("test $MYCELIUM_ATTEMPT = 2 || sleep 600")),
                    JobItem.of("b", line("true"))));
    Waiting.awaitTrue(
        "the first item", LIMIT, () -> events("Task|job.hers.1", "task.running") == 1);

    assertThat(done("token revoke olga")).contains("no further tasks: schedule hers, job hers");

    Waiting.awaitTrue(
        "a refused run",
        LIMIT,
        () ->
            client().schedules().status("hers").runs().getLast().state().matches("succeeded|failed")
                && client().schedules().trigger("hers").reason().contains("'olga' is revoked"));
    done("task cancel job.hers.1");
    Waiting.awaitTrue(
        "the held job", LIMIT, () -> done("job status hers").contains("'olga' is revoked"));
    assertThat(events("Task|job.hers.2", "task.submitted")).isZero();
    done("job cancel hers");
    refused("job status hers --wait");
    done("job retry hers --wait");
    done("schedule add hers --cron @yearly --replace" + OPERATION);
    done("schedule trigger hers");
  }

  @Test
  void idOfARun_isNeitherTakenNorMistaken() {
    done("task submit --id own.manual-1" + OPERATION);
    done("schedule add own --cron @yearly" + OPERATION);

    assertThat(refused("schedule trigger own")).contains("older than the schedule");
    assertThat(refused("task submit --id own.manual-2" + OPERATION))
        .contains("reserved for the runs");
    done("task submit --id own.manual-1" + OPERATION);
  }

  @Test
  void idOfAnItem_isNeitherTakenNorMistaken() {
    done("task submit --id job.taken.1" + OPERATION);
    submit("free", Stream.of("a"));

    assertThatThrownBy(() -> submit("taken", Stream.of("a")))
        .hasMessageContaining("task job.taken.1 exists");
    assertThat(refused("task submit --id job.free.2" + OPERATION))
        .contains("reserved for the items");
  }

  @Test
  void job_isContinued_afterTheNextPreRelease() throws IOException {
    submit("again", Stream.of("a"));
    publish("second");

    submit("again", Stream.of("a"));
    assertThatThrownBy(() -> submit("again", Stream.of("b"))).hasMessageContaining("other items");
  }

  @Test
  void name_onTwoPages_isRefused() {
    submit("same-hash", Stream.of("Aa", "BB"));

    assertThatThrownBy(
            () -> submit("twice", IntStream.rangeClosed(0, 1_000).mapToObj(i -> "n" + i % 1_000)))
        .hasMessageContaining("'n0' is given twice");
  }

  @Test
  void newestJobs_comeFirst_whateverTheirNames() {
    Map<String, String> newest = Map.of("order", "newest", "limit", "1");
    submit("z", Stream.of("a"));
    assertThat(client().list(ResourceKind.JOBS, newest).map(Resource::name)).startsWith("z");
    submit("a", Stream.of("a"));
    assertThat(client().list(ResourceKind.JOBS, newest).map(Resource::name)).startsWith("a", "z");
  }

  @Test
  void schedule_withAStartTime_isRefusedBeforeItsUpload() throws IOException {
    write("lines", "never stored");
    long pages = events("", "job.item-page");

    assertThat(
            refused("schedule add bad --cron @daily --at +1h --each-line WORK/lines" + OPERATION))
        .contains("leave them out");
    write(
        "late.yaml",
        "schedules: {bad: {cron: '@daily', component: script, operation: main, options: {at: +2h}}}");
    assertThat(refused("apply -f WORK/late.yaml")).contains("leave them out");
    assertThat(events("", "job.item-page")).isEqualTo(pages);
  }

  @Test
  void jobRetry_checksTheStateBeforeTheFiles() throws IOException {
    write("input", "lost input");
    done("run script main --each WORK/input --job open --detach --where never=true");
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(client().jobs().items("open", "running").map(JobItemFacts::reason))
                    .singleElement()
                    .asString()
                    .contains("never"));
    Waiting.awaitTrue("the wait", LIMIT, () -> done("job status open").contains("1 waiting"));
    assertThat(done("job status open -o json"))
        .as("as clients of 0.3.0 need it")
        .contains("\"running\" : 1");
    lose("lost input");

    assertThat(refused("job retry open")).contains("has not ended");
  }

  @Test
  void taskRetry_checksTheOutputsOfPredecessors() throws IOException {
    TaskSubmission first =
        task("first", "test $MYCELIUM_ATTEMPT = 2 && printf gone >$MYCELIUM_OUTPUTS/part");
    var _ = client().submit(first);
    refused("task submit --id second --after first --wait" + OPERATION);
    done("task retry first");
    assertThat(client().await(first.id(), LIMIT).hasSucceeded()).isTrue();
    lose("gone");

    assertThat(refused("task retry second")).contains("input file 'part'");
  }

  @Test
  void taskThatWaitsForCpus_namesTheirHolder() {
    var _ = client().submit(task("holder", "sleep 600").withCpus(1));
    Waiting.awaitTrue("the holder", LIMIT, () -> events("Task|holder", "task.running") == 1);
    done("task submit --id waiter --cpus 1" + OPERATION);

    Waiting.awaitTrue(
        "the reason", LIMIT, () -> done("describe task waiter").contains("task holder holds CPUs"));
    done("task cancel holder");
  }

  @Test
  void startTime_extendsTheTimeout_andIsShownForARepetition() {
    assertThat(
            refused(
                "task submit --id late --at +2s --where never=true --wait --timeout 1" + OPERATION))
        .contains("with the same id, give --at")
        .containsPattern("after [23] s");
  }

  @Test
  void resultsOfDifferentReleasesOrSettings_areNamed_andLaterChangesAreNot() throws IOException {
    write(
        "mixed/component.yaml",
        "{component: mixed, memory: 16 MiB, operations: {main: {command: [sh, main.sh]}}}");
    write("mixed/main.sh", "test $MYCELIUM_INPUT_LINE != 0.0001");
    write("rates", "0.5\n0.0001\n0.20\n");
    done("publish WORK/mixed");
    String run = "run mixed main --each-line WORK/rates --line-type number --batch 3";
    assertThat(refused(run + " --job mixed")).contains("2 of 3").doesNotContain("warning");

    done("config set mixed:mode other");
    write("mixed/main.sh", "true");
    done("publish WORK/mixed");
    assertThat(done("job status mixed")).doesNotContain("warning");

    String[] warnings = {"different releases: mixed@0.1.0, mixed@0.1.1", "from different settings"};
    assertThat(done("job retry mixed --wait")).contains(warnings);
    assertThat(done("job output mixed --output-dir WORK/mixed-out")).contains(warnings);
    assertThat(done(run)).doesNotContain("warning");
  }

  @Test
  void job_keepsItsReleaseAndSettings_untilAYankOrAPin_andARetryTakesTheCurrentOnes()
      throws IOException {
    publishKept("one");
    done("config set kept:mode first");
    write("three", "a\nb\nc\n");
    String run = "run kept main --each-line WORK/three --parallel 1 --detach --job ";
    done(run + "kept --where gate=open");
    done(run + "kept-batches --where gate=open --batch 2");
    publishKept("two");
    done("config set kept:mode second");
    done(run + "yanked --where gate=never");
    publishKept("three");
    done("config set labels.gate open");
    done("release yank kept 0.1.1 --reason test");

    for (String job : List.of("kept", "kept-batches")) {
      assertThat(done("job status %s --wait".formatted(job))).doesNotContain("warning");
      assertThat(done("task output job.%s.3 --result".formatted(job))).contains("one first");
    }
    assertThat(refused("job status yanked --wait"))
        .contains("3 failed", "kept 0.1.1 can't be used");

    done("config set labels.gate never");
    assertThat(done("job retry yanked --wait")).contains("the current releases and settings");
    assertThat(done("task output job.yanked.1 --result")).contains("three second");

    done(run + "rolled-back --where gate=last");
    Waiting.awaitTrue(
        "the first item", LIMIT, () -> events("Task|job.rolled-back.1", "task.submitted") == 1);
    done("release policy kept manual --from 0.1.0");
    assertThat(refused("job status rolled-back --wait"))
        .contains("3 failed", "kept 0.1.2 can't be used");

    done(run + "pinned --where gate=last");
    done("release pin kept 0.1.2");
    assertThat(refused("job status pinned --wait")).contains("3 failed", "pinned to 0.1.2");
    done("config unset labels.gate");
  }

  @Test
  void job_failsOnOtherValuesInTheSettingsFile_andARetryTakesThem() throws IOException {
    write(
        "filed/component.yaml",
        "{component: filed, memory: 16 MiB, operations: {main: {command: [printenv, MYCELIUM_SETTING_MODE]}}}");
    done("publish WORK/filed");
    done("config set filed:mode live");
    write("pair", "a\nb\n");
    done("run filed main --each-line WORK/pair --detach --job filed --where file=changed");
    done("down");
    Files.writeString(
        FLEET.fleet().directory().resolve("mycelium.conf"),
        "\nmycelium.configuration.filed.mode = file\n",
        StandardOpenOption.APPEND);
    FLEET.fleet().up();
    done("config set labels.file changed");

    assertThat(refused("job status filed --wait")).contains("2 failed", "mycelium.conf");
    assertThat(done("job retry filed --wait")).doesNotContain("warning");
    assertThat(done("task output job.filed.2 --result")).contains("file");

    String again = "run filed main --each-line WORK/pair --job filed --where file=changed";
    done(again);
    done("config set filed:mode other");
    assertThat(refused(again)).contains("has results of other live settings");
  }

  @Test
  void retryOfAJobWithReuse_takesTheCurrentRecipe_andKeepsEachResultUnderItsOwnKey()
      throws IOException {
    write(
        "mended/component.yaml",
        "{component: mended, memory: 16 MiB, operations: {main: {command: [sh, main.sh]}}}");
    write("mended/main.sh", "test $MYCELIUM_INPUT_LINE = a; echo old");
    write("letters", "a\nb\n");
    done("publish WORK/mended");
    String run = "run mended main --each-line WORK/letters --reuse --output-dir WORK/";
    assertThat(refused(run + "first --job mended")).contains("1 of 2");
    write("mended/main.sh", "echo new $MYCELIUM_SETTING_MODE");
    done("publish WORK/mended");
    done("config set mended:mode set");

    assertThat(done("job retry mended --wait"))
        .contains("different releases: mended@0.1.0, mended@0.1.1", "from different settings");
    done("job output mended --output-dir WORK/retried");
    assertThat(done(run + "again")).contains("(1 ran, 1 reused)").doesNotContain("warning");

    Path work = FLEET.fleet().work();
    assertThat(work.resolve("retried/line-1/stdout")).hasContent("old");
    assertThat(List.of("retried/line-2", "again/line-1", "again/line-2"))
        .allSatisfy(item -> assertThat(work.resolve(item + "/stdout")).hasContent("new set"));
  }

  @Test
  void settingsOfADependency_failAJobIfTheyChange_andArePartOfAKey() throws IOException {
    String contract = "package acme; public interface Clock { long now(); }";
    String main =
        """
        package demo;
        import acme.Clock; import io.mycelium.api.*;
        public final class Main implements Component {
          public void start(ComponentContext c) { c.services().%s; }
          public byte[] run(TaskContext t) { return new byte[0]; }
        }
        """;
    String offer = main.formatted("offer(Clock.class, () -> 1)");
    new WrittenComponent("clock", "1.0.0", offer, contract, "1.0.0", "").publish(FLEET.fleet());
    String require = main.formatted("require(Clock.class)");
    new WrittenComponent("app", "1.0.0", require, contract, "", "^1.0.0").publish(FLEET.fleet());
    write("once", "a\n");
    String run = "run app nothing --each-line WORK/once ";
    done(run + "--reuse");
    done(run + "--job timed --detach --where clock=set");

    done("config set clock:zone other");
    done("config set labels.clock set");

    assertThat(refused("job status timed --wait")).contains("settings of clock have changed");
    done("job retry timed --wait");
    assertThat(done(run + "--reuse")).contains("(1 ran, 0 reused)");
    assertThat(done(run + "--reuse")).contains("(0 ran, 1 reused)");
  }

  private static void publishKept(String word) throws IOException {
    write(
        "kept/component.yaml",
        "{component: kept, memory: 16 MiB, operations: {main: {command: [echo, %s, $MYCELIUM_SETTING_MODE]}}}"
            .formatted(word));
    done("publish WORK/kept");
  }

  private static void submit(String job, Stream<String> items) {
    var _ = client().jobs().submit(job, MAIN, 1, items.map(name -> JobItem.of(name, new byte[0])));
  }

  private static TaskSubmission task(String id, String script) {
    return TaskSubmission.of(new TaskId(id), "script", "main", line(script));
  }

  private static byte[] line(String script) {
    return "{\"line\": \"%s\"}".formatted(script).getBytes(UTF_8);
  }

  private static void write(String name, String text) throws IOException {
    Path file = FLEET.fleet().work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  private static void lose(String content) throws IOException {
    String digest = Digest.of(content.getBytes(UTF_8)).hex();
    Files.delete(
        FLEET.fleet().directory().resolve("nodes/node-1/files", digest.substring(0, 2), digest));
  }

  private static long events(String entities, String type) {
    try (EventLog log = FLEET.fleet().openLog()) {
      return log.events(entities).stream().filter(event -> event.type().equals(type)).count();
    }
  }

  private static FleetClient client() {
    return client(Internals.token(FLEET.fleet()));
  }

  private static FleetClient client(String token) {
    return FleetClient.of(List.of(Internals.base(FLEET.fleet().anyReady().api())), token, "");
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
