package io.mycelium.testbed.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The warnings, reruns and progress of pipelines, on one node. */
@Tag("pipelines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PipelineReportsEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String OPERATIONS =
      """
      memory: 16 MiB
      operations:
        stamp: {command: [sh, -c, 'echo "$MYCELIUM_TASK $MYCELIUM_SETTING_MODE" >$MYCELIUM_OUTPUTS/stamp']}
        many: {command: [bash, -c, 'cd $MYCELIUM_OUTPUTS; seq $MYCELIUM_INPUT_N | split -a3 -l1']}
        list: {command: [bash, -c, 'cd $MYCELIUM_INPUTS; echo $(find . -type f | wc -l) files']}
        leave: {command: [sh, -c, 'mkfifo $TMPDIR/p; cat <>$TMPDIR/p >&2 &'], shell-errors: ignore}
        rows: {command: [sh, -c, 'seq $(cat $MYCELIUM_INPUTS/*); echo done >$MYCELIUM_OUTPUTS/log']}
      """;

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private final Verbs verbs = FLEET.fleet().verbs();
  private final Path work = FLEET.fleet().work();

  @BeforeAll
  static void publish() throws IOException {
    Fleet fleet = FLEET.fleet();
    String home = fleet.projectHome().toString();
    fleet.verbs().done("release", "install-bundled", "pipelines", "--home", home);
    write("app/component.yaml", "component: app\n" + OPERATIONS);
    fleet.verbs().done("publish", fleet.work().resolve("app").toString());
  }

  @Test
  void source_getsStdoutAtAnySize_andEveryClientNamesWhatItLeavesOut() throws IOException {
    write("samples/few", "3");
    write("samples/many", "20000");
    write("samples/old/nested", "1");
    String gaps = "steps: {a: {run: app/rows, each: input/samples/**}}\noutputs: a/*/stdout\n";
    String run = "pipelines run WORK/gaps.yaml --file WORK/samples";
    write("gaps.yaml", gaps);
    assertThat(refused(run)).contains("old/nested", "'strict: false'");
    write("gaps.yaml", gaps + "strict: false");

    assertThat(done(run + " --output-dir WORK/gaps-out")).contains("warning: line 2", "old/nested");
    assertThat(work.resolve("gaps-out/few/stdout")).hasContent("1\n2\n3\n");
    assertThat(work.resolve("gaps-out/many/stdout")).content().hasLineCount(20_000);
    assertThat(done("audit why file WORK/gaps-out/few/stdout --all")).contains("samples/few");
    assertThat(done(run + " --dry-run")).contains("old/nested");
    assertThat(refused(run + " --strict")).contains("old/nested");

    done(
        "schedule add gaps --cron @yearly --component pipelines --operation run --input-file WORK/gaps.yaml --file WORK/samples");
    done("schedule trigger gaps");
    assertThat(done("task output gaps.manual-1 --wait --output-dir WORK/gaps-out"))
        .contains("old/nested");
    assertThat(facts("gaps.manual-1").at("/warnings/0").asText()).contains("old/nested");
    Waiting.awaitTrue(
        "the run's end", LIMIT, () -> done("describe schedule gaps").contains("it has warnings"));

    Files.createDirectory(work.resolve("samples/empty"));
    write("gaps.yaml", "steps: {a: {run: app/rows, each: input/samples/*/}}");
    assertThat(refused(run)).contains("samples/empty");
  }

  @Test
  void run_whoseFirstStepFindsNothing_succeeds_andSetTakesOnlyKeysThatAreRead() throws IOException {
    write(
        "nightly.yaml",
        """
        steps:
          scan: {run: app/many, with: {test: nightly}}
          work: {run: app/rows, each: scan/*, with: {test: nightly}}
          merge: {run: app/list, files: work/*/log}
        """);
    String run = "pipelines run WORK/nightly.yaml --output-dir WORK/nightly --set ";

    assertThat(done(run + "scan.n=0")).contains("scan: 1 ran", "nothing to do");
    assertThat(work.resolve("nightly/stdout")).doesNotExist();
    assertThat(refused(run + "scan.m=2")).contains("'+scan.m=VALUE'", "there are test, n");
    assertThat(done(run + "scan.n=2 --set +scan.m=2")).contains("work: 2 ran", "merge: 1 ran");
  }

  @Test
  void failedRun_showsTheLog_andContinuesAfterTheScriptIsMended() throws IOException {
    write(
        "mended/component.yaml",
        "{component: mended, operations: {test: {command: [sh, test.sh]}}}");
    write("mended/test.sh", "echo 'no such column' >&2; exit 3");
    done("publish WORK/mended");
    write(
        "mend.yaml",
        "steps: {first: {run: app/stamp, with: {test: mend}}, second: {run: mended/test, files: first}}");
    assertThat(refused("pipelines run WORK/mend.yaml"))
        .contains("first: 1 ran", "second: 1 failed", "| no such column", "step second failed");

    write("mended/test.sh", "echo fine");
    done("publish WORK/mended");

    assertThat(done("pipelines run WORK/mend.yaml --output-dir WORK/mended-out"))
        .contains("first: 1 reused", "second: 1 ran");
    assertThat(work.resolve("mended-out/stdout")).hasContent("fine");
    Map<String, String> messages =
        Map.of(
            "run: appp/stamp", "Did you mean 'app'?",
            "run: app/stmp", "Did you mean 'stamp'?",
            "run: app/stamp, options: {retrys: 1}", "Did you mean 'retries'?",
            "run: app/stamp, options: {node: node-9}", "node-9",
            "run: app/stamp, options: {on: node-1}", "Did you mean 'node'?",
            "run: pipelines/run", "can be neither a step nor reused");
    for (Map.Entry<String, String> bad : messages.entrySet()) {
      write("bad.yaml", "steps:\n  a: {%s}".formatted(bad.getKey()));
      assertThat(refused("pipelines check WORK/bad.yaml")).contains("line 2", bad.getValue());
    }
  }

  @Test
  void silentStep_passesOnAnEmptyFile_andOneThatLeavesProcessesIsNotReused() throws IOException {
    write(
        "silent.yaml",
        "{steps: {a: {run: app/many, with: {n: 0}}, b: {run: app/list, files: a/stdout}}, outputs: {a: a, b: b}}");
    done("pipelines run WORK/silent.yaml --output-dir WORK/silent-out");
    assertThat(work.resolve("silent-out/a/stdout")).isEmptyFile();
    assertThat(work.resolve("silent-out/b/stdout")).hasContent("1 files");

    write("silent.yaml", "steps: {a: {run: app/leave}}");
    assertThat(
            refused("pipelines run WORK/silent.yaml") + refused("pipelines run WORK/silent.yaml"))
        .contains("may be incomplete")
        .doesNotContain("1 reused");
  }

  @Test
  void fleetFile_startsAPipeline() throws IOException {
    write(
        "fleet.yaml",
        """
        schedules:
          planned:
            cron: '@yearly'
            component: pipelines
            operation: run
            input:
              steps:
                a: {run: app/many, with: {n: 2}}
        """);
    done("apply -f WORK/fleet.yaml");
    done("schedule trigger planned");

    assertThat(done("pipelines follow planned.manual-1 --output-dir WORK/planned-out"))
        .contains("2 output files");
  }

  /** Comes last, since the other tests need reuse. */
  @Order(Integer.MAX_VALUE)
  @Test
  void erasure_ofARun_deletesTheStdoutThatAStepPassedOn() throws IOException {
    write("private", "7");
    write("private.yaml", "{steps: {a: {run: app/rows, files: input}}, outputs: a/stdout}");
    done("config set tasks.erasable true");
    try {
      Waiting.awaitTrue(
          "the setting",
          LIMIT,
          () ->
              done("pipelines run WORK/private.yaml --file WORK/private --dry-run")
                  .contains("erasable"));
      String run = detach("WORK/private.yaml --file WORK/private");
      done("pipelines follow " + run);
      String digest = facts(run).at("/outputs/0/digest").asText();
      Path copy =
          FLEET.fleet().directory().resolve("nodes/node-1/files", digest.substring(0, 2), digest);
      assertThat(copy).exists();

      done("task erase " + run);

      assertThat(copy).doesNotExist();
    } finally {
      done("config unset tasks.erasable");
    }
  }

  @Test
  void rerun_runsAndComparesEachStep_andTakesNoEarlierResult() throws IOException {
    write("fixed.yaml", "steps: {a: {run: app/many, with: {n: 3}}, b: {run: app/rows, each: a}}");
    write("varies.yaml", "steps: {a: {run: app/stamp}, b: {run: app/list, files: a}}");
    String fixed = detach("WORK/fixed.yaml");
    done("pipelines run WORK/varies.yaml");
    String reused = detach("WORK/varies.yaml");
    done("pipelines follow " + fixed);
    done("pipelines follow " + reused);

    assertThat(done("task rerun --id again --parallel 2 " + fixed))
        .contains("in 4 tasks named again.N", "are equal");
    assertThat(refused("task rerun " + reused))
        .contains("step a", "output 'stamp'")
        .doesNotContain("step b");
    done("run pipelines plan text={\"steps\":{\"a\":{\"run\":\"app/stamp\"}}} --id plan");
    assertThat(done("task rerun plan")).contains("equal");
  }

  @Test
  void stepOrJob_thatNoNodeCanTake_showsAsWaiting_withTheReason() throws IOException {
    write("large.yaml", "steps: {a: {run: app/stamp, options: {cpus: 4000}}}");
    String run = detach("WORK/large.yaml");
    done("run app stamp --each WORK/large.yaml --cpus 4000 --job large --detach");

    for (String command : List.of("pipelines follow --timeout 1 " + run, "job status large")) {
      Waiting.awaitTrue(
          command, LIMIT, () -> verbs.run(words(command)).output().contains("1 waiting"));
      assertThat(verbs.run(words(command)).output()).contains("CPUs").doesNotContain("1 running");
    }
    done("task cancel " + run);
    done("job cancel large");
  }

  @Test
  void waitingItem_hasAReason_andASecretThatChangesMeanwhileIsAWarning() throws IOException {
    write("late/component.yaml", "component: late\n" + OPERATIONS);
    done("publish WORK/late");
    write("late.yaml", "steps: {a: {run: late/stamp, options: {where: stage=late}}}");
    String run = detach("WORK/late.yaml");
    NodeApi api = FLEET.fleet().anyReady().api();
    String items = "/v1/tasks/" + run + "/steps/a";
    Waiting.awaitTrue(
        "the reason",
        LIMIT,
        () -> api.get(items).body().findPath("reason").asText().contains("stage"));

    write("late-secret", "x");
    done("secret set late token --file WORK/late-secret");
    done("config set labels.stage late");

    assertThat(done("pipelines follow " + run)).contains("a secret of late changed");
  }

  private static void write(String name, String text) throws IOException {
    Path file = FLEET.fleet().work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  private String detach(String file) {
    String said = done("pipelines run " + file + " --detach").strip();
    return said.substring(said.lastIndexOf(' ') + 1);
  }

  private JsonNode facts(String task) {
    return TestJson.parse(done("describe task " + task + " -o json")).path("facts");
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
