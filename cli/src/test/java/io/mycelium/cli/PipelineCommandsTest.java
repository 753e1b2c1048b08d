package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.task.RunReleases;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for pipelines, against a scripted node. */
final class PipelineCommandsTest {
  private static final Map<String, Object> SUCCEEDED =
      Map.of("state", "succeeded", "result", "{\"items\": [], \"ran\": 1, \"reused\": 0}");
  private static final Map<String, Object> FAILED =
      Map.of("state", "failed", "message", "step align failed", "reason", "step align failed");

  @TempDir private Path temp;
  private final List<JsonNode> submitted = new CopyOnWriteArrayList<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final Map<String, Object> answers = new ConcurrentHashMap<>();
  private volatile Map<String, Object> outcome = SUCCEEDED;
  private ScriptedNode node;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(temp.resolve("p.yaml"), "steps: {}");
    answers.put("/v1/extensions", items());
    node =
        new ScriptedNode(
            temp.resolve("fleet"),
            (path, body) -> {
              asked.add(path);
              if (body.has("id")) {
                submitted.add(body);
                return addRun(body.path("id").asText());
              }
              Object answer = answers.getOrDefault(path, path.endsWith("/steps") ? items() : 404);
              return answer instanceof Supplier<?> pages ? pages.get() : answer;
            });
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Object addRun(String id) {
    Map<String, Object> facts = new HashMap<>(outcome);
    facts.putAll(Map.of("task", id, "operation", "run", "loads", List.of("pipelines *")));
    answers.put("/v1/tasks/" + id, resource(id, facts));
    answers.put("/v1/tasks", items(resource(id, facts)));
    return resource(id, facts);
  }

  /** The steps of the run r: one item of align has failed, so merge has not started. */
  private void addSteps() {
    answers.put(
        "/v1/tasks/r/steps",
        items(
            step("index", "succeeded", Map.of("items", 1, "reused", 1)),
            step("align", "failed", Map.of("items", 4, "ran", 2, "failed", 1)),
            step("merge", "stopped", Map.of())));
    answers.put("/v1/tasks/r/steps/index", items(item("", "i", "reused")));
    answers.put(
        "/v1/tasks/r/steps/align",
        items(item("a", "a1", "ran"), item("b", "b1", "failed"), item("x/c", "c1", "ran")));
    answers.put("/v1/tasks/r/steps/merge", items());
    for (String task : List.of("i", "a1", "c1")) {
      answers.put(
          "/v1/tasks/" + task,
          resource(task, Map.of("state", "succeeded", "result", "of " + task)));
    }
  }

  private static Object step(String name, String state, Map<String, Integer> counts) {
    Map<String, Object> facts = new HashMap<>(counts);
    facts.putAll(Map.of("step", name, "state", state, "release", "genome@0.1.0"));
    return resource(name, facts);
  }

  private static Object item(String name, String task, String state) {
    return resource(name, Map.of("item", name, "task", task, "state", state));
  }

  private ScriptedNode.Ran run(String command) {
    return node.run(command.replace("TEMP", temp.toString()));
  }

  private JsonNode inputOf(String command) throws IOException {
    submitted.clear();
    ScriptedNode.Ran ran = run(command);
    assertThat(ran.code()).as(ran.said()).isZero();
    assertThat(submitted).as(command).hasSize(1);
    return Json.MAPPER.readTree(submitted.getFirst().path("input").binaryValue());
  }

  @Test
  void option_takesThePipelineOutOfTheFieldThatTheFirstRunnerReads() throws IOException {
    List<String> all =
        List.of("--strict", "--set a.b=1", "--until false", "--rerun a", "--keep-going");
    for (String verb : List.of("run", "run --dry-run", "check")) {
      String command = "pipelines %s TEMP/p.yaml".formatted(verb);
      assertThat(inputOf(command)).hasToString("{\"text\":\"steps: {}\"}");
      for (String option : verb.equals("check") ? all.subList(0, 2) : all) {
        assertThat(inputOf(command + " " + option).fieldNames())
            .toIterable()
            .contains("strict-text", option.replaceAll("^--| .*", ""))
            .doesNotContain("text");
      }
    }
  }

