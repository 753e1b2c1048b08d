package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing to do is a success, and nothing matched is not. */
final class EmptyStepsTest {
  private static String nightly(String source) {
    return """
      steps:
        scan: {run: c/scan}
        work: {run: c/work, %s, with: {n: 1}}
        pair: {run: c/pair, each: [work/*/, again: work/*/], files: scan/index, with: {m: 1}}
        group: {run: c/group, each: {gather: pair/**/m}, with: {g: 1}}
        merge: {run: c/merge, files: [group, work/*/n], with: {all: 1}}
        report: {run: c/report, files: merge/all}
      outputs: [report, merge/all]
      """
        .formatted(source);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "each: scan",
        "each: scan/*",
        "each: optional scan/*",
        "each: some scan/*.csv",
        "each: scan/*/",
        "each: {gather: scan}",
        "each: {rows: scan/*.csv, name: n}",
        "files: scan/*.csv"
      })
  void firstStep_thatWritesNothing_leavesAllOthersNothingToDo_whateverItPrints(String source) {
    for (int printed : List.of(0, 20, 70_000)) {
      FakeSteps fleet = Runs.fleet(printed);
      fleet.printedBytes = printed;

      Runner runner = Runs.run(nightly(source), Map.of("strict", true), fleet);

      assertThat(fleet.tasks).hasSize(1);
      assertThat(fleet.states.values()).hasSize(6).containsOnly("succeeded");
      assertThat(runner.outputs()).isEmpty();
      assertThat(runner.steps().stream().skip(1))
          .allMatch(step -> step.reason.startsWith("nothing to do"));
    }
  }

  @Test
  void silentStep_hasNoOutputs_exceptForASourceThatNamesStdout() {
    FakeSteps fleet = Runs.fleet(1, "a", "b");
    var _ =
        Runs.run(
            """
            steps:
              quiet: {run: c/quiet, each: input}
              items: {run: c/items, each: quiet/*/}
              all: {run: c/all, files: quiet}
              named: {run: c/named, files: quiet/*/stdout}
              other: {run: c/other, files: [quiet, input/a]}
              anyway: {run: c/anyway, files: optional quiet}
            """
                + "outputs: other",
            fleet);

    assertThat(List.of("items", "all", "named", "other", "anyway"))
        .map(step -> Runs.tasks(fleet, step))
        .containsExactly("", "", "[a/stdout, b/stdout]", "[a]", "[]");
  }

  @Test
  void itemThatPrintsNothing_amongOthersThatPrint_staysAnItem_inAnyOrderOfEnds() {
    String text =
        """
        steps:
          grep: {run: c/grep, each: input, with: {stdout: 1}}
          count: {run: c/count, each: [grep/*/, input], item-as: name, with: {n: 1}}
          late: {run: c/late, each: [input, grep/*/], with: {m: 1}}
        """;
    for (int seed = 0; seed < 30; seed++) {
      FakeSteps fleet = Runs.fleet(seed, "a", "b", "c");
      fleet.writes = (item, file) -> item.equals("b") || !file.equals("stdout");
      var _ = Runs.run(text, fleet);

      assertThat(List.of(Runs.tasks(fleet, "count"), Runs.tasks(fleet, "late")))
          .containsOnly("a[a, stdout] b[b, stdout] c[c, stdout]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"files: count/stdout", "files: count/*/n", "each: count/*/n"})
  void glob_thatMissesWhatTheItemsHavePrinted_isRefused(String source) {
    FakeSteps fleet = Runs.fleet(1, "a", "b");
    fleet.printedBytes = 5;
    String text =
        "steps: {count: {run: c/count, each: input}, sum: {run: c/sum, %s}}".formatted(source);

    assertThatThrownBy(() -> Runs.run(text, fleet))
        .hasMessageContaining("matches none of the files of count, which are a/stdout, b/stdout");
  }

  @Test
  void filter_thatNothingPasses_leavesNothingToDo() {
    for (String sources :
        List.of(
            "each: [input, some check/*/passed]",
            "each: some check/*/passed",
            "files: some check/*/passed")) {
      FakeSteps fleet = Runs.fleet(1, "a", "b");
      var _ =
          Runs.run(
              "steps: {check: {run: c/check, each: input, with: {log: 1}}, deliver: {run: c/d, %s}}"
                  .formatted(sources),
              fleet);

      assertThat(fleet.tasks).hasSize(2);
      assertThat(fleet.states).containsEntry("deliver", "succeeded");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "input/l/*, input/r/*",
        "some input/l/*, input/r/*",
        "input/l/*, some input/r/*",
        "some input/l/*, some input/r/*",
        "input/l/*, optional input/r/*"
      })
  void join_withoutACommonName_isRefused_andAdvisesNoFilter(String sources) {
    FakeSteps fleet = Runs.fleet(1, "l/a", "l/b", "r/low");

    assertThatThrownBy(
            () -> Runs.run("steps: {j: {run: c/j, each: [%s]}}".formatted(sources), fleet))
        .hasMessageContainingAll("no name in common", "a, b", "low")
        .hasMessageNotContaining("some ");
    assertThat(fleet.tasks).isEmpty();
  }
}
