package io.mycelium.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.RootCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class ThroughputBenchTest {
  @TempDir private Path temp;
  private final StringWriter errors = new StringWriter();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --tasks=0 | --tasks 0 is not within 1 to 100000
          --large=10000 | --large is 10000; use more than the 10000 of --tasks, or 0
          --rest=-1 | --rest -1 is not within 0 to 3600
          --warm-up-tasks=-1 | --warm-up-tasks -1 is not within 0 to 1000000
          --part=h2 | use commands, one-node, restate, three-nodes, cassandra, postgresql
          --launcher=. | --launcher . is not a program
          """)
  void throughput_withABadOption_namesItAtOnce(String option, String message) {
    assertThat(run(option)).isEqualTo(2);
    assertThat(errors.toString()).contains(message);
  }

  @Test
  void throughput_againstAFolderWithoutAProgram_saysSoBeforeAnyPart() {
    assertThat(run("--against=" + temp)).isOne();
    assertThat(errors.toString()).startsWith("mycelium: " + temp).contains("give --against");
  }

  @Test
  @Tag("bench")
  void throughput_withoutRestate_saysHowToInstallItBeforeAnyPart() {
    assertThat(run("--part=one-node,restate")).isEqualTo(1);
    assertThat(errors.toString())
        .contains("npm install --ignore-scripts --prefix " + temp.resolve("build/restate"))
        .doesNotContain("one-node");
  }

  private int run(String option) {
    return new CommandLine(new ThroughputBench(RootCommand::commandLine))
        .setErr(new PrintWriter(errors, true))
        .execute("--home=" + temp, option);
  }
}