  @Test
  void repeatedOptions_arriveAsListsOfTheTypedTexts() throws IOException {
    JsonNode input =
        inputOf("pipelines run TEMP/p.yaml --set a.k=1,{id} --set b.k:=[1] --until a --until b");

    assertThat(input.path("set")).hasToString("[\"a.k=1,{id}\",\"b.k:=[1]\"]");
    assertThat(input.path("until")).hasToString("[\"a\",\"b\"]");
  }

  @Test
  void id_namesTheRunButNotADryRun_andARepetitionSaysSo() {
    assertThat(run("pipelines run TEMP/p.yaml --id r --dry-run").code()).isZero();
    assertThat(run("pipelines run TEMP/p.yaml --id r").said())
        .contains("Run r succeeded")
        .doesNotContain("already");
    addSteps();
    assertThat(run("pipelines run TEMP/p.yaml --id r").said())
        .contains("Task r had already ended", "report of that earlier run")
        .doesNotContain("nothing ran");
    answers.put("/v1/releases", items(resource("genome@0.1.1", Map.of("state", "published"))));

    ScriptedNode.Ran outdated = run("pipelines run TEMP/p.yaml --id r");
    assertThat(outdated.code()).isOne();
    assertThat(outdated.said()).contains("genome@0.1.0; 0.1.1 is newer", "another --id");
    assertThat(run("pipelines run TEMP/p.yaml --id a/b").said()).contains("a/b");
    answers.put("/v1/tasks/r", resource("r", Map.of("state", "succeeded", "content", "erased")));
    assertThat(run("pipelines run TEMP/p.yaml --id r").said()).contains("was erased");
  }

  @Test
  void id_ofARunWhoseStepsLimitTheirVersions_isRefusedOnlyForANewerReleaseWithinThem() {
    addRun("r");
    answers.put("/v1/releases", items(resource("genome@0.1.1", Map.of("state", "published"))));

    answers.put("/v1/tasks/r/steps", items(stepOf("a", "0.1.0")));
    ScriptedNode.Ran pinned = run("pipelines run TEMP/p.yaml --id r");
    assertThat(pinned.code()).as(pinned.said()).isZero();
    assertThat(pinned.said()).contains("had already ended").doesNotContain("newer");

    answers.put("/v1/tasks/r/steps", items(stepOf("a", "0.1.0"), stepOf("b", "[0.1.0,0.2.0)")));
    assertThat(run("pipelines run TEMP/p.yaml --id r").said())
        .contains("0.1.1 is newer; for a new run");
  }

  private static Object stepOf(String name, String versions) {
    return resource(
        name,
        Map.of(
            "step", name, "state", "succeeded", "release", "genome@0.1.0", "versions", versions));
  }

  @Test
  void detach_failsForARunThatEndsBeforeItsSteps_andOtherwiseSaysHowFarItIs() {
    outcome = Map.of("state", "failed", "message", "line 1: it has 0 steps");
    ScriptedNode.Ran invalid = run("pipelines run TEMP/p.yaml --detach");
    assertThat(invalid.code()).isOne();
    assertThat(invalid.said()).contains("it has 0 steps").doesNotContain("To follow");

    outcome = Map.of("state", "pending");
    assertThat(run("pipelines run TEMP/p.yaml --detach --timeout 0").said())
        .contains("is submitted, and not yet checked");

    outcome = FAILED;
    addSteps();
    assertThat(run("pipelines run TEMP/p.yaml --detach --id r").said())
        .contains("Run r has started");
  }

  @Test
  void publish_thatIsRefused_startsNothing() throws IOException {
    assertThat(run("pipelines run TEMP/p.yaml --publish TEMP --dry-run").said())
        .contains("a dry run changes nothing");
    assertThat(run("pipelines run TEMP/p.yaml --key TEMP/k").said()).contains("--publish");
    assertThat(asked).containsOnly("/v1/extensions");

    assertThat(run("pipelines run TEMP/p.yaml --publish TEMP/none").code()).isOne();
    Files.writeString(
        Files.createDirectory(temp.resolve("genome")).resolve("component.yaml"),
        "{component: genome, operations: {a: {command: [cat]}}}");
    assertThat(run("pipelines run TEMP/p.yaml --publish TEMP/genome").said())
        .contains("status 404");
    assertThat(submitted).isEmpty();
  }

