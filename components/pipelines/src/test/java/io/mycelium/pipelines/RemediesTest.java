package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.api.TaskFailedException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes the spelling that an error advises from its message, applies it, and checks the result. */
final class RemediesTest {
  private static final Map<String, Object> DRY = Map.of("dry-run", true);

  /** Only the sample {@code a} gets the file {@code ok}, and only {@code b} a large output. */
  private static final String SAMPLES =
      """
      steps:
        s: {run: c/s, each: input, with: {n: 1, ok: 1}}
        twin: {run: c/twin, each: input, with: {n: 1, ok: 1}}
        part: {run: c/part, each: [s/*/n], item-as: name, with: {1/v: 1, 2/v: 1, 1/ok: 1, 2/ok: 1}}
        only: {run: c/only, each: input, with: {ok: 1}}
        none: {run: c/none, each: input}
        last: {run: c/last, item-as: name, %s}
      outputs: last
      """;

  private static FakeSteps samples() {
    FakeSteps fleet = Runs.fleet(1, "a", "b");
    fleet.writes = (item, file) -> item.startsWith("a") || !file.endsWith("ok");
    return fleet;
  }

  private static String found(String pattern, String message) {
    Matcher advice = Pattern.compile(pattern).matcher(message);
    assertThat(advice.find()).as("%s in: %s", pattern, message).isTrue();
    return advice.group(1);
  }

  /** The first group of a pattern in the error of a run. */
  private static String advice(String pattern, Supplier<Runner> run) {
    TaskFailedException error = catchThrowableOfType(TaskFailedException.class, run::get);
    assertThat(error).isNotNull();
    return found(pattern, String.valueOf(error.getMessage()));
  }

  /** The advice takes the place of the part between the angle brackets. */
  private static String followed(String text, String pattern, Supplier<FakeSteps> fleet) {
    String advice = advice(pattern, () -> Runs.run(text.replaceAll("[<>]", ""), fleet.get()));
    return text.replaceFirst("<.*>", Matcher.quoteReplacement(advice));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          each: [input, <s/*/passed>]                     | write '(.*?)'            | ``
          each: [<s/*/passed>]                            | write '(.*?)'            | ``
          each: [input, <s/*/ok>]                         | '(some .*?)'             | a[a, ok]
          each: [<input/a>, s/*/n]                        | write '(.*?)'            | a[a, n]
          each: [<s/*/ok>]                                | the source as '(.*?)'    | a/ok[ok]
          each: [<only/*/>]                               | the source as '(.*?)'    | a[ok]
          each: [<only/*/*>]                              | the source as '(.*?)'    | a/ok[ok]
          each: [input, <only/*/>]                        | the source as '(.*?)'    | a[a, ok]
          each: input/a, files: [<s/*/ok>]                | the source as '(.*?)'    | a[a, a/ok]
          each: input/a, files: [<s/*/passed>]            | write '(.*?)'            | a[a]
          each: input/a, files: [<none/*/n>]              | write '(.*?)'            | a[a]
          each: [s/*/, <some twin/*/ok>]                  | \\[\\.\\.\\., (.*?)]     | a[n, ok, twin/ok]
          each: [some s/*/, <{gather: some twin/*/ok}>]   | \\[\\.\\.\\., (.*?)]     | a[n, ok, twin/ok]
          each: input/a, files: [s/a/, <some twin/*/ok>]  | \\[\\.\\.\\., (.*?)]     | a[a, a/n, a/ok, twin/a/ok]
          each: [input, <some part/**/ok>]                | the source as '(.*?)'    | a[a, n/1/ok, n/2/ok]
          each: [s/*/n, <some part/**/ok>]               | the source as '(.*?)'    | a/n[1/ok, 2/ok, n]
          each: [<twn>/*/n]                               | Did you mean '(.*?)'     | a/n[n] b/n[n]
          <eahc>: input                                   | Did you mean '(.*?)'     | a[a] b[b]
          """)
  void sourceOfAStep(String fields, String pattern, String tasks) {
    String text = followed(SAMPLES.formatted(fields), pattern, RemediesTest::samples);
    FakeSteps fleet = samples();

    assertThat(Runs.run(text, fleet).warnings()).isEmpty();
    assertThat(Runs.tasks(fleet, "last")).isEqualTo(tasks);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          files: [<'input/*/r'>]       | a/r b/x     | as ('some .*?')   | [a/r]
          files: [<'input/*.{1,2}'>]   | a.1 a.2 b.1 | as ('some .*?')   | [a.1, a.2, b.1]
          files: [<'input/{a,b}'>]     | a           | as ('some .*?')   | [a]
          files: [<input/*.csv>]       | a.csv b.CSV | as ('some .*?')   | [a.csv]
          each: [<input/*.csv>]        | notes       | write ('.*?')     | ``
          each: [x: input/l/*, <x: input/r/*>] | l/a r/a | \\., (.*?)]' | a[other/a, x/a]
          """)
  void sourceOfTheInputs(String fields, String inputs, String pattern, String tasks) {
    Supplier<FakeSteps> given = () -> Runs.fleet(1, inputs.split(" ", -1));
    FakeSteps fleet = given.get();

    var _ =
        Runs.run(followed("steps: {s: {run: c/s, %s}}".formatted(fields), pattern, given), fleet);

    assertThat(Runs.tasks(fleet, "s")).isEqualTo(tasks);
  }

  @Test
  void fileOfARow_thatClashes_movesTheOtherSource() {
    String text =
        "steps: {s: {run: c/s, each: [<input/more/*/>, {rows: input/s.csv, name: n, files: f}]}}";
    FakeSteps fleet = Runs.fleet(1);
    fleet.inputs =
        List.of(
            FakeSteps.file("x", 1),
            FakeSteps.file("more/a/x", 2),
            fleet.stored("s.csv", "n,f\na,x\n"));

    var _ = Runs.run(followed(text, "\\., (.*?)]'", () -> fleet), fleet);

    assertThat(Runs.tasks(fleet, "s")).isEqualTo("a[input/x, x]");
  }

