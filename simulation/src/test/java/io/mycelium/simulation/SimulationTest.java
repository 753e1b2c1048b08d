package io.mycelium.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed seeds, and the scenarios of the bugs that were mended. */
final class SimulationTest {
  private static final int SEEDS = 120;

  static List<Path> scenarios() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/scenarios"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  @Tag("slow")
  void scenario_ofAMendedBug_breaksNoInvariant(Path file) throws IOException {
    Simulation.Result result = Simulation.run(Scenario.parse(Files.readString(file)));
    assertThat(result.violation()).isEmpty();
    assertThat(result.faults()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"full-disk", "busy-node"})
  @Tag("slow")
  void job_withAWorkerWithoutRoom_movesItsItemsAndEndsWell(String fault) {
    Simulation.Result result =
        Simulation.run(
            Scenario.parse(
                """
                seed 1 nodes 1 workers 2
                at 20000 %1$s n1 for 120000 x1
                at 20000 %1$s n2 for 120000 x1
                at 20001 job tool for 1000 x8
                """
                    .formatted(fault)));

    assertThat(result.violation()).isEmpty();
    assertThat(result.faults()).isNotEmpty();
    assertThat(result.story().lines())
        .noneMatch(line -> line.contains("task.failed"))
        .anyMatch(line -> line.matches(".*attempt [2-9] of job.* runs on n3"));
  }