  @Test
  void failedRun_fetchesNothing_andNamesTheCommandForItsSucceededItems() throws IOException {
    outcome = FAILED;
    addSteps();
    ScriptedNode.Ran failed = run("pipelines run TEMP/p.yaml --id r --output-dir TEMP/out");
    assertThat(failed.code()).isOne();
    assertThat(failed.said()).contains("step align failed", "task output r --all-steps");
    assertThat(temp.resolve("out")).isEmptyDirectory();
    assertThat(run("task output r --output-dir TEMP/out").said()).contains("--all-steps");

    Files.writeString(Files.createDirectories(temp.resolve("out/align/b")).resolve("old"), "");
    Files.writeString(temp.resolve("out/.mycelium-fetched"), "-  align/b/old\n");
    ScriptedNode.Ran fetched = run("task output r --all-steps --output-dir TEMP/out");

    assertThat(fetched.code()).isOne();
    assertThat(fetched.said())
        .contains("3 items", "Incomplete: align, with 2 of 4", "Incomplete: merge", "align/b/old")
        .doesNotContain("Incomplete: index");
    assertThat(temp.resolve("out/index/stdout")).hasContent("of i");
    assertThat(temp.resolve("out/align/a/stdout")).hasContent("of a1");
    assertThat(temp.resolve("out/align/x/c/stdout")).hasContent("of c1");
  }

  @Test
  void runAndSteps_besideEarlierOutputs_failUnlessTheyArePruned() {
    addRun("r");
    addSteps();
    assertThat(run("task output r --step align --output-dir TEMP/out").code()).isZero();
    answers.put("/v1/tasks/a1", resource("a1", Map.of("state", "succeeded", "result", "newer")));
    assertThat(run("task output r --step index --output-dir TEMP/out").said())
        .contains("align/a/stdout", "task output r --step index --output-dir", "--prune")
        .doesNotContain("align/x/c");

    ScriptedNode.Ran refused = run("pipelines run TEMP/p.yaml --id r --output-dir TEMP/out");
    assertThat(refused.code()).isOne();
    assertThat(refused.said()).contains("index/stdout", "task output r --output-dir", "--prune");
    assertThat(run("pipelines follow r --output-dir TEMP/out --keep-others").code()).isZero();
    assertThat(run("pipelines run TEMP/p.yaml --id r --output-dir TEMP/out --prune").code())
        .isZero();
    assertThat(temp.resolve("out")).isEmptyDirectory();
  }

  @Test
  void otherStep_ofTheSameRun_isNeitherRefusedNorPruned() {
    addRun("r");
    addSteps();
    for (String options : List.of("align", "index", "index --prune", "align --prune")) {
      ScriptedNode.Ran fetched = run("task output r --output-dir TEMP/out --step " + options);
      assertThat(fetched.code()).as(fetched.said()).isZero();
      assertThat(temp.resolve("out/align/x/c/stdout")).hasContent("of c1");
    }
    assertThat(temp.resolve("out/index/stdout")).hasContent("of i");
  }

  @Test
  void chosenStep_isFetchedAlone_andAnItemThatIsGoneFailsTheCommand() {
    addRun("r");
    addSteps();
    assertThat(run("task output r --step index --output-dir TEMP/out").code()).isZero();
    assertThat(temp.resolve("out/align")).doesNotExist();
    assertThat(run("task output r --step indx").said()).contains("it has index, align, merge");
    assertThat(run("task output r --step index --result").code()).isEqualTo(2);

    answers.put("/v1/tasks/a1", resource("a1", Map.of("state", "succeeded", "content", "erased")));
    ScriptedNode.Ran ran = run("task output r --step align --output-dir TEMP/out");

    assertThat(ran.code()).isOne();
    assertThat(ran.said()).contains("align/a: its task was erased");
    assertThat(temp.resolve("out/align/x/c/stdout")).exists();
  }

  @Test
  void items_areLinesWithTheirSteps_andSayWhatHasNotStarted() {
    addRun("r");
    addSteps();

    assertThat(run("pipelines items r").said())
        .startsWith("index  reused   i\nalign  ran      a1  a\nalign  failed   b1  b\n")
        .contains("align: 1 of 4 items are not done")
        .endsWith("merge has not started.\n");
    JsonNode line =
        Json.readObject(run("pipelines items r --step index -o json").said().getBytes(UTF_8), "it");
    assertThat(line.at("/facts/step").asText()).isEqualTo("index");
    assertThat(run("pipelines items r --state done").said()).contains("is none of running");
  }

