package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sheets, joins, gathering, and the options of one run. */
final class SampleRunsTest {
  private static final String VARIANTS =
      """
      steps:
        align: {run: g/align, each: {rows: input/s.csv, name: sample, files: [fq]}, with: {bam: 1}}
        index: {run: g/index, each: align/*/, with: {bai: 1}}
        split: {run: g/split, each: align/*/, with: {1.bed: 1, 2.bed: 1}}
        call: {run: g/call, each: [split/*/*.bed, align/*/, index/*/], with: {vcf: 1}}
        concat: {run: g/concat, each: {gather: call}, item-as: sample, with: {all: 1}}
        report: {run: g/report, files: [concat, optional input/*.txt], with: {page: 1}}
      """;

  private static FakeSteps fleet(long seed, String... samples) {
    FakeSteps fleet = new FakeSteps(seed);
    give(fleet, samples);
    return fleet;
  }

  private static void give(FakeSteps fleet, String... samples) {
    List<Entry> inputs = new ArrayList<>();
    StringBuilder sheet = new StringBuilder("sample,fq,lane\n");
    for (String sample : samples) {
      sheet.append("%s,reads/%s.fq,007\n".formatted(sample, sample));
      inputs.add(FakeSteps.file("reads/" + sample + ".fq", sample));
    }
    inputs.add(fleet.stored("s.csv", sheet.toString()));
    fleet.inputs = inputs;
    fleet.submitted.clear();
    fleet.tasks.replaceAll(
        (id, task) -> new Steps.Status(task.state(), id, false, "", task.outputs()));
  }

  private static Runner runner(String text, Map<String, Object> options, FakeSteps fleet) {
    Map<String, Object> input = new HashMap<>(options);
    input.put("strict-text", text);
    return new Runner(
        Request.read(Json.bytes(input)),
        new Fleet(fleet, fleet),
        options.containsKey("dry-run"),
        _ -> "");
  }

  private static Runner run(String text, Map<String, Object> options, FakeSteps fleet) {
    Runner runner = runner(text, options, fleet);
    runner.run();
    return runner;
  }

  private static Runner run(String text, FakeSteps fleet) {
    return run(text, Map.of(), fleet);
  }

  /** The files and arguments of each task, by step and item. */
  private static Map<String, String> tasks(FakeSteps fleet) {
    return fleet.submitted.stream()
        .collect(
            Collectors.toMap(
                Steps.Item::name,
                item ->
                    item.files().stream().map(Entry::name).sorted().toList()
                        + " "
                        + new TreeMap<>(item.arguments())));
  }

  @Test
  void rowsJoinAndGather_inAnyOrderOfEnds_giveEachTaskItsOwnFiles() {
    List<Entry> expected = run(VARIANTS, fleet(0, "A", "A1", "B")).outputs();
    for (int seed = 1; seed < 100; seed++) {
      FakeSteps fleet = fleet(seed, "A", "A1", "B");
      Runner runner = run(VARIANTS, fleet);
      assertThat(runner.outputs()).as("seed %d", seed).isEqualTo(expected);
      assertThat(runner.warnings()).isEmpty();
      assertThat(tasks(fleet))
          .hasSize(19)
          .containsEntry("align:A", "[A.fq] {fq=A.fq, lane=007, sample=A}")
          .containsEntry("call:A1/2.bed", "[2.bed, bai, bam] {}")
          .containsEntry("concat:A", "[1.bed/vcf, 2.bed/vcf] {sample=A}")
          .containsEntry("report:", "[A/all, A1/all, B/all] {}");
    }
  }

  @Test
  void newRow_runsItsItemsAndTheMerge_asTheDryRunSays() {
    FakeSteps fleet = fleet(1, "A", "B");
    var _ = run(VARIANTS, fleet);
    give(fleet, "C", "B", "A");
    Runner dry = run(VARIANTS, Map.of("dry-run", true), fleet);
    assertThat(dry.steps())
        .map(step -> Forecast.of(step, dry))
        .map(row -> row.get("would-run") + "|" + row.get("reused") + "|" + row.get("why"))
        .containsExactly(
            "1|2|its items are new or have changed, first for C",
            "at most 1|2|only if the outputs of align change, for C",
            "at most 1|2|only if the outputs of align change, for C",
            "not known yet|4|only if the outputs of split or align or index change, for C",
            "at most 1|2|only if the outputs of call change, for C",
            "at most 1|0|only if the outputs of concat change");
    var _ = run(VARIANTS, fleet);
    assertThat(tasks(fleet))
        .containsOnlyKeys(
            "align:C", "index:C", "split:C", "call:C/1.bed", "call:C/2.bed", "concat:C", "report:");
  }

  @Test
  void keepGoing_finishesTheOtherSamples_andGathersNothingIncomplete() {
    for (int seed = 0; seed < 50; seed++) {
      FakeSteps fleet = fleet(seed, "bad", "A", "B");
      String text = VARIANTS + (seed % 2 == 0 ? "keep-going: true" : "");
      Map<String, Object> options = Map.of("keep-going", seed % 2 != 0);
      assertThatThrownBy(() -> run(text, options, fleet))
          .hasMessageContaining("step align failed for bad");
      assertThat(tasks(fleet)).hasSize(13).containsKeys("concat:A", "concat:B");
      assertThat(fleet.states).containsEntry("align", "failed").containsEntry("report", "stopped");
    }
  }

