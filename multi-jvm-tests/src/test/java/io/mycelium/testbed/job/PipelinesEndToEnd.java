package io.mycelium.testbed.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.TextFiles;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pipelines, reuse and lists of files on three nodes. */
@Tag("pipelines")
final class PipelinesEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String OPERATIONS =
      """
      memory: 16 MiB
      operations:
        stamp: {command: [sh, -c, 'echo "$MYCELIUM_TASK $MYCELIUM_SETTING_MODE" >$MYCELIUM_OUTPUTS/stamp']}
        nap: {command: [sh, -c, 'sleep $MYCELIUM_INPUT_LINE; echo slept $MYCELIUM_INPUT_LINE']}
        many: {command: [bash, -c, 'cd $MYCELIUM_OUTPUTS; seq $MYCELIUM_INPUT_N | split -a3 -l1']}
        list: {command: [bash, -c, 'cd $MYCELIUM_INPUTS; echo $(find . -type f | wc -l) files']}
        test: {command: [sh, test.sh]}
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .publishing("security-services", "10m")
              .withSetting("mycelium.files.heal-after", "2s"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Path work = fleet.work();

  @BeforeAll
  static void install() {
    FLEET
        .fleet()
        .verbs()
        .done(
            "release",
            "install-bundled",
            "pipelines",
            "--home",
            FLEET.fleet().projectHome().toString());
  }

  @Test
  void guide_doesWhatItSays() throws Exception {
    new Guide(fleet).run("docs/operating/pipelines.md");

    done("schedule trigger stats");
    done("task output stats.manual-1 --wait --output-dir WORK/nightly");
    assertThat(work.resolve("nightly/total.txt")).hasContent("1002");
  }

  @Test
  void randomGraphsAndEdits_agreeWithASequentialEvaluator_alsoIfTheRunnersNodeIsKilled()
      throws IOException {
    write("mix/main.sh", RandomPipeline.PROGRAM);
    publish("mix", "{memory: 16 MiB, operations: {main: {command: [bash, main.sh]}},");
    long first = Long.getLong("pipelines.seed", 1);
    List<String> expected = new ArrayList<>();
    for (long seed = first; seed < first + Long.getLong("pipelines.graphs", 4); seed++) {
      RandomPipeline pipeline = new RandomPipeline(seed);
      for (int edit = 0; edit < 5; edit++, pipeline.edit()) {
        String folder = "random-%d-%d".formatted(seed, edit);
        write(folder + "/p.yaml", pipeline.yaml());
        pipeline.inputs.forEach((name, content) -> write(folder + "/" + name, content));
        String run =
            detach("WORK/@/p.yaml --file WORK/@/in".replace("@", folder) + pipeline.options());
        if (seed == first && edit == 0) {
          Waiting.awaitTrue("a step", LIMIT, () -> !results("mix").isEmpty());
          fleet.nodeOfId(facts(run).path("node").asText()).kill();
        }
        done("pipelines follow %s --output-dir WORK/%s/out".formatted(run, folder));

        assertThat(TextFiles.tree(work.resolve(folder + "/out")))
            .as(folder)
            .isEqualTo(pipeline.evaluate(expected));
        assertThat(results("mix")).as(folder).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(facts(run).path("attempt").asInt())
            .isEqualTo(seed == first && edit == 0 ? 2 : 1);
        fleet.heal();
      }
    }
  }

  /** One random step waits for a label, and meanwhile the release and the setting go bad. */
  @Test
  void randomGraphs_keepTheirBaseline_andLoseNoTask_throughChangesAKillAndACancel()
      throws IOException {
    long first = Long.getLong("pipelines.seed", 1);
    for (long seed = first; seed < first + Long.getLong("pipelines.graphs", 2); seed++) {
      RandomPipeline pipeline = new RandomPipeline(seed);
      String name = "kept" + seed;
      String fields = "{memory: 16 MiB, operations: {main: {command: [bash, main.sh]}},";
      write(
          name + "/main.sh",
          "[ \"$MYCELIUM_SETTING_MODE\" = first ] && grep -q first \"$MYCELIUM_SETTINGS\" || exit 1\n"
              + RandomPipeline.PROGRAM);
      publish(name, fields);
      done("config set %s:mode first".formatted(name));
      write(
          "run-" + name + "/p.yaml",
          pipeline.yamlWithGate("gate=" + name).replace("mix/main", name + "/main"));
      pipeline.inputs.forEach((file, content) -> write("run-" + name + "/" + file, content));
      String run = detach("WORK/run-@/p.yaml --file WORK/run-@/in".replace("@", name));
      Waiting.awaitTrue(
          "the step at the gate",
          LIMIT,
          () ->
              events("Task|step.").stream()
                  .anyMatch(event -> event.fields().toString().contains("gate=" + name)));

      done("config set %s:mode second".formatted(name));
      write(name + "/main.sh", "exit 1");
      publish(name, fields);
      fleet.nodeOfId(facts(run).path("node").asText()).kill();
      // A request to an entity of the dead node may time out.
      fleet.heal();
      if (seed % 2 == 0) {
        done("task cancel " + run);
        Waiting.awaitTrue(
            "the end of all its tasks",
            LIMIT,
            () ->
                tasksOf(name).stream()
                    .allMatch(
                        task -> facts(task).path("state").asText().matches("succeeded|cancelled")));
      } else {
        Waiting.awaitTrue("a new attempt", LIMIT, () -> facts(run).path("attempt").asInt() > 1);
        done("config set labels.gate " + name);
        done("pipelines follow %s --output-dir WORK/run-%s/out".formatted(run, name));
        List<String> expected = new ArrayList<>();
        assertThat(TextFiles.tree(work.resolve("run-" + name + "/out")))
            .isEqualTo(pipeline.evaluate(expected));
        assertThat(results(name)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(tasksOf(name)).as("no twin").hasSameSizeAs(expected);
      }
    }
  }

  @Test
  void work_isNotReused_afterAChangeAWithdrawalAnExpiryOrAnErasure() throws IOException {
    publish("changing");
    write("change.yaml", "{pipeline: change, steps: {a: {run: changing/stamp}}}");
    String run = "pipelines run WORK/change.yaml --output-dir WORK/changed --overwrite";
    done(run);
    done("config set changing:mode fast");
    assertThat(done(run)).contains("a: 1 ran (its settings or secrets have changed)");
    assertThat(work.resolve("changed/stamp")).content().contains("fast");
    assertThat(done(run)).contains("a: 1 reused");
    done("config unset changing:mode");
    assertThat(done(run)).contains("a: 1 reused");

    deleteCopies("changed/stamp");
    assertThat(done(run)).contains("a: 1 ran (the earlier outputs have expired");

    write("changing/extra", "");
    publish("changing");
    Files.delete(work.resolve("changing/extra"));
    publish("changing");
    assertThat(done(run)).as("the content of 0.1.0").contains("a: 1 reused");
    done("release yank changing 0.1.0 --reason test");
    assertThat(done(run))
        .contains("a: 1 ran (the earlier task ran changing@0.1.0, which is withdrawn)");

    write("secret", "x");
    done("secret set changing token --file WORK/secret");
    done(run);
    assertThat(done(run)).contains("a: 1 ran (not reused, since it can use its secrets");
    assertThat(done("run changing stamp --reuse") + done("run changing stamp --reuse"))
        .contains("reads from its secrets")
        .containsOnlyOnce("so nothing ran");
    done("secret remove changing token");

    done("config set tasks.erasable true");
    try {
      Waiting.awaitTrue("the setting", LIMIT, () -> done(run).contains("its tasks are erasable"));
      write("change.yaml", "steps: {a: {run: changing/stamp, reuse: true}}");
      done(run);
      assertThat(done(run)).contains("a: 1 reused");
      done("task erase " + Files.readString(work.resolve("changed/stamp")).strip());
      assertThat(done(run)).contains("a: 1 ran (the earlier task is erased)");
    } finally {
      done("config unset tasks.erasable");
    }
  }

  @Test
  void equalRuns_shareATask_andTheOtherStartsItAnewAfterACancel() {
    publish("shared");
    write("nap.yaml", "steps: {a: {run: shared/nap, with: {line: 6}}}");
    String first = detach("WORK/nap.yaml");
    Waiting.awaitTrue("the task", LIMIT, () -> tasksOf("shared").size() == 1);
    String second = detach("WORK/nap.yaml");
    Waiting.awaitTrue(
        "the second run",
        LIMIT,
        () -> events("StepLog|" + second).toString().contains("another run"));
    done("task cancel " + first);

    assertThat(done("pipelines follow " + second)).contains("a: 1 ran");
    assertThat(tasksOf("shared").stream().map(task -> facts(task).path("state").asText()))
        .containsExactly("cancelled", "succeeded");
  }

  @Test
  void manyFiles_travelAsLists_betweenTasksJobsAndTheClient() throws IOException {
    publish("lists");
    done("run lists many n=2100 --id many --output-dir WORK/many");
    assertThat(TextFiles.tree(work.resolve("many"))).hasSize(2_100).containsEntry("xaab", "2\n");
    assertThat(done("run lists list --after many --file WORK/many")).contains("4200 files");
    assertThat(done("task rerun many")).contains("are equal");
    assertThat(events("Task|many").toString()).doesNotContain("xaab");

    write("counts", "600\n601\n0\n");
    done("run lists many --each-line WORK/counts --as n --batch 2 --job counts --detach");
    assertThat(done("run lists list --after-job counts")).contains("1202 files");
    write("naps", "0\n0.1\n");
    done("run lists nap --each-line WORK/naps --job printed --detach");
    assertThat(done("run lists list --after-job printed")).as("two results").contains("2 files");
    done("run lists test --each-line WORK/naps --job broken --detach");
    assertThat(refused("run lists list --after-job broken"))
        .contains("job broken is failed", "job retry");
    assertThat(refused("run lists list --after-job none")).contains("there is no job 'none'");
  }

  @Test
  void job_withReuse_runsEqualItemsOnce_andACancelStopsItsOwnTasks() {
    publish("items");
    write("equal", "0\n0\n0.1\n");
    done("run items nap --each-line WORK/equal --reuse --output-dir WORK/equal-out");
    assertThat(tasksOf("items")).hasSize(2);
    write("equal", "0\n0\n0.2\n");
    assertThat(
            done(
                "run items nap --each-line WORK/equal --reuse --job equal --output-dir WORK/equal-out --overwrite"))
        .contains("(1 ran, 2 reused)", "2 were there already");
    assertThat(work.resolve("equal-out/line-3/stdout")).hasContent("slept 0.2");
    assertThat(done("run items list --after-job equal")).contains("3 files");

    write("equal", "600\n");
    done("run items nap --each-line WORK/equal --reuse --job long --detach");
    Waiting.awaitTrue("the task", LIMIT, () -> tasksOf("items").size() == 4);
    done("job cancel long");
    assertThat(refused("job status long --wait")).contains("cancelled");
    assertThat(facts(tasksOf("items").getLast()).path("state").asText()).isEqualTo("cancelled");
  }

  @Test
  void job_showsAndCancelsItsOwnTask_amongSeveralOfOneKey() throws IOException {
    publish(
        "again",
        "{memory: 16 MiB, operations: {main: {command: [sh, -c, 'case $MYCELIUM_TASK in *.4) sleep 600; esac; echo $MYCELIUM_TASK; echo again >$MYCELIUM_OUTPUTS/same']}},");
    write("one", "1\n");
    write("same", "again\n");
    List<String> said = new ArrayList<>();
    for (int day = 1; day <= 3; day++) {
      deleteCopies("same");
      said.add(done("run again main --each-line WORK/one --reuse --job day-" + day));
    }

    for (int day = 1; day <= 3; day++) {
      String task = tasksOf("again").get(day - 1);
      done("job output day-%d --output-dir WORK/day-%d".formatted(day, day));
      assertThat(work.resolve("day-%d/line-1/stdout".formatted(day))).hasContent(task);
      assertThat(done("job items day-" + day)).contains(task);
    }
    assertThat(said).allMatch(each -> each.contains("(1 ran, 0 reused)"));

    deleteCopies("same");
    done("run again main --each-line WORK/one --reuse --job owner --detach");
    Waiting.awaitTrue("the task", LIMIT, () -> tasksOf("again").size() == 4);
    done("run again main --each-line WORK/one --reuse --job waiter --detach");
    done("job cancel waiter");
    String waiter = refused("job status waiter --wait");
    done("run again main"); // Stores the output of the earlier tasks again.
    done("job cancel owner");
    refused("job status owner --wait");
    assertThat(facts(tasksOf("again").getLast()).path("state").asText()).isEqualTo("cancelled");
    assertThat(waiter).contains("the job was cancelled").doesNotContain("step.");
  }

  @Test
  void task_thatCanNotBePlaced_holdsUpNoEqualWork() {
    publish("placed");
    done("task submit --component placed --operation stamp --reuse --where gpu=none");

    assertThat(done("run placed stamp --reuse")).doesNotContain("already");
    done("task cancel " + tasksOf("placed").getFirst());
  }

  @Test
  void limitedToken_reachesNoOtherComponentOrRun_andThePolicyJudgesReusedWork() throws IOException {
    publish("ours");
    publish("theirs");
    write("theirs.yaml", "steps: {a: {run: theirs/stamp}}");
    write("ours.yaml", "steps: {a: {run: ours/many, with: {n: 1001}}}");
    String foreign = detach("WORK/theirs.yaml");
    done("pipelines follow " + foreign);
    done("run theirs stamp --each WORK/theirs.yaml --job theirs");
    Verbs team =
        verbs.withToken(
            done("token create team --role operator --components pipelines,ours").strip());

    team.done(words("pipelines run WORK/ours.yaml --output-dir WORK/team"));
    assertThat(TextFiles.tree(work.resolve("team"))).hasSize(1_001);
    for (String command :
        List.of(
            "pipelines run WORK/theirs.yaml",
            "run theirs stamp --reuse",
            "task output " + foreign,
            "run ours list --after " + foreign,
            "run ours list --after-job theirs",
            "logs --component pipelines")) {
      assertThat(team.refused(words(command))).as(command).contains("is limited to");
    }

    String barred = "barred";
    team.refused(words("pipelines run WORK/theirs.yaml --id " + barred));
    team.refused(words("pipelines follow " + barred));
    done("task retry " + barred);
    assertThat(refused("pipelines follow " + barred)).contains("is limited to");

    write("rules", "deny task not-team: principal.name == 'team' && component.name == 'ours'");
    done("policy set WORK/rules");
    try {
      Waiting.awaitTrue(
          "the policy",
          LIMIT,
          () -> team.run(words("pipelines run WORK/ours.yaml")).output().contains("not-team"));
    } finally {
      done("policy clear");
    }
  }

  @Test
  void worker_runsStepsButNoRunner_andItsResultsEndWithItsRevocation() throws IOException {
    write("trusted/component.yaml", "component: trusted\n" + OPERATIONS);
    try (WorkerFleet other = new WorkerFleet()) {
      Verbs far = other.verbs();
      far.done(words("up --detach --advertise " + other.address()));
      String worker = other.join("worker").name();
      far.done(words("release install-bundled pipelines --home " + fleet.projectHome()));
      far.done(words("publish WORK/trusted"));
      write("far.yaml", "steps: {a: {run: trusted/stamp, options: {node: %s}}}".formatted(worker));

      assertThat(far.done(words("pipelines run WORK/far.yaml --output-dir WORK/far")))
          .contains("a: 1 ran");
      String digest = Digest.of(Files.readAllBytes(work.resolve("far/stamp"))).hex();
      Files.delete(other.directory().resolve("nodes/node-1/files", digest.substring(0, 2), digest));
      assertThat(far.done(words("pipelines run WORK/far.yaml")))
          .as("a worker is not a keeper of files that fails to answer")
          .contains("a: 1 ran (the earlier outputs have expired");
      assertThat(far.refused(words("run pipelines check --timeout 3s --on " + worker)))
          .contains("a worker runs no component that runs steps");
      assertThat(far.done(words("run trusted stamp --reuse"))).contains("so nothing ran");
      far.done(
          words(
              "node remove %s --key %s".formatted(worker, other.directory().resolve("root.key"))));
      assertThat(far.done(words("run trusted stamp --reuse"))).doesNotContain("so nothing ran");
    }
  }

  private void publish(String component) {
    write(component + "/component.yaml", "component: " + component + "\n" + OPERATIONS);
    if (!Files.exists(work.resolve(component + "/test.sh"))) {
      write(component + "/test.sh", "exit 1");
    }
    done("publish WORK/" + component);
  }

  private void publish(String component, String fields) {
    write(component + "/component.yaml", fields + " component: " + component + "}");
    done("publish WORK/" + component);
  }

  private String detach(String arguments) {
    return lastWord(done("pipelines run " + arguments + " --detach"));
  }

  private static String lastWord(String said) {
    return said.substring(said.strip().lastIndexOf(' ') + 1).strip();
  }

  private JsonNode facts(String task) {
    return TestJson.parse(done("describe task " + task + " -o json")).path("facts");
  }

  private List<LoggedEvent> events(String prefix) {
    try (EventLog log = fleet.openLog()) {
      return log.events(prefix);
    }
  }

  /** The shared tasks of a component, in the order of their submissions. */
  private List<String> tasksOf(String component) {
    return events("Task|step.").stream()
        .filter(event -> event.type().equals("task.submitted"))
        .filter(event -> event.fields().at("/body/component").asText().equals(component))
        .map(event -> event.text("task"))
        .toList();
  }

  private List<String> results(String component) {
    Set<String> tasks = Set.copyOf(tasksOf(component));
    return events("Task|step.").stream()
        .filter(
            event ->
                event.type().equals("task.succeeded")
                    && tasks.contains(event.entity().substring("Task|".length())))
        .map(event -> new String(Base64.getDecoder().decode(event.text("result")), UTF_8))
        .toList();
  }

  private void deleteCopies(String local) throws IOException {
    for (Path copy : copies(work.resolve(local))) {
      Files.delete(copy);
    }
  }

  private List<Path> copies(Path local) throws IOException {
    String digest = Digest.of(Files.readAllBytes(local)).hex();
    try (Stream<Path> files = Files.walk(fleet.directory())) {
      return files.filter(file -> file.endsWith(digest)).toList();
    }
  }

  private void write(String name, String text) {
    try {
      Path file = work.resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
