package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Steps;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReusedResultsTest {
  /** Each result is an item, its start, and its unfinished rerun. The run's own start at 0. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a:1: b:2:           | ''
          a:5:r b:6:r         | ''
          a:5:r b:0: c:7:     | ''
          c:2: a:5:r b:1:     | b c
          a:8:later b:5:first | b
          """)
  void results_fromBeforeAnUnfinishedRerun_areNamed(String results, String named) {
    ReusedResults reused = new ReusedResults();
    for (String result : results.split(" ", -1)) {
      String[] parts = result.split(":", -1);
      reused.add(
          parts[0],
          new Steps.Status(
              Steps.State.SUCCEEDED,
              "t",
              false,
              "",
              List.of(),
              Long.parseLong(parts[1]),
              parts[2]));
    }

    assertThat(reused.warning("s").map(warning -> String.join(" ", warning.names())).orElse(""))
        .isEqualTo(named);
  }
}