  @Test
  void keepGoing_afterAnOmission_finishesTheOtherSamples_andMergesNothing() {
    String text =
        """
        keep-going: true
        steps:
          first: {run: c/first, each: input, with: {n: 1}}
          second: {run: c/second, each: first/*/n, parallel: 1, with: {m: 1}}
          merge: {run: c/merge, files: second}
        """;
    for (int seed = 0; seed < 20; seed++) {
      FakeSteps fleet = Runs.fleet(seed, "a", "b", "c");
      fleet.writes = (item, _) -> !item.equals("b");
      assertThatThrownBy(() -> run(text, fleet)).hasMessageContaining("no such file: b");
      assertThat(Runs.tasks(fleet, "second") + Runs.tasks(fleet, "merge"))
          .isEqualTo("a/n[n] c/n[n]");

      assertThat(run(text, Map.of("until", "first"), fleet).warnings()).isEmpty();
    }
  }

  @Test
  void gather_ofASampleWithAFailedPart_neverStarts() {
    String text =
        """
        steps:
          part: {run: g/part, each: input/**, item-as: name, with: {out: 1}}
          whole: {run: g/whole, each: {gather: part}}
        """;
    FakeSteps fleet = new FakeSteps(1);
    fleet.inputs =
        List.of(FakeSteps.file("A/1", 1), FakeSteps.file("A/2", 2), FakeSteps.file("B/1", 3));
    fleet.failing = "A/2";
    assertThatThrownBy(() -> run(text, Map.of("keep-going", true), fleet))
        .hasMessageContaining("failed for A/2");
    assertThat(tasks(fleet)).containsOnlyKeys("part:A/1", "part:A/2", "part:B/1", "whole:B");
  }

  @Test
  void join_withAnItemThatOneSideLacks_isRefusedBeforeAnyTask_andTheRemediesWork() {
    String text = "steps: {j: {run: c/j, each: [%sinput/left/*/, %sinput/right/*/]}}";
    for (String side : List.of("left", "right")) {
      FakeSteps fleet = new FakeSteps(1);
      fleet.inputs =
          List.of(
              FakeSteps.file("left/A/l", 1),
              FakeSteps.file("right/A/r", 2),
              FakeSteps.file(side + "/B/x", 3));
      String other = side.equals("left") ? "right" : "left";
      assertThatThrownBy(() -> run(text.formatted("", ""), fleet))
          .hasMessageContainingAll(
              "'input/%s/*/' has no item for B".formatted(other),
              "'some input/%s/*/'".formatted(other));
      assertThat(fleet.tasks).isEmpty();
      var _ = run(text.formatted("", "").replace("input/" + other, "some input/" + other), fleet);
      assertThat(tasks(fleet)).isEqualTo(Map.of("j:A", "[l, r] {}"));
      if (side.equals("left")) {
        var _ = run(text.formatted("", "optional "), fleet);
        assertThat(tasks(fleet)).containsEntry("j:B", "[x] {}");
      }
    }
  }

  @Test
  void join_ofFilesWithOneName_isRefused_andTheRemediesWork() {
    String twice = VARIANTS.replace("{bai: 1}", "{bam: 2}");
    assertThatThrownBy(() -> run(twice, fleet(1, "A")))
        .hasMessageContaining("as in 'each: [..., index: index/*/]'");
    FakeSteps fleet = fleet(1, "A");
    var _ = run(twice.replace("index/*/]", "index: index/*/]"), fleet);
    assertThat(tasks(fleet)).containsEntry("call:A/1.bed", "[1.bed, bam, index/bam] {}");

    String parts = VARIANTS.replace("{gather: call}", "[align/*/, call/*/]");
    assertThatThrownBy(() -> run(parts, fleet(1, "A"))).hasMessageContaining("'{gather: call/*/}'");
    FakeSteps second = fleet(1, "A");
    var _ = run(parts.replace("call/*/]", "{gather: call/*/}]"), second);
    assertThat(tasks(second)).containsEntry("concat:A", "[1.bed/vcf, 2.bed/vcf, bam] {sample=A}");
  }

  @Test
  void sheet_withAMissingFileOrAClashingColumn_isRefusedBeforeAnyTask() {
    FakeSteps fleet = fleet(1, "A", "B");
    assertThatThrownBy(() -> run(VARIANTS.replace("{bam: 1}", "{Lane: 1}"), fleet))
        .hasMessageContaining("two values for the argument 'lane'");
    assertThatThrownBy(() -> run(VARIANTS.replace("[fq]", "[fq2]"), fleet))
        .hasMessageContainingAll("in the sheet s.csv", "fq2");
    fleet.inputs = List.of(fleet.inputs.getFirst(), fleet.inputs.getLast());
    assertThatThrownBy(() -> run(VARIANTS, fleet))
        .hasMessageContaining("line 3, column 'fq': there is no input file 'reads/B.fq'");
    give(fleet, "A", "B", "C");
    fleet.inputs = List.of(fleet.inputs.getLast());
    assertThatThrownBy(() -> run(VARIANTS, fleet))
        .hasMessageContainingAll("'reads/A.fq'", "also missing: reads/B.fq, reads/C.fq");
    assertThat(fleet.tasks).isEmpty();
  }