  @Test
  void items_ofTheLargestStep_areAllPrinted() {
    addRun("r");
    addSteps();
    List<Object> page = IntStream.range(0, 500).mapToObj(n -> item("s" + n, "t", "ran")).toList();
    AtomicInteger left = new AtomicInteger(400);
    Supplier<Object> pages =
        () -> Map.of("items", page, "next", left.decrementAndGet() == 0 ? "" : "1");
    answers.put("/v1/tasks/r/steps/index", pages);

    assertThat(run("pipelines items r --step index").said().lines().count()).isEqualTo(200_000);
  }

  @Test
  void schedule_ofAPipelineThatFailsItsCheck_isNotStored() throws IOException {
    outcome = Map.of("state", "failed", "message", "line 1: it has 0 steps");
    String add =
        "schedule add s --cron @daily --component pipelines --operation run --input-file TEMP/p.yaml";

    assertThat(run(add).said()).contains("the schedule was not added: line 1: it has 0 steps");
    assertThat(submitted.getFirst().path("operation").asText()).isEqualTo("check");
    assertThat(submitted.getFirst().path("input").binaryValue())
        .asString(UTF_8)
        .isEqualTo("steps: {}");
    assertThat(asked).noneMatch(path -> path.startsWith("/v1/schedules"));

    outcome = SUCCEEDED;
    var _ = run(add);
    assertThat(asked).anyMatch(path -> path.startsWith("/v1/schedules"));
  }

  @Test
  void schedule_withAGlob_isRefusedBeforeAnyRequest_unlessTheSameFilesAreMeant() {
    String add = "schedule add s --cron @daily --component books --operation count ";

    assertThat(run(add + "--each TEMP/*.txt").said())
        .contains("add --same-files", "docs/operating/inbox.md");
    assertThat(run(add + "--same-files").said()).contains("--same-files needs --each");
    assertThat(asked).isEmpty();
    assertThat(run(add + "--each TEMP/*.txt --same-files").said()).doesNotContain("--same-files");
    assertThat(asked).isNotEmpty();
  }

  @Test
  void schedule_ofAPipelineWithAnEmptyFolder_isRefused_untilARemedyIsFollowed() throws IOException {
    Path inbox = Files.createDirectories(temp.resolve("data/inbox"));
    Files.writeString(temp.resolve("data/reference"), "");
    String add =
        "schedule add s --cron @daily --component pipelines --operation run --input-file TEMP/p.yaml --file TEMP/data";

    assertThat(run(add).said()).contains("empty folders: data/inbox; remove them, or put a file");
    assertThat(asked).noneMatch(path -> path.matches("/v1/(file|schedules).*"));

    Files.writeString(inbox.resolve("a"), "");
    assertThat(run(add).said()).doesNotContain("empty folders");
    Files.delete(inbox.resolve("a"));
    Files.delete(inbox);
    assertThat(run(add).said()).doesNotContain("empty folders");
    assertThat(asked).anyMatch(path -> path.startsWith("/v1/file"));
  }

  @Test
  void publishedRelease_thatARunWouldNotUseOrHasNotUsed_isRefused() {
    addSteps();
    RunReleases releases = new RunReleases(node.client());
    answers.put("/v1/releases", items(resource("genome@0.1.1", Map.of("state", "published"))));
    releases.requireChosen("genome@0.1.1");
    assertThatThrownBy(() -> releases.requireChosen("genome@0.1.0"))
        .hasMessageContaining("0.1.1 is newer");
    Map.of("pinned", "release unpin genome", "current", "release pin genome 0.1.1")
        .forEach(
            (rule, remedy) -> {
              answers.put("/v1/components/genome", resource("genome", Map.of(rule, "0.1.0")));
              assertThatThrownBy(() -> releases.requireChosen("genome@0.1.1"))
                  .hasMessageContaining(remedy);
            });

    releases.requireUsed(new TaskId("r"), List.of("genome@0.1.0", "gen@1.0.0"));
    assertThatThrownBy(() -> releases.requireUsed(new TaskId("r"), List.of("genome@0.1.1")))
        .hasMessageContaining("has used genome@0.1.0 instead of genome@0.1.1");
  }
}
