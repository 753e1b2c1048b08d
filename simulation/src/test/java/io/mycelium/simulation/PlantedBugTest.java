package io.mycelium.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulation finds a bug that was planted in the product. */
@Tag("slow")
final class PlantedBugTest {
  @Test
  void plantedBug_isFoundAndShrunkToAScenarioThatReplays(@TempDir Path classes) throws Exception {
    PlantedBug.SKIPPED_RELEASE.compile(Path.of(".."), classes);
    List<String> output = ChildSimulation.run(classes, "--seed=1");
    assertThat(output.getFirst()).startsWith("seed 1 breaks FLAWLESS");
    assertThat(output).anyMatch(line -> line.contains("component.lease-granted"));

    String printed =
        output.stream().dropWhile(line -> !line.startsWith("#")).collect(Collectors.joining("\n"));
    assertThat(Scenario.parse(printed).steps()).isEmpty();
    Path file = Files.writeString(classes.resolve("scenario.txt"), printed);
    assertThat(ChildSimulation.run(classes, "--replay=" + file))
        .isEqualTo(output.subList(2, output.size()));
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING_ATTEMPT_COUNTS_AS_PAUSED, planned-restart, NO_OVERLAP",
    "RUNNER_DENIES_A_FOUND_PROGRAM, lost-offers, NO_REPEATED_WORK"
  })
  void bugOfAdoption_breaksItsInvariant(
      PlantedBug bug, String scenario, String invariant, @TempDir Path classes) throws Exception {
    bug.compile(Path.of(".."), classes);

    assertThat(
            ChildSimulation.run(
                classes, "--replay=src/test/resources/scenarios/%s.txt".formatted(scenario)))
        .anyMatch(line -> line.startsWith("# " + invariant));
  }

  @Test
  void plantedBugs_stillFitTheSources(@TempDir Path classes) throws IOException {
    for (PlantedBug bug : PlantedBug.values()) {
      bug.compile(Path.of(".."), classes);
    }
  }
}
