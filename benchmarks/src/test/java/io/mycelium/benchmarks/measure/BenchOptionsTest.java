package io.mycelium.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

final class BenchOptionsTest {
  private final StringWriter shown = new StringWriter();

  @Test
  void run_showsTheLoadOfTheMachineBesideItsRows() {
    List<Row> rows =
        Row.limited("some", "each", "s", Samples.of(List.of(1.0, 1.5, 2.0, 4.0, 9.0)), 2);

    assertThat(run(rows)).isZero();
    assertThat(shown.toString().lines().map(line -> line.replaceAll(" {2,}", "|")))
        .contains("some|each|s|2.00|-|-|2.00|yes")
        .contains("some|each, least of the rounds|s|1.00|-|-|-|yes")
        .contains("some|each, most of the rounds|s|9.00|-|-|-|yes")
        .contains("some|each, interquartile range|s|2.50|-|-|-|yes")
        .anyMatch(line -> line.startsWith("some|load of the machine before|threads|"))
        .anyMatch(line -> line.startsWith("some|load of the machine after|threads|"));
  }

  @Test
  void run_withoutAnyFigure_doesNotHold() {
    assertThat(run(List.of())).isOne();
  }

  private int run(List<Row> rows) {
    return new CommandLine(new Some(rows)).setOut(new PrintWriter(shown, true)).execute();
  }

  @Command(name = "some")
  private static final class Some implements Callable<Integer> {
    @Mixin private final BenchOptions options = new BenchOptions();
    private final List<Row> rows;

    Some(List<Row> rows) {
      this.rows = rows;
    }

    @Override
    public Integer call() throws Exception {
      return options.run((rounds, progress) -> rows);
    }
  }
}