  @Test
  void reason_ofAStepThatAlsoReuses_isItsItem_notTheRunBefore() {
    FakeSteps fleet = fleet(1, "A");
    var _ = run(VARIANTS, fleet);
    give(fleet, "B", "A");
    Request request = Request.read(Json.bytes(Map.of("text", VARIANTS)));
    Runner runner = new Runner(request, new Fleet(fleet, fleet), false, _ -> "other arguments");
    runner.run();
    assertThat(runner.upstream().step("index").reason).endsWith("first for B");
    assertThat(runner.upstream().step("report").reason).isEqualTo("other arguments");
  }

  @Test
  void paths_areRelativeToTheSheet() {
    FakeSteps fleet = new FakeSteps(1);
    String text = VARIANTS.replace("input/s.csv", "input/**s.csv");
    String sheet = "sample,fq\nA,../reads/A.fq\n";
    fleet.inputs = List.of(FakeSteps.file("reads/A.fq", 1), fleet.stored("s.csv", sheet));
    assertThatThrownBy(() -> run(text, fleet)).hasMessageContaining("the sheet's folder");
    fleet.inputs = List.of(FakeSteps.file("reads/A.fq", 1), fleet.stored("config/s.csv", sheet));
    assertThat(run(text, fleet).warnings()).isEmpty();
  }

  @Test
  void optionalSource_withOnlyANearMiss_failsTheRun() {
    FakeSteps fleet = fleet(1, "A");
    fleet.inputs.add(FakeSteps.file("known.TXT", 1));
    assertThatThrownBy(() -> run(VARIANTS, fleet)).hasMessageContaining("upper-case");
  }

  @Test
  void until_runsOnlyWhatItsStepsNeed_andTheirFilesAreTheOutputs() {
    FakeSteps fleet = fleet(1, "A");
    Runner runner = run(VARIANTS, Map.of("until", List.of("index")), fleet);
    assertThat(runner.outputs()).extracting(Entry::name).containsExactly("A/bai");
    assertThat(tasks(fleet)).containsOnlyKeys("align:A", "index:A");
    assertThat(run(VARIANTS, Map.of("until", List.of("index", "align")), fleet).outputs())
        .extracting(Entry::name)
        .containsExactly("align/A/bam", "index/A/bai");
  }

  @Test
  void set_replacesAnArgument_andWarnsOfAString() {
    Runner runner =
        runner(VARIANTS, Map.of("set", List.of("call.vcf:=[2]", "align.bam=0.20")), fleet(1, "A"));
    assertThat(runner.upstream().step("call").work().arguments()).containsExactly("vcf:=[2]");
    assertThat(runner.warnings())
        .singleElement()
        .asString()
        .contains("stays a string", "bam:=0.20");
  }

  @Test
  void rerun_isAnnouncedEvenIfItsStepIsNotReached_butNotByADryRun() {
    String text = "steps: {a: {run: c/fail}, b: {run: c/b, files: a}}";
    FakeSteps fleet = new FakeSteps(1);
    var _ = run(text, Map.of("rerun", "b", "dry-run", true), fleet);
    assertThat(fleet.announced).isEmpty();

    assertThatThrownBy(() -> run(text, Map.of("rerun", "b"), fleet))
        .hasMessageContaining("step a failed");
    assertThat(fleet.announced).containsExactly("b");
  }

  @Test
  void options_withAnUnknownStep_areRefused() {
    for (String option : List.of("until", "rerun", "set")) {
      String value = option.equals("set") ? "cal.x=1" : "cal";
      assertThatThrownBy(() -> runner(VARIANTS, Map.of(option, List.of(value)), fleet(1)))
          .hasMessageContainingAll("--" + option, "Did you mean 'call'?");
    }
    assertThatThrownBy(() -> runner(VARIANTS, Map.of("until", "align", "rerun", "call"), fleet(1)))
        .hasMessageContaining("--until stops before the step 'call'");
    assertThatThrownBy(() -> runner("steps: {a: {run: c/a}}", Map.of("set", "a.x=1"), fleet(1)))
        .hasMessageContaining("--set a.x: the step has no such argument");
    assertThatThrownBy(() -> runner(VARIANTS, Map.of("set", List.of("call=1")), fleet(1)))
        .hasMessageContaining("STEP.KEY=VALUE");
  }

  @Test
  void manySamples_areAllGathered() {
    FakeSteps fleet =
        fleet(1, IntStream.range(0, 1_200).mapToObj(n -> "s" + n).toArray(String[]::new));
    assertThat(run(VARIANTS.replace("run:", "parallel: 200, run:"), fleet).steps())
        .extracting(step -> step.ran + step.reused)
        .containsExactly(1_200, 1_200, 1_200, 2_400, 1_200, 1);
  }
}
