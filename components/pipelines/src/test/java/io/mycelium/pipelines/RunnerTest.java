package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RunnerTest {
  private static final String CHAIN =
      """
      steps:
        pair: {run: c/pair, each: input/*.txt, files: input/key, with: {left: 1, right: 1}}
        join: {run: c/join, each: pair/*/, with: {joined: 1}}
        merge: {run: c/merge, files: [join, pair/*/left], with: {all: 1}}
      outputs: [merge, {parts: join}]
      """;

  private static FakeSteps fleet(long seed, int files) {
    FakeSteps fleet = new FakeSteps(seed);
    fleet.inputs =
        Stream.concat(
                Stream.of(FakeSteps.file("key", 0)).limit(files),
                IntStream.range(0, files).mapToObj(n -> FakeSteps.file(n + ".txt", n)))
            .toList();
    return fleet;
  }

  private static Runner run(String pipeline, FakeSteps fleet, boolean dryRun) {
    Runner runner =
        new Runner(
            Request.read(pipeline.getBytes(StandardCharsets.UTF_8)),
            new Fleet(fleet, fleet),
            dryRun,
            _ -> "");
    runner.run();
    return runner;
  }

  @Test
  void run_inAnyOrderOfEnds_andAfterAnyCrash_hasTheSameTasksAndOutputs() {
    FakeSteps first = fleet(0, 9);
    List<Entry> outputs = run(CHAIN, first, false).outputs();
    assertThat(outputs).hasSize(10).extracting(Entry::name).contains("all", "parts/8.txt/joined");

    for (int seed = 1; seed < 100; seed++) {
      FakeSteps fleet = fleet(seed, 9);
      fleet.callsLeft = 1 + seed % 9;
      assertThatThrownBy(() -> run(CHAIN, fleet, false)).isInstanceOf(CancellationException.class);
      fleet.callsLeft = Integer.MAX_VALUE;

      assertThat(run(CHAIN, fleet, false).outputs()).as("seed %d", seed).isEqualTo(outputs);
      assertThat(fleet.tasks.keySet()).isEqualTo(first.tasks.keySet()).hasSize(19);
      assertThat(fleet.states.values()).containsOnly("succeeded");
    }
  }

  @Test
  void reusedResult_isRecorded_beforeAnyTaskGetsIt() {
    FakeSteps fleet = fleet(1, 1);
    String first = "steps:\n  a: {run: c/a, files: input, with: {out: 1}}\n";
    var _ = run(first, fleet, false);
    fleet.tasks.replaceAll(
        (id, end) -> new Steps.Status(end.state(), id, false, "", end.outputs()));

    var _ = run(first + "  b: {run: c/b, files: a}\n", fleet, false);

    assertThat(fleet.reuseBefore).containsEntry("b", Set.of("a"));
  }

  @Test
  void fanIn_ofMoreFilesThanATaskNames_getsThemAll_andSoDoTheOutputs() {
    FakeSteps fleet = fleet(1, 1_100);

    assertThat(run(CHAIN, fleet, false).outputs())
        .extracting(Entry::name)
        .containsExactly("./list-1", "./list-2");
    assertThat(fleet.submitted.getLast().files()).hasSize(2_200);
  }

  @Test
  void earlierWork_isFoundInLargeGroups_whileNewTasksKeepToTheLimit() {
    String pipeline = "steps: {fit: {run: c/fit, each: input, parallel: 2}}";
    FakeSteps fleet = fleet(1, 1_000);
    var _ = run(pipeline, fleet, false);
    fleet.tasks.keySet().removeIf(task -> task.matches(".*name=50[0-4].txt.*"));
    fleet.cutsAnswers = false;
    fleet.starts = 0;

    assertThat(run(pipeline, fleet, false).steps()).allMatch(StepRun::hasSucceeded);
    assertThat(fleet.submitted).hasSize(1_001 + 5);
    assertThat(fleet.starts).isLessThan(30);
    assertThat(fleet.mostOpen).isEqualTo(2);
  }

  @Test
  void step_opensMoreOfItsShortTasks_unlessItHasALimit() {
    for (String limit : List.of("", ", parallel: 2")) {
      FakeSteps fleet = fleet(1, 1_000);
      fleet.cutsAnswers = false;
      fleet.shortWidth = 128;

      var _ = run("steps: {fit: {run: c/fit, each: input%s}}".formatted(limit), fleet, false);

      assertThat(fleet.mostOpen).isBetween(limit.isEmpty() ? 100 : 2, limit.isEmpty() ? 128 : 2);
    }
  }

  @Test
  void failure_stopsNewTasks_andLetsOpenOnesEnd() {
    FakeSteps fleet = fleet(2, 50);

    assertThatThrownBy(() -> run(CHAIN.replace("c/pair,", "c/fail, parallel: 1,"), fleet, false))
        .hasMessageContaining("step pair failed for");
    assertThat(fleet.mostOpen).isOne();
    assertThat(fleet.tasks).hasSize(1);
    assertThat(fleet.states)
        .isEqualTo(Map.of("pair", "failed", "join", "stopped", "merge", "stopped"));
  }

  @Test
  void globWithoutAMatch_inTheInputs_isRefusedBeforeAnyTask_andInOutputsAfterThem() {
    FakeSteps fleet = fleet(3, 2);
    assertThatThrownBy(() -> run(CHAIN.replace("pair/*/left", "input/*.csv"), fleet, false))
        .hasMessageContainingAll(
            "line 4", "'*.csv' matches none of the files of input, which are 0.txt, 1.txt, key");
    assertThat(fleet.tasks).isEmpty();

    assertThatThrownBy(() -> run(CHAIN.replace("pair/*/left", "pair/left"), fleet, false))
        .hasMessageContaining("which are 0.txt/left");
  }

  @Test
  void twoOutputs_withOneName_areRefused_andTheRemedyWorks() {
    String twice =
        "steps: {a: {run: c/a, with: {x: 1}}, b: {run: c/b, with: {x: 1}}}\noutputs: [a, b]";

    FakeSteps reusing = fleet(4, 0);
    var _ = run(twice, reusing, false);
    assertThatThrownBy(() -> run(twice, reusing, true)).hasMessageContaining("named 'x'");
    assertThatThrownBy(() -> run(twice, fleet(4, 0), false).outputs())
        .hasMessageContaining("line 2")
        .hasMessageContaining(
            "named 'x'; put those of b into a folder, as in 'outputs: [..., b: b]'");
    String equal =
        "steps: {a: {run: c/a, with: {x: 1}}, b: {run: c/a, with: {x: 1}}, c: {run: c/c, %s}}";
    for (String sources : List.of("files: [a, b]", "each: a, files: [b]")) {
      assertThatThrownBy(() -> run(equal.formatted(sources), fleet(4, 0), false))
          .hasMessageContaining("as in 'files: [..., b: b]'");
    }
    assertThat(run(equal.formatted("each: a, files: [a, a/x]"), fleet(4, 0), false).steps())
        .allMatch(StepRun::hasSucceeded);
    assertThat(run(twice.replace("b]", "b: b]"), fleet(4, 0), false).outputs())
        .extracting(Entry::name)
        .containsExactly("b/x", "x");
  }

  @Test
  void stdout_reachesOnlyTheSourcesThatNameIt_andChangesNoOtherTask() {
    for (int seed = 0; seed < 10; seed++) {
      FakeSteps fleet = fleet(seed, 2);
      Runner runner = run(CHAIN.replace("[merge,", "[pair/*/stdout, merge,"), fleet, false);

      assertThat(runner.outputs()).extracting(Entry::name).contains("0.txt/stdout", "1.txt/stdout");
      assertThat(runner.steps()).extracting(step -> step.ran).containsExactly(2, 2, 1);
      assertThat(runner.warnings()).isEmpty();
      assertThat(fleet.submitted.toString()).doesNotContain("stdout");
    }
  }

  @Test
  void omission_stopsTheRunBeforeTheMerge_orIsAWarningWithAllNamesInTheLog() {
    FakeSteps fleet = fleet(6, 1);
    fleet.inputs =
        Stream.concat(
                fleet.inputs.stream(),
                IntStream.range(10, 22).mapToObj(n -> FakeSteps.file("old/" + n + ".txt", n)))
            .toList();
    String nested = CHAIN.replace("input/*.txt", "input/**.txt");

    assertThatThrownBy(() -> run(nested, fleet, false)).hasMessageContaining("old/10.txt");
    assertThat(fleet.tasks.keySet()).noneMatch(task -> task.startsWith("merge"));
    for (boolean dryRun : List.of(true, false)) {
      assertThatThrownBy(() -> run(nested, fleet, dryRun)).hasMessageContaining("old/10.txt");
      assertThat(run(nested + "strict: false", fleet, dryRun).warnings())
          .singleElement()
          .asString()
          .contains("line 4: 'pair/*/left'", "old/19.txt and 2 more", "'**'");
    }
    assertThat(fleet.log).contains("  also: old/20.txt, old/21.txt");
    for (String remedy : List.of("pair/**/left", "some pair/*/left")) {
      assertThat(run(nested.replace("pair/*/left", remedy), fleet, false).warnings()).isEmpty();
    }
  }

  @Test
  void valueThatStaysAString_isAWarning_andFailsAStrictPipelineBeforeAnyTask() {
    String pipeline = "steps: {a: {run: c/a, with: {rate: 0.20}}}";
    FakeSteps fleet = fleet(7, 0);
    fleet.inputs = List.of();

    assertThatThrownBy(() -> run(pipeline + "\nstrict: true", fleet, false))
        .hasMessageContaining("0.20");
    assertThat(fleet.tasks).isEmpty();
    assertThat(run(pipeline, fleet, false).warnings()).singleElement().asString().contains("0.20");
  }

  @Test
  void dryRun_submitsNothing_andCountsWhatWouldRun() {
    FakeSteps fleet = fleet(5, 3);
    var _ = run(CHAIN, fleet, false);
    fleet.tasks.replaceAll(
        (id, task) -> new Steps.Status(task.state(), id, false, "", task.outputs()));
    fleet.inputs = fleet(5, 4).inputs;

    assertThat(run(CHAIN, fleet, true).steps())
        .extracting(step -> step.ran + "/" + step.reused + " " + step.reason)
        .containsExactly("1/3 its input files are new, first for 3.txt", "0/3 ", "0/0 ");
    assertThat(fleet.tasks).hasSize(7);
  }

  @Test
  void secrets_thatChangeDuringARun_giveAWarning_butNotInTheNextRun() {
    String pipeline = "steps: {fit: {run: c/fit, each: input}}";
    FakeSteps fleet = fleet(1, 3);
    fleet.laterSettings = "other";

    assertThat(run(pipeline, fleet, false).warnings())
        .singleElement()
        .asString()
        .contains("a secret of c changed before step fit ended");
    assertThat(run(pipeline, fleet, false).warnings()).isEmpty();
  }

  @Test
  void failure_ofAStepOrOfTheOutputs_hasTheWarnings() {
    String pipeline = "{steps: {a: {run: c/a, with: {rate: 0.20}}}, outputs: a/none}";

    for (String text : List.of(pipeline, pipeline.replace("c/a", "c/fail"))) {
      assertThatThrownBy(() -> run(text, fleet(8, 0), false).outputs())
          .hasMessageContainingAll("\nwarning: ", "0.20 stays a string");
    }
  }

  @Test
  void strictText_isAStrictPipeline() {
    byte[] input = Json.bytes(Map.of("strict", true, "strict-text", CHAIN));

    assertThat(Request.read(input).strictness()).isEqualTo(Strictness.ALL);
  }
}
