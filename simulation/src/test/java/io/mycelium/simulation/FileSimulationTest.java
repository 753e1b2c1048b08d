package io.mycelium.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The life of stored files on fixed seeds. */
final class FileSimulationTest {
  private static final int SEEDS = 60;

  @Test
  void firstSeeds_withEveryKindOfStep_breakNoInvariant() {
    assertThat(LongStream.rangeClosed(1, 2).mapToObj(FileSimulation::run).flatMap(List::stream))
        .map(line -> line.substring(0, line.indexOf(':')))
        .contains("erase", "copy", "pass", "outage", "job", "seal", "stop", "restore", "old files");
  }

  @Test
  @Tag("simulation")
  void fixedSeeds_breakNoInvariant_andReplayExactly() {
    LongStream.rangeClosed(1, SEEDS).forEach(FileSimulation::run);
    List<String> first = FileSimulation.run(1);
    assertThat(FileSimulation.run(1)).isEqualTo(first);
  }

  @ParameterizedTest
  @Tag("simulation")
  @CsvSource(
      delimiter = ';',
      value = {
        "NEEDED_FILES_STAY; distribution/file/FileDecisions; times.oldestMs(); times.nowMs()",
        "NEEDED_FILES_STAY; node/erasure/FileEraser; pause.accept(CLAIMED_WITHIN); ''",
        "ERASED_FILES_GO; distribution/file/FileFolder; deletions.noteErasure(digest, untilMs); ''",
        "ERASED_FILES_GO; node/erasure/ErasureOrders; others.removeAll(involved); others.clear()"
      })
  void plantedBug_breaksItsInvariant(
      String invariant, String source, String right, String wrong, @TempDir Path classes)
      throws Exception {
    PlantedBug.compile(Path.of(".."), classes, source, right, wrong);
    Path report = classes.resolve("violation");

    ChildSimulation.run(
        classes, List.of(FileSimulation.class.getName(), "" + SEEDS, report.toString()));

    assertThat(report).content().contains(" breaks " + invariant);
  }
}