  @Test
  void join_withoutACommonName() {
    String text = "steps: {j: {run: c/j, each: [input/l/*, input/r/*]}}";
    FakeSteps fleet = Runs.fleet(1, "l/a", "l/b", "r/low");
    String field = advice("as in '(files: .*?)'", () -> Runs.run(text, fleet));

    var _ = Runs.run(text.replace(", input/r/*]", "], " + field), fleet);

    assertThat(Runs.tasks(fleet, "j")).isEqualTo("a[a, r/low] b[b, r/low]");
  }

  @Test
  void printedOutputs_thatEachDoesNotName() {
    Supplier<FakeSteps> printing =
        () -> {
          FakeSteps fleet = samples();
          fleet.printedBytes = 5;
          return fleet;
        };
    FakeSteps fleet = printing.get();

    var _ = Runs.run(followed(SAMPLES.formatted("each: <none>"), "as in '(.*?)'", printing), fleet);

    assertThat(Runs.tasks(fleet, "last")).isEqualTo("a/stdout[stdout] b/stdout[stdout]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          files: [s<>]    | [a/n, a/stdout, b/n, b/stdout]
          each: [s/*/<>]  | a[n, stdout] b[n, stdout]
          """)
  void largeStdout_ofOnlySomeItems(String sources, String tasks) {
    String text =
        "steps: {s: {run: c/s, each: input, with: {n: 1, stdout: 1}}, m: {run: c/m, %s}}"
            .formatted(sources);
    FakeSteps fleet = Runs.fleet(1, "a", "b");
    fleet.writes = (item, file) -> item.equals("b") || !file.equals("stdout");
    fleet.writtenBytes = 70_000;
    String source = advice("add the source '(.*?)'", () -> Runs.run(text.replace("<>", ""), fleet));
    fleet.submitted.clear();
    fleet.tasks.keySet().removeIf(task -> task.startsWith("m"));

    var _ = Runs.run(text.replace("<>", ", " + source), fleet);

    assertThat(Runs.tasks(fleet, "m")).isEqualTo(tasks);
  }

  @Test
  void itemsOrFiles_thatLieDeeper() {
    for (String source : List.of("s/<*>/n", "input/<*>")) {
      String text =
          "steps: {s: {run: c/s, each: input/**, with: {n: 1}}, m: {run: c/m, files: %s}}"
              .formatted(source);
      FakeSteps fleet = Runs.fleet(1, "a", "old/b");
      var _ =
          Runs.run(
              followed(text, " use '(.*?)' for any depth", () -> Runs.fleet(1, "a", "old/b")),
              fleet);

      assertThat(Runs.tasks(fleet, "m")).contains("a", "old/b");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          c/b            | [a/x, b/x] | *.txt
          c/b            | [a/x, b]   | x
          c/b, files: a  | [a, b/x]   | x
          """)
  void dryRun_failsForAClashAsTheRunDoes_untilItsAdviceIsFollowed(
      String second, String outputs, String declared) {
    String steps = twoSteps(second);
    FakeSteps fleet = Runs.fleet(1);
    fleet.declaredOutputs = List.of(declared);
    String ofRun = catchThrowable(() -> Runs.run(steps + outputs, Runs.fleet(1))).getMessage();

    assertThatThrownBy(() -> Runs.run(steps + outputs, DRY, fleet))
        .hasMessageContaining("two files would be named 'x'")
        .hasMessage(ofRun);
    assertThat(Runs.run(steps + outputs.replace(", ", ", b: "), DRY, fleet).warnings()).isEmpty();
  }

  /** A declared name may be a folder's, and a step may write nothing or have nothing to do. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          c/a                  | [a, b]     | x
          c/b                  | [a, b]     | x
          c/b                  | [a/*, b/x] | x
          c/b                  | [a/x, b/x] |
          c/b, files: some a/y | [a/x, b/x] | x
          """)
  void dryRun_onlyWarnsOfAClashThatIsNotCertain(
      String second, String outputs, @Nullable String declared) {
    FakeSteps fleet = Runs.fleet(1);
    fleet.declaredOutputs = declared == null ? List.of() : List.of(declared);

    assertThat(Runs.run(twoSteps(second) + outputs, DRY, fleet).warnings())
        .singleElement()
        .asString()
        .contains("a and b both give 'x'");
  }

  private static String twoSteps(String second) {
    return "steps: {a: {run: c/a, with: {x: 1}}, b: {run: %s, with: {x: 2}}}\nstrict: true\noutputs: "
        .formatted(second);
  }

  @Test
  void dryRun_warnsOfOneOperationWithUnknownNames_untilItsAdviceIsFollowed() {
    String steps = twoSteps("c/a");
    FakeSteps fleet = Runs.fleet(1);
    fleet.declaredOutputs = List.of("*.txt");

    assertThat(Runs.run(steps + "[a, b]", DRY, fleet).warnings())
        .singleElement()
        .asString()
        .contains("line 3", "a and b both give the outputs of c/a", "as in 'outputs: [..., b: b");
    assertThat(Runs.run(steps + "[a, b: b]", DRY, fleet).warnings()).isEmpty();
  }

  @Test
  void outputs_thatClashOrLackAnItem() {
    String twice = "steps: {a: {run: c/a, with: {x: 1}}, b: {run: c/b, with: {x: 1}}}\n";
    String folder = advice("outputs: \\[\\.\\.\\., (.*?)]", () -> Runs.run(twice, Runs.fleet(1)));
    Runner apart = Runs.run(twice + "outputs: [a, %s]".formatted(folder), Runs.fleet(1));
    assertThat(Runs.names(apart.outputs())).containsExactly("b/x", "x");

    String filter = "steps: {only: {run: c/only, each: input, with: {ok: 1}}}\n";
    String source = advice("as '(.*?)' in 'outputs'", () -> Runs.run(filter, samples()));
    Runner some = Runs.run(filter + "outputs: " + source, samples());
    assertThat(Runs.names(some.outputs())).containsExactly("a/ok");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          each: input, with: {.mycelium-killed: 1, n: 1} | may be incomplete
          each: input/a                                  | no source reads these inputs: b
          files: input, with: {n: 1, N: 2}               | share the variable
          files: input, with: {chromosomes: 1,2}         | it has no value
          """)
  void unsafeWarning_failsByDefault(String fields, String warning) {
    String text =
        "steps: {s: {run: c/s, %s}, m: {run: c/m, files: optional s}}\n".formatted(fields);
    FakeSteps fleet = samples();
    assertThatThrownBy(() -> Runs.run(text, fleet)).hasMessageContaining(warning);
    assertThat(Runs.tasks(fleet, "m")).isEmpty();

    String lax = text + advice("'(strict: .*?)'", () -> Runs.run(text, fleet));

    assertThat(Runs.run(lax, fleet).warnings()).singleElement().asString().contains(warning);
    assertThatThrownBy(() -> Runs.run(lax, Map.of("strict", true), fleet))
        .hasMessageContaining(warning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          <0.20>      | write (.*?) for a number     | a:=0.20
          <007>       | write (.*?) for a number     | a:=7
          <0.20>      | or (\\S*) for a string       | a:="0.20"
          <False>     | write (.*?) for a boolean    | a=false
          <~>         | write (.*?) for no value     | a:=null
          <>          | write (.*?) for that         | a:=""
          <!!int 1.5> | like (.*?),                  | a:=5e-8
          """)
  void value(String value, String pattern, String argument) {
    String text = "strict: true\nsteps: {s: {run: c/s, with: {a: %s}}}".formatted(value);

    Runner runner = Runs.run(followed(text, pattern, () -> Runs.fleet(1)), Runs.fleet(1));

    assertThat(runner.upstream().step("s").work().arguments()).containsExactly(argument);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          s.<facter>=3   | Did you mean '(.*?)'      | factor=3
          s.<Factor>=3   | Did you mean '(.*?)'      | factor=3
          s.<sead>=3     | Did you mean '(.*?)'      | factor=2 seed=3
          <s.size>=3     | write '(.*?)=             | factor=2 size=3
          <ss>.factor=3  | Did you mean '(.*?)'      | factor=3
          s.<factor=0.20> | write (\\S*) for a number | factor:=0.20
          """)
  void set(String given, String pattern, String arguments) {
    String text = "strict: true\nsteps: {s: {run: c/s, with: {factor: 2}}}";
    FakeSteps fleet = Runs.fleet(1);
    fleet.variables = List.of("MYCELIUM_INPUT_FACTOR", "MYCELIUM_INPUT_SEED");
    String advice =
        advice(pattern, () -> Runs.run(text, Map.of("set", given.replaceAll("[<>]", "")), fleet));
    assertThat(fleet.tasks).isEmpty();

    Runner runner = Runs.run(text, Map.of("set", given.replaceFirst("<.*>", advice)), fleet);

    assertThat(String.join(" ", runner.upstream().step("s").work().arguments()))
        .isEqualTo(arguments);
  }

  @Test
  void misspeltKey_inTheFile() {
    String text = "steps: {s: {run: c/s, with: {%s: 3, other: 1}}}";
    FakeSteps fleet = Runs.fleet(1);
    fleet.variables = List.of("MYCELIUM_INPUT_MIN_LEN");
    String advice =
        advice("Did you mean '(.*?)'", () -> Runs.run(text.formatted("min_lne"), fleet));
    assertThat(fleet.tasks).isEmpty();

    Runner runner = Runs.run(text.formatted(advice), fleet);

    assertThat(runner.upstream().step("s").work().arguments()).contains("min_len=3");
  }
}