  @ParameterizedTest
  @CsvSource({"tool, 0", "lib, 1"})
  @Tag("slow")
  void newVersion_restartsALongJavaTask_butNoProgram(String component, int restarts) {
    Simulation.Result result =
        Simulation.run(
            Scenario.parse(
                """
                seed 1 nodes 1
                at 20000 task %1$s for 700000 x1
                at 30000 publish %1$s for 1000000 x1
                at 31000 task %1$s for 1000 x1
                """
                    .formatted(component)));

    assertThat(result.violation()).isEmpty();
    assertThat(result.story().lines())
        .anyMatch(line -> line.contains("replaced by 1.3.0"))
        .filteredOn(line -> line.contains("task.attempt-lost"))
        .hasSize(restarts);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "crash n1 for 1",
        "crash n2 for 1",
        "restart n2 for 1",
        "partition n2 for 30000",
        "partition n1 for 600000"
      })
  @Tag("slow")
  void programs_ofTasksAndResidents_outliveAFaultInTheirFirstAttempts(String fault) {
    Simulation.Result result =
        Simulation.run(
            Scenario.parse(
                """
                seed 1 nodes 1 workers 1
                at 10000 program app for 40000 x1
                at 11000 program app for 40000 x1
                at 12000 resident app for 1 x1
                at 70000 %s x2
                """
                    .formatted(fault)));

    assertThat(result.violation()).isEmpty();
    assertThat(String.join("\n", result.story().lines()))
        .contains("task.adopted", " resumes on ")
        .doesNotContain("task.attempt-lost", "resident.app.3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "crash n1 for 1",
        "crash n2 for 1",
        "restart n1 for 1",
        "power-off n1 for 40000",
        "pause n1 for 20000",
        "store-away * for 5000",
        "fail-write component.lease-shared for 5000",
        "unsure-write component.lease-shared for 5000",
        "crash-at-write component.lease-shared for 5000",
        "move-shards Component for 1",
        "passivate Component for 1"
      })
  @Tag("slow")
  void items_underASharedLease_breakNoInvariantInAFault(String fault) {
    Simulation.Result result =
        Simulation.run(
            Scenario.parse(
                """
                seed 1 nodes 1 workers 1
                at 20000 job tool for 10 x5
                at 30000 job tool for 10 x5
                at 30001 job tool for 10 x5
                at 30002 job tool for 10 x5
                at 30003 job tool for 100000 x5
                at 30004 job tool for 100000 x5
                at 30300 %s x1
                at 400000 seal * for 1 x1
                """
                    .formatted(fault)));

    assertThat(result.violation()).isEmpty();
    assertThat(result.faults()).isNotEmpty();
    assertThat(result.story().lines()).anyMatch(line -> line.contains("fleet.shared-"));
  }

  /** Each once left a bundle on a disk, with the kinds of steps that there were then. */
  @ParameterizedTest
  @ValueSource(longs = {2650, 2727})
  @Tag("slow")
  void seed_ofAMendedBug_breaksNoInvariant(long seed) {
    Scenario all = Scenario.of(seed);
    List<Step> steps =
        all.steps().stream().filter(is -> is.action().compareTo(Action.DROP_LINKS) <= 0).toList();

    assertThat(Simulation.run(all.with(steps)).violation()).isEmpty();
  }

  @Test
  @Tag("slow")
  void requests_withoutFaults_reachTheEffectsThatInvariantsJudge() {
    Simulation.Result result =
        Simulation.run(
            Scenario.parse(
                """
                seed 1 nodes 3 workers 2
                at 10000 job tool for 1000 x1
                at 10000 canary * for 2 x1
                at 10000 reuse * for 2 x1
                at 10000 upload app for 1 x1
                at 10000 secret app for 1 x1
                at 10000 copied-token * for 20000 x2
                at 10000 rotate-root * for 1 x1
                at 10000 swap app for 5000 x1
                at 16000 swap lib for 5000 x1
                at 22000 swap tool for 5000 x1
                at 28000 swap app for 5000 x1
                at 34000 swap lib for 5000 x1
                at 40000 swap tool for 5000 x1
                at 46000 swap app for 5000 x1
                at 52000 swap lib for 5000 x1
                at 58000 swap tool for 5000 x1
                at 20000 replace-key * for 1 x2
                at 20000 replace-worker * for 5000 x1
                at 150000 seal * for 1 x1
                """));

    assertThat(result.violation()).isEmpty();
    assertThat(String.join("\n", result.story().lines()))
        .contains(
            "Release|web release.rollout-ended {stage:DONE",
            " is reused",
            "a group of files is stored",
            "the key for secrets is replaced",
            "token.revoked",
            "token.expired",
            "key-value.deleted",
            "KeyValue|app gets a base",
            "Task|job.job-10000.1 is removed from the journal",
            "fleet.worker-forgotten {node:n5",
            "Node|n5 is removed from the journal",
            "Node|n6 node.started");
  }

  @Test
  @Tag("simulation")
  void fixedSeeds_withEveryKindOfFault_breakNoInvariant() {
    // These need workers.
    Set<Action> injected = EnumSet.of(Action.DROP_LINKS, Action.REPLACE_WORKER);
    Iterator<Simulation.Result> runs = Simulation.runsFrom(1, 4, false);
    for (int seed = 1; seed <= SEEDS; seed++) {
      Simulation.Result result = runs.next();
      assertThat(result.violation()).as("./mycelium simulate --seed %d", seed).isEmpty();
      injected.addAll(result.faults().keySet());
    }
    assertThat(injected)
        .containsExactlyElementsOf(Stream.of(Action.values()).filter(Action::isFault).toList());
  }

  @Test
  @Tag("slow")
  void fixedSeeds_withWorkers_breakNoInvariant() {
    Iterator<Simulation.Result> runs = Simulation.runsFrom(1, 4, true);
    List<String> story = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS / 4; seed++) {
      Simulation.Result result = runs.next();
      assertThat(result.violation()).as("./mycelium simulate --workers --seed %d", seed).isEmpty();
      if (result.scenario().nodes() == 3) {
        result.story().lines().forEach(story::add);
      }
    }
    assertThat(story)
        .anyMatch(line -> line.endsWith("runs on n5"))
        .anyMatch(line -> line.endsWith("the link of n5 is dropped"))
        .anyMatch(line -> line.endsWith("n5 halts at the end of its lease"));
  }

  @Test
  @Tag("slow")
  void seeds_inAnotherJvm_replayExactly(@TempDir Path empty) throws Exception {
    String output = String.join("\n", ChildSimulation.run(empty, "--seed=1", "--minutes=0.15"));
    Matcher summary = Pattern.compile("seeds 1 to (\\d+): .*(fingerprint \\w+)").matcher(output);
    assertThat(summary.find()).as(output).isTrue();

    Totals here = new Totals(1);
    while (here.nextSeed() <= Long.parseLong(summary.group(1))) {
      here.add(Simulation.run(Scenario.of(here.nextSeed())));
    }
    assertThat(here.toString()).endsWith(summary.group(2));
  }
}
