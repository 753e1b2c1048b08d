package io.mycelium.testbed.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Items are the same alone and in groups, and start during their upload. Each is a script. */
@Tag("jobs")
final class ItemsEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(45);

  private static final int SHORT_ITEMS = 90;

  /** Its mount point lies in the temporary folder of each sandbox. */
  private static final Path VISIBLE = Path.of("/tmp/mycelium-" + ProcessHandle.current().pid());

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(1)
              .withSetting("mycelium.programs.sandbox", "required")
              .withSetting("mycelium.programs.visible-paths.0", emptyFile(VISIBLE.resolve("file")))
              .withSetting("mycelium.programs.stop-grace", "500ms"));

  private static String emptyFile(Path file) {
    try {
      Files.createDirectories(VISIBLE).toFile().deleteOnExit();
      Files.writeString(file, "").toFile().deleteOnExit();
      return file.toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeAll
  static void publish() throws IOException {
    write(
        "script/component.yaml",
        "{component: script, memory: 32 MiB, operations: {main: {command: [sh, main.sh], shell-errors: ignore}, echo: {command: [sh, echo.sh]}}}");
    write("script/main.sh", "cd $MYCELIUM_OUTPUTS; . $MYCELIUM_INPUTS/*.sh");
    write("script/echo.sh", "printf %s \"$MYCELIUM_INPUT_LINE\"; cat >$MYCELIUM_OUTPUTS/stdin");
    done("publish WORK/script");
    // Its state folder stays empty, so its items share sandboxes.
    write(
        "stateless/component.yaml",
        Files.readString(work("script/component.yaml")).replace("script", "stateless"));
    for (String script : List.of("/main.sh", "/echo.sh")) {
      Files.copy(work("script" + script), work("stateless" + script));
    }
    done("publish WORK/stateless");
  }

  @Test
  void items_haveTheOutcomesFilesAndLogsThatTheyHaveAlone() throws IOException {
    String look = "ls -A . /tmp /dev/shm $MYCELIUM_INPUTS; stat -c %a . /tmp; echo \"$LEFT\"; cat";
    List<String> scripts =
        List.of(
            "echo a >out; touch /tmp/left /dev/shm/left .hidden; export LEFT=1; printf 'no line end~' >&2",
            look,
            "mkdir -p d/e /tmp/d/e; echo deep >d/e/f; ln -s d/e/f link",
            look,
            "mkdir -p /tmp/d/e",
            "chmod 500 . /tmp",
            look,
            "echo half; echo why >&2; echo part >part; exit 3",
            "seq 100000",
            "printf '\\0\\377~'; echo one >/dev/stderr; echo two >/dev/stderr",
            "(sleep 0.3; echo late >late) &",
            "ln -s /etc/passwd stolen",
            "kill -9 $$",
            "trap 'kill 0' EXIT; echo $MYCELIUM_ATTEMPT",
            "mkfifo pipe",
            "dd oflag=nonblock count=0 status=none",
            "grep flags /proc/self/fdinfo/1 | grep -c 4001; :",
            look);
    write("shared.txt", "for all");
    String each = stateless(items("same", scripts)) + " --file WORK/shared.txt";

    refused(each + " --job alone --batch 1");
    refused(each + " --job kept --parallel 1");
    refused(each + " --job same --batch 10");

    for (int number = 1; number <= scripts.size(); number++) {
      assertThat(seen("job.same." + number))
          .as(scripts.get(number - 1))
          .isEqualTo(seen("job.kept." + number))
          .isEqualTo(seen("job.alone." + number));
    }
    assertThat(done("job status same"))
        .contains("job.same.8", "status 3", "| why", "(stdout) half");
    assertThat(done("task output job.same.8 --stdout")).contains("half\n");
    assertThat(done("task logs job.same.1")).contains("no line end~").doesNotContain("why");
  }

  /** The last items follow many short ones, so by default they travel in groups. */
  @ParameterizedTest
  @ValueSource(strings = {"--batch=1", "--batch=8", "--priority=0"})
  void item_hasItsOwnLogUsageLineageCancelAndRetry(String option) throws IOException {
    String job = "own" + option.replaceAll("\\W", "");
    String again = "[ $MYCELIUM_ATTEMPT = 2 ] || ";
    List<String> scripts =
        new ArrayList<>(
            Collections.nCopies(SHORT_ITEMS, "echo $MYCELIUM_TASK >out; echo $MYCELIUM_TASK >&2"));
    scripts.add(again + "{ echo why >&2; exit 3; }");
    scripts.add(again + "{ echo up >&2; sleep 600; }");
    String last = "job.%s.%d".formatted(job, SHORT_ITEMS);
    String failing = "job.%s.%d".formatted(job, SHORT_ITEMS + 1);
    String slow = "job.%s.%d".formatted(job, SHORT_ITEMS + 2);
    done("%s --job %s %s --detach".formatted(stateless(items(job, scripts)), job, option));

    awaitLog(slow);
    assertThat(refused("task cancel job.%s.500".formatted(job)))
        .contains("shortly before it starts", "job items " + job);
    done("task cancel " + slow);
    assertThat(refused("job status %s --wait".formatted(job)))
        .contains("90 of 92 succeeded, 2 failed", "| why");
    done("task retry " + failing);
    assertThat(refused("job status %s --wait".formatted(job)))
        .contains("91 of 92 succeeded, 1 failed")
        .doesNotContain("why");
    done("task retry " + slow);
    assertThat(done("job status %s --wait".formatted(job))).contains("92 of 92 succeeded");

    assertThat(submitted(job)).isEqualTo(scripts.size());
    assertThat(log(last)).containsExactly(last);
    assertThat(task(last).json().at("/facts/usage/duration-ms").isNumber()).isTrue();
    done("job output %1$s --output-dir WORK/%1$s-out".formatted(job));
    assertThat(done("audit why file WORK/%s-out/90.sh/out".formatted(job)))
        .contains("90.sh")
        .doesNotContain("89.sh");
    assertThat(done("audit why job " + job)).contains("retried task " + failing);
    done("run script echo --after " + last);
  }

  @Test
  void shortItems_shareSandboxesByThemselves_exceptWithABatchSizeOfOne() throws IOException {
    String each = stateless(items("pids", Collections.nCopies(30, "echo $$"))) + " --parallel 2";

    done(each + " --job shared");
    done(each + " --job own --batch 1");

    // The first process of a new sandbox has the id 2.
    assertThat(results("own", 30)).containsOnly("2");
    assertThat(results("shared", 30).distinct()).contains("2").hasSizeGreaterThan(2);
    assertThat(submitted("shared")).isEqualTo(30);
  }

  private static String stateless(String command) {
    return command.replace("run script", "run stateless");
  }

  private static Stream<String> results(String job, int items) {
    return IntStream.rangeClosed(1, items)
        .mapToObj(n -> new String(task("job." + job + "." + n).result(), UTF_8).strip());
  }

  @Test
  void fileBesideAMountPoint_doesNotReachTheNextItem() throws IOException {
    done(
        stateless(
                items(
                    "beside",
                    List.of(
                        "true", "true", "touch " + VISIBLE + "/left", "ls " + VISIBLE + " >seen")))
            + " --parallel 1 --output-dir WORK/besides");

    assertThat(work("besides/04.sh/seen")).hasContent("file");
  }

  @Test
  void lines_stayText() throws IOException {
    List<String> lines =
        List.of(
            "it's", "$(exit 1) `x` \\ \"", "'; exit; '", "größe 😀", "x".repeat(60_000), "last");
    write("lines", String.join("\n", lines));

    done(
        "run stateless echo --each-line WORK/lines --job text --parallel 1 --output-dir WORK/text");

    for (int i = 0; i < lines.size(); i++) {
      assertThat(work("text/line-%d/stdout".formatted(i + 1)))
          .content(UTF_8)
          .isEqualTo(lines.get(i));
    }
    assertThat(work("text/line-6/stdin")).content().contains("\"last\"");
  }

  @Test
  void limits_failOnlyTheirItem_andARetryRunsOnlyThose() throws IOException {
    String count =
        "echo >>$MYCELIUM_STATE/$MYCELIUM_TASK; n=$(wc -l <$MYCELIUM_STATE/$MYCELIUM_TASK); echo $n; ";
    String each =
        items(
            "limits",
            List.of(
                count,
                count + "[ $n = 2 ] || sleep 600",
                count + "[ $n = 2 ] || { x=$(seq 7000000); sleep 600; }",
                count));

    assertThat(refused(each + " --job limits --batch 4 --time-limit 6s"))
        .contains("2 of 4 succeeded", "time limit", "memory");
    done("job retry limits --wait");

    assertThat(
            IntStream.rangeClosed(1, 4)
                .mapToObj(n -> new String(task("job.limits." + n).result(), UTF_8).strip()))
        .containsExactly("1", "2", "2", "1");
  }

  @Test
  void job_continuesAfterACancelAndARestart() throws IOException {
    String once =
        "f=$MYCELIUM_STATE/$MYCELIUM_TASK; [ -e $f ] || { touch $f; echo begun; echo up >&2; sleep 600; }";
    done(
        items("stop", List.of("echo first", once, "true", once, "exit 1"))
            + " --job stop --batch 2 --parallel 1 --detach");
    awaitLog("job.stop.2");

    assertThat(done("job cancel stop")).doesNotContain("goes on");
    refused("job status stop --wait");
    assertThat(log("job.stop.1")).isEmpty();
    assertThat(log("job.stop.2")).containsExactly("up", "(stdout) begun");
    assertThat(refused("task retry job.stop.2")).contains("mycelium job retry");
    done("job retry stop");
    awaitLog("job.stop.4");
    done("down");
    FLEET.fleet().up();

    assertThat(refused("job status stop --wait")).contains("4 of 5 succeeded, 1 failed");
    assertThat(submitted("stop")).isEqualTo(5);
  }

  @Test
  void batch_isForJobsAndTheirSchedules() throws IOException {
    write("two", "a\nb");
    assertThat(refused("run script main --batch 5")).contains("only for jobs");
    assertThatThrownBy(() -> done("run script echo --each-line WORK/two --batch 501"))
        .hasMessageContaining("from 1 to 500");
    assertThat(
            refused(
                "schedule add one --cron @yearly --component script --operation echo --batch 5"))
        .contains("only for jobs");

    done(
        "schedule add both --cron @yearly --component script --operation echo --each-line WORK/two --batch 5");
    done("schedule trigger both");

    done("job status both.manual-1 --wait");
    assertThat(submitted("both.manual-1")).isEqualTo(2);
  }

  @Test
  void items_runWhileOthersAwaitTheirUpload() throws IOException {
    String each = items("early", List.of("echo here", "echo on its way"));
    List<JobItem> items =
        Stream.of("01.sh", "02.sh")
            .map(
                name ->
                    JobItem.of(
                        name,
                        FileTransfers.identify(work("early/" + name), FileTransfers.Listener.NONE)
                            .named(name)))
            .toList();
    var _ = client().files().upload(work("early/01.sh"), FileTransfers.Listener.NONE);

    var _ =
        client()
            .jobs()
            .submit(
                new JobBody(
                    "early",
                    TaskTemplate.of(
                        TaskSubmission.of(
                            new TaskId("any"), "script", "main", "{}".getBytes(UTF_8))),
                    0,
                    items,
                    List.of(),
                    null,
                    true));

    Waiting.awaitTrue(
        "the reason",
        LIMIT,
        () ->
            done("job status early")
                .contains("1 of 2 succeeded, 1 running; item 2 waits for its upload"));
    assertThat(done(each + " --job early")).contains("2 of 2 succeeded");
  }

  private static List<Object> seen(String id) {
    Task task = task(id);
    return List.of(
        task.state(),
        task.reason(),
        task.hasSucceeded() ? HexFormat.of().formatHex(task.result()) : "",
        task.outputs(),
        task.json().at("/facts/inputs"),
        log(id));
  }

  private static List<String> log(String id) {
    return client()
        .log(new TaskId(id), new LogQuery(0, 0, null, null))
        .map(TasksApi.LogLineFacts::line)
        .toList();
  }

  private static void awaitLog(String id) {
    Waiting.awaitTrue(
        id, LIMIT, () -> client().task(new TaskId(id)).isPresent() && log(id).contains("up"));
  }

  private static Task task(String id) {
    return client().task(new TaskId(id)).orElseThrow();
  }

  /** Writes the scripts into a folder, and returns the command that runs them. */
  private static String items(String folder, List<String> scripts) throws IOException {
    for (int i = 0; i < scripts.size(); i++) {
      write("%s/%02d.sh".formatted(folder, i + 1), scripts.get(i));
    }
    return "run script main --timeout 90 --each WORK/" + folder + "/*.sh";
  }

  private static long submitted(String job) {
    try (EventLog log = FLEET.fleet().openLog()) {
      return log.events("Task|job." + job + ".").stream()
          .filter(event -> event.type().equals("task.submitted"))
          .count();
    }
  }

  private static Path work(String name) {
    return FLEET.fleet().work().resolve(name);
  }

  private static void write(String name, String text) throws IOException {
    Files.createDirectories(work(name).resolveSibling(""));
    Files.writeString(work(name), text);
  }

  private static FleetClient client() {
    return FleetClient.of(
        List.of(Internals.base(FLEET.fleet().anyReady().api())),
        Internals.token(FLEET.fleet()),
        "");
  }

  private static String done(String command) {
    return FLEET.fleet().verbs().done(words(command));
  }

  private static String refused(String command) {
    return FLEET.fleet().verbs().refused(words(command));
  }

  private static String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work("").toString()))
        .toArray(String[]::new);
  }
}
