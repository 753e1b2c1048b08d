package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.runtime.exec.KilledMarker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The notices about results that are old or partial, and about work that outlasts them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class ResultsTest {
  private final Map<String, Object> answers = new HashMap<>();
  @TempDir private Path temp;
  private ScriptedNode node;

  @BeforeAll
  void start(@TempDir Path data) throws IOException {
    node = new ScriptedNode(data, (path, _) -> answer(path));
  }

  private Object answer(String path) {
    Object answer = answers.getOrDefault(path, 404);
    return answer instanceof Supplier<?> changing ? changing.get() : answer;
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @BeforeEach
  void publish() {
    answers.clear();
    answers.put("/v1/components/app", resource("app", Map.of()));
    answers.put("/v1/job-items", resource("0".repeat(64), Map.of()));
    answers.put(
        "/v1/releases",
        items(
            resource("app@1.0.0", Map.of("state", "published")),
            resource("app@1.0.1", Map.of("state", "published")),
            resource("app@1.0.2", Map.of("state", "yanked"))));
  }

  private void task(String id, String state, String version) {
    Map<String, String> facts =
        Map.of("state", state, "operation", "main", "release", "app@" + version, "result", "new");
    answers.put("/v1/tasks/" + id, resource(id, facts));
    answers.put("/v1/tasks", resource(id, facts));
  }

  /** A job whose items a, b and so on have these states, or have succeeded on these versions. */
  private void job(String... items) {
    Map<String, Object> facts = new HashMap<>(Map.of("job", "j", "items", items.length));
    facts.put("submitted", "2020-01-01T00:00:00Z");
    Object[] listed = new Object[items.length];
    for (int i = 0; i < items.length; i++) {
      String name = Character.toString('a' + i % 26) + (i < 26 ? "" : i);
      String state = items[i].contains(".") ? "succeeded" : items[i];
      task(name, state, items[i]);
      facts.merge(state, 1, (before, _) -> (int) before + 1);
      listed[i] = resource(name, Map.of("item", name, "task", name, "state", state));
    }
    answers.put("/v1/jobs/j/items", items(listed));
    answers.put("/v1/jobs/j", resource("j", facts));
    answers.put("/v1/jobs", resource("j", facts));
  }

  private String runJob() throws IOException {
    return "run app main --job j --each-line " + Files.writeString(temp.resolve("list"), "x");
  }

  private String said(int code, String command) {
    ScriptedNode.Ran ran = node.run(command);
    assertThat(ran.code()).as(ran.said()).isEqualTo(code);
    return ran.said();
  }

  @Test
  void jobOutput_namesMissingItemsOtherFilesAndVersions() throws IOException {
    job("1.0.1", "1.0.1", "1.0.1");
    var _ = said(0, "job output j --output-dir " + temp);
    job("1.0.0", "1.0.2", "failed", "running", "waiting", "1.0.1");
    answers.put("/v1/tasks/f", resource("f", Map.of("state", "succeeded", "content", "erased")));

    assertThat(said(1, "job output j --output-dir " + temp))
        .contains("1 failed: c", "1 running: d", "1 not started: e", "f: its task was erased")
        .contains("app@1.0.0 (1 item)", "app@1.0.2 (1 item, yanked)", "1.0.1 is newer")
        .contains("earlier fetch", ": c/stdout\n", "job output j");
    assertThat(temp.resolve("c/stdout")).exists();
    assertThat(temp.resolve("a/stdout")).hasContent("new");
  }

  @Test
  void jobOutput_ofAnErasedTask_advisesNoRepetition() {
    job("1.0.1");
    answers.put("/v1/tasks/a", resource("a", Map.of("state", "succeeded", "content", "erased")));

    assertThat(said(1, "job output j --output-dir " + temp))
        .contains("its task was erased")
        .doesNotContain("To fetch the rest", "under a new name");
  }

  /** The answer for a group, whose first item has this output. */
  private void group(String name, String listed, String sent) {
    byte[] content = listed.getBytes(StandardCharsets.UTF_8);
    Object file =
        Map.of("name", name, "size-bytes", content.length, "digest", Digest.of(content).hex());
    Object task =
        resource(
            "a", Map.of("state", "succeeded", "release", "app@1.0.1", "outputs", List.of(file)));
    answers.put("/v1/tasks/a", task);
    answers.put(
        "/v1/jobs/j/results",
        items(
            resource(
                "a",
                Map.of(
                    "number",
                    1,
                    "item",
                    "a",
                    "task",
                    task,
                    "contents",
                    List.of(sent.getBytes(StandardCharsets.UTF_8))))));
  }

  @Test
  void jobOutput_takesSmallFilesFromAGroup_unlessTheyDifferFromTheirDigests() {
    job("1.0.1");
    String command = "job output j --output-dir " + temp;
    String name = "x".repeat(253);
    group("d/" + name, "right", "wrong");
    assertThat(said(1, command))
        .contains("1 not fetched: a", "No node has the outputs of 1", "under a new name")
        .doesNotContain("To fetch the rest");

    group("d/" + name, "right", "right");
    assertThat(said(0, command)).contains("outputs of 1 items", "Made by app@1.0.1.");
    assertThat(temp.resolve("a/d").toFile().list()).containsExactly(name);

    group("d/" + name, "newer", "newer");
    assertThat(said(1, command))
        .contains("exists with other content", "mycelium " + command + " --overwrite");
    assertThat(said(1, "task output a --output-dir " + temp.resolve("a")))
        .contains(
            "mycelium task output a --output-dir %s --overwrite".formatted(temp.resolve("a")));
    assertThat(temp.resolve("a/d/" + name)).hasContent("right");
    assertThat(said(0, command + " --overwrite")).contains("outputs of 1 items");
    assertThat(temp.resolve("a/d/" + name)).hasContent("newer");
  }

  @Test
  void namedJob_saysThatNothingRan_andRefusesTheResultsOfAnOlderVersion() throws IOException {
    job("1.0.1");
    assertThat(said(0, runJob())).contains("nothing ran", "Made by app@1.0.1.");

    job("1.0.0");
    assertThat(said(1, runJob() + " --output-dir " + temp.resolve("out")))
        .contains("app@1.0.0", "1.0.1 is newer", "another --job", "job output j");
    assertThat(temp.resolve("out")).isEmptyDirectory();
    assertThat(said(0, runJob() + " --versions 1.0.0"))
        .contains("nothing ran", "Made by app@1.0.0");
  }

  @Test
  void result_whoseProcessesWereKilled_comesWithAWarning() {
    job("1.0.1");
    group(KilledMarker.NAME, "", "");
    assertThat(said(0, "job output j --output-dir " + temp))
        .contains("May be incomplete, 1 item: a", "'wait'");
    answers.put("/v1/tasks", Objects.requireNonNull(answers.get("/v1/tasks/a")));
    assertThat(said(0, "run app main --id a")).contains("may be incomplete", "'wait'");
  }

  @Test
  void fields_thatShareAVariable_areRefusedBeforeTheSubmission_unlessAllowed() throws IOException {
    job("1.0.1");
    Path list = Files.writeString(temp.resolve("list"), "a\na\na\nb\n");
    String each = "run app main LINE=a --each-line " + list;
    String submit = "task submit --component app --input {\"n\":1,\"N\":2}";

    assertThat(said(1, each)).contains("line 4 of", "'LINE' and 'line' share");
    for (String command :
        List.of(
            each,
            submit,
            "run app main n=1 N=2",
            "schedule add s --cron @daily --component app --operation main n=1 N=2")) {
      assertThat(said(1, command)).contains("share the variable", "--allow-shared-variables");
    }
    assertThat(said(0, each + " --allow-shared-variables")).doesNotContain("share the variable");
    task("t", "succeeded", "1.0.1");
    assertThat(said(0, submit + " --allow-shared-variables")).doesNotContain("share the variable");
  }

  @Test
  void namedJob_checksEveryResult() throws IOException {
    String[] versions = new String[51];
    Arrays.fill(versions, "1.0.1");
    versions[50] = "1.0.0";
    job(versions);

    assertThat(said(1, runJob())).contains("app@1.0.0 (1 item)", "another --job");
  }

  @Test
  void namedJob_takesPinsAndThePolicyForTheCurrentVersion() throws IOException {
    job("1.0.0");
    for (Map<String, ?> rule :
        List.<Map<String, ?>>of(
            Map.of("pinned", "1.0.0"),
            Map.of("node-pins", Map.of("n", "1.0.0")),
            Map.of("current", "1.0.0"))) {
      answers.put("/v1/components/app", resource("app", rule));
      assertThat(said(0, runJob())).contains("Made by app@1.0.0.");
    }

    job("1.0.1");
    answers.put("/v1/components/app", resource("app", Map.of("pinned", "1.0.0")));
    assertThat(said(1, runJob())).contains("app@1.0.1; 1.0.0 is pinned", "another --job");
  }

  @Test
  void archivedTask_isKnownByItsField_andNotByItsReason() {
    job("1.0.1");
    String command = "job output j --output-dir " + temp;
    Map<String, Object> facts =
        new HashMap<>(Map.of("state", "succeeded", "result", "", "reason", "archived in 1.zip"));
    answers.put("/v1/tasks/a", resource("a", facts));

    assertThat(said(0, command)).contains("outputs of 1 items");

    facts.putAll(Map.of("archived", true, "reason", "moved to 1.zip"));
    assertThat(said(1, command)).contains("its task is moved to 1.zip");
  }

  @Test
  void stdout_ofAnAttemptWithoutAResult_isPrinted_alsoWhileTheNextOneRuns() {
    byte[] printed = "half of it".getBytes(StandardCharsets.UTF_8);
    String digest = Digest.of(printed).hex();
    Map<String, ?> file =
        Map.of("attempt", 1, "name", "stdout", "size-bytes", printed.length, "digest", digest);
    Map<String, Object> facts =
        new HashMap<>(Map.of("state", "running", "attempt", 2, "logs", List.of(file)));
    answers.put("/v1/tasks/t", resource("t", facts));
    answers.put("/v1/tasks", items());
    answers.put("/v1/files/%s/content".formatted(digest), printed);

    assertThat(said(0, "task output t --stdout --attempt 1")).contains("half of it", "partial");
    assertThat(said(1, "task output t --stdout")).contains("task output t --wait --stdout");
    facts.put("state", "failed");
    assertThat(said(1, "task output t --stdout --timeout 0"))
        .contains("no standard output of attempt 2", "add --attempt 1", "task logs t --attempt 2");
    assertThat(said(1, "task output t --stdout --attempt 3")).contains("has had 2 attempts");
    assertThat(said(2, "task output t --attempt 1")).contains("needs --stdout");
  }

  @Test
  void namedTask_saysThatNothingRan_andRefusesTheResultOfAnOlderVersion() throws IOException {
    task("t", "succeeded", "1.0.1");
    assertThat(said(0, "run app main --id t --output-dir " + temp)).contains("nothing ran");

    task("t", "succeeded", "1.0.0");
    assertThat(said(1, "run app main --id t")).contains("1.0.1 is newer", "another --id");
    assertThat(said(0, "run app main")).contains("app@1.0.0", "1.0.1 is newer");
    assertThat(said(0, "task submit --id t --component app --wait"))
        .contains("nothing ran", "1.0.1 is newer");
  }

  @Test
  void namedWork_thatAnOutageHidesAtFirst_isCheckedAllTheSame() throws IOException {
    task("t", "succeeded", "1.0.0");
    job("1.0.0");
    for (String path : List.of("/v1/tasks/t", "/v1/jobs/j")) {
      Object found = Objects.requireNonNull(answers.get(path));
      AtomicInteger asked = new AtomicInteger();
      answers.put(path, (Supplier<?>) () -> asked.getAndIncrement() < 10 ? 503 : found);
    }
    assertThat(said(1, runJob())).contains("1.0.1 is newer", "another --job");
    task("u", "succeeded", "1.0.0");
    assertThat(said(1, "run app main --id t")).contains("1.0.1 is newer", "another --id");

    answers.put("/v1/tasks/u", 500);
    assertThat(said(1, "run app main --id u --timeout 0"))
        .contains("status 500")
        .doesNotContain("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/config/history", "/v1/releases"})
  void namedTask_whoseResultCannotBeChecked_isNotDelivered(String path) {
    task("t", "succeeded", "1.0.1");
    answers.put(path, 500);

    assertThat(said(1, "run app main --id t")).contains("status 500", "repeat the command");
    assertThat(said(0, "run app main")).contains("new");
  }

  @Test
  void namedJob_whoseResultsCannotBeChecked_isNotDelivered() throws IOException {
    job("1.0.0");
    answers.put("/v1/releases", 500);

    assertThat(said(1, runJob())).contains("status 500", "repeat the command");
  }

  @Test
  void namedTask_isRefusedAfterANewSetting_unlessAnOlderNodeHidesTheHistory() {
    Map<String, String> facts =
        Map.of(
            "state",
            "succeeded",
            "release",
            "app@1.0.1",
            "result",
            "new",
            "submitted",
            "2020-01-01T00:00:00Z");
    answers.put("/v1/tasks/t", resource("t", facts));
    answers.put("/v1/tasks", resource("t", facts));
    Map<String, String> change = Map.of("key", "lib:size", "time", "2020-01-02T00:00:00Z");
    answers.put("/v1/config/history", items(resource("1", change)));
    assertThat(said(1, "run app main --id t")).contains("the setting lib:size", "another --id");

    answers.put("/v1/config/history", 403);
    assertThat(said(0, "run app main --id t")).contains("nothing ran");
  }

  @Test
  void commandThatEndsFirst_saysHowToReturnAndToStop() throws IOException {
    task("t", "running", "1.0.1");
    assertThat(said(1, "run app main --id t --timeout 0 --output-dir " + temp))
        .contains(
            "after 0 s\n",
            "Task t goes on",
            "task output t --wait --output-dir " + temp,
            "task cancel t");
    assertThat(said(0, "task submit --id t --component app")).contains("task cancel t --url");
    answers.put("/v1/tasks", items(resource("t", Map.of("state", "running"))));
    assertThat(said(1, "wait task t --for state=failed --timeout 0")).contains("task cancel t");

    job("running");
    assertThat(said(1, runJob() + " --timeout 0 --output-dir " + temp))
        .contains("Job j goes on", "job output j --wait --output-dir " + temp, "job cancel j");
    assertThat(said(0, runJob() + " --detach")).contains("job status j --wait", "job cancel j");

    Map<String, String> run = Map.of("run", "s.manual-1", "state", "running");
    answers.put("/v1/schedules/s", resource("s", Map.of("items", 2, "runs", List.of(run))));
    answers.put("/v1/schedules/s/trigger", resource("s.manual-1", run));
    answers.put("/v1/schedules/s/remove", resource("s", Map.of("schedule", "s")));
    assertThat(said(0, "schedule trigger s")).contains("job cancel s.manual-1");
    assertThat(said(0, "schedule remove s")).contains("job cancel s.manual-1");
  }

  @Test
  void run_waitsForAFleetThatIsAway_untilItsTimeout() {
    task("t", "succeeded", "1.0.1");
    Object ended = Objects.requireNonNull(answers.get("/v1/tasks/t"));

    answerAfterAnOutage(ended);
    assertThat(said(0, "run app main --id t")).contains("Waiting for the fleet: status 503", "new");

    answerAfterAnOutage(503);
    assertThat(said(1, "run app main --id t --timeout 2")).contains("goes on", "To return to it");
  }

  @Test
  void run_repeatsItsSubmission_throughAnOutage() {
    task("t", "succeeded", "1.0.1");
    Object ended = Objects.requireNonNull(answers.get("/v1/tasks"));
    AtomicInteger asked = new AtomicInteger();
    answers.put("/v1/tasks", (Supplier<?>) () -> asked.getAndIncrement() < 10 ? 503 : ended);
    assertThat(said(0, "run app main --id t")).contains("Waiting for the fleet: status 503", "new");

    answers.put("/v1/tasks", (Supplier<?>) () -> asked.getAndIncrement() < 21 ? 503 : 403);
    assertThat(said(1, "run app main --id t")).contains("status 403").doesNotContain("goes on");
    answers.put("/v1/tasks", 503);
    assertThat(said(1, "run app main --id t --timeout 0")).contains("if the fleet has accepted it");
  }

  /** Ten requests take longer than the second for which the client repeats one by itself. */
  private void answerAfterAnOutage(Object last) {
    task("t", "running", "1.0.1");
    List<Object> phases = List.of(Objects.requireNonNull(answers.get("/v1/tasks")), 503, last);
    AtomicInteger asked = new AtomicInteger();
    answers.put(
        "/v1/tasks/t", (Supplier<?>) () -> phases.get(Math.min(2, asked.getAndIncrement() / 10)));
  }

  @Test
  void taskOutput_namesTheVersion_andFailsWithItsTask() {
    task("t", "cancelled", "1.0.0");
    assertThat(said(1, "task output t --wait --output-dir " + temp))
        .contains("app@1.0.0", "task t cancelled", "task logs t");

    task("t", "running", "1.0.0");
    assertThat(said(1, "task output t --result")).contains("task output t --wait --result");
  }

  @Test
  void eachRow_submitsAJob_andShowsFaultyCellsAsText() throws IOException {
    job("1.0.1");
    Map<String, ?> operations = Map.of("main", Map.of("inputs", "name:text n:number"));
    answers.put("/v1/components/app", resource("app", Map.of("operations", operations)));
    Path sheet = Files.writeString(temp.resolve("rows.csv"), "name,n\na,1");
    String run = "run app main --job j --each-row " + sheet;

    assertThat(said(0, run)).contains("1 of 1 succeeded");
    Files.writeString(sheet, "name,n\na,x\033[2J");
    assertThat(said(1, run)).contains("rows.csv: line 2", "[2J").doesNotContain("\033");
  }

  @Test
  void job_whoseOpenItemsAllWait_hasNotEnded() throws IOException {
    job("waiting");
    Map<String, ?> facts =
        Map.of("job", "j", "state", "running", "items", 1, "running", 1, "unplaced", true);
    answers.put("/v1/jobs", resource("j", facts));
    answers.put("/v1/jobs/j", resource("j", facts));

    assertThat(said(1, runJob().replace(" --job j", "") + " --timeout 0"))
        .contains("has not ended", "Job j goes on", "1 waiting")
        .doesNotContain("job retry");
  }

  /** The output of a new job whose programs each take this long. */
  @Test
  void refusedSubmission_doesNotGoOn() {
    answers.put("/v1/tasks", 403);

    assertThat(said(1, "run app main")).contains("status 403").doesNotContain("cancel");
  }

  @Test
  @Tag("slow")
  void job_isSubmittedDuringASlowUpload_whoseFailureSaysHowToContinue() throws IOException {
    job("running", "waiting");
    answers.put("/v1/job-items", resource("page", Map.of()));
    Path inputs = Files.createDirectory(temp.resolve("in"));
    Files.writeString(inputs.resolve("a"), "a");
    Files.writeString(inputs.resolve("b"), "b");
    CompletableFuture<Integer> upload = new CompletableFuture<>();
    try (ScriptedNode slow =
        new ScriptedNode(
            temp.resolve("slow"),
            (path, _) -> {
              if (path.equals("/v1/jobs")) {
                upload.complete(400);
              }
              return path.startsWith("/v1/file") ? upload.join() : answers.getOrDefault(path, 404);
            })) {
      ScriptedNode.Ran ran = slow.run("run app main --job j --each " + inputs + "/*");

      assertThat(ran.code()).isOne();
      assertThat(ran.said())
          .contains("status 400", "Job j has started", "repeat this command with --job j");
    }
  }
}
