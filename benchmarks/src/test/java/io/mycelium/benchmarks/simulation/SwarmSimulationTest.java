package io.mycelium.benchmarks.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.simulation.SwarmScenario.Bundle;
import io.mycelium.benchmarks.simulation.SwarmScenario.Links;
import io.mycelium.benchmarks.simulation.SwarmScenario.Origin;
import io.mycelium.benchmarks.simulation.SwarmScenario.Trouble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The scheduler is held to its gates in virtual time, so that no result depends on this machine.
 */
@Tag("simulation")
class SwarmSimulationTest {
  private static final int NODES = 32;
  private static final long SEED = 1;
  private static final SwarmScenario SWARM = SwarmScenario.of(NODES, SEED);

  private static SwarmFigures run(SwarmScenario scenario) {
    SwarmFigures figures = SwarmSimulation.run(scenario);
    assertThat(figures.finished()).as("%s: %s", scenario, figures).isEqualTo(figures.expected());
    return figures;
  }

  @Test
  void swarm_thatNeedsAllUploads_isNearTheBoundWithOneCopyFromTheSource() {
    SwarmFigures figures = run(SWARM);

    assertThat(figures.efficiency()).as("%s", figures).isBetween(0.85, 1.0);
    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.05);
    assertThat(figures.tail()).as("%s", figures).isLessThan(1.15);
    assertThat(figures.duplicateShare()).as("%s", figures).isLessThan(0.02);
  }

  @Test
  void coldNodes_onAFastNetwork_takeAboutOneCopyFromTheSource() {
    Links fast =
        new Links(125_000_000, 125_000_000, Duration.ofNanos(200_000), Duration.ofMillis(1));

    SwarmFigures figures =
        run(
            SwarmScenario.of(16, SEED)
                .withBundle(new Bundle(512, 1 << 18))
                .withLinks(fast)
                .withArrival(Duration.ofSeconds(1)));

    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.2);
  }

  @Test
  void swarm_whoseBundleOneNodeHas_takesAboutOneCopyFromThatNode() {
    SwarmFigures figures = run(SWARM.withOrigin(Origin.NODE));

    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.08);
    assertThat(figures.efficiency()).as("%s", figures).isBetween(0.8, 1.0);
  }

  @Test
  void swarm_whoseUplinksAreSlow_getsItsChunksThoughManyShareOne() {
    Links slow = new Links(500_000, 500_000, Duration.ofMillis(10), Duration.ofMillis(10));

    run(SWARM.withOrigin(Origin.NODE).withBundle(new Bundle(16, 1 << 20)).withLinks(slow));
  }

  @Test
  void nodesWithSlowLinks_takeAboutOneCopyFromAFastSource() {
    Links slow = new Links(1_000_000, 10_000_000, Duration.ofMillis(5), Duration.ofMillis(10));

    SwarmFigures figures = run(SWARM.withBundle(new Bundle(512, 1 << 17)).withLinks(slow));

    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.1);
    assertThat(figures.efficiency()).as("%s", figures).isBetween(0.8, 1.0);
  }

  @Test
  void nodesThatTakeSecondsForAChunk_leaveTheirLastOnesToEachOther() {
    Links slow = new Links(500_000, 25_000_000, Duration.ofMillis(2), Duration.ofMillis(15));

    SwarmFigures figures =
        run(SwarmScenario.of(16, SEED).withLinks(slow).withArrival(Duration.ofSeconds(20)));

    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.15);
    assertThat(figures.efficiency()).as("%s", figures).isBetween(0.8, 1.0);
  }

  @Test
  void siteWhoseLinkIsSlow_getsItsBundleThoughManyWaitForMinutesForAChunk() {
    Links site = new Links(25_000_000, 400_000, Duration.ofMillis(1), Duration.ofMillis(20));

    SwarmFigures figures =
        run(SwarmScenario.of(64, SEED).withBundle(new Bundle(128, 1 << 20)).withLinks(site));

    assertThat(figures.finished()).isEqualTo(64);
    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 1.25);
  }

  @Test
  void zones_takeOneCopyEachAtMost() {
    SwarmFigures figures = run(SWARM.withZones(4));

    assertThat(figures.sourceCopies()).as("%s", figures).isBetween(1.0, 4.2);
    assertThat(figures.sourceCopies() + figures.distantCopies())
        .as("%s", figures)
        .isBetween(4.0, 4.4);
  }

  @Test
  void liars_costTimeButNoByteIsKept() {
    SwarmFigures honest = run(SWARM);
    SwarmFigures figures = run(SWARM.withTrouble(new Trouble(0.2, 0)));

    assertThat(figures.badChunks()).isPositive();
    assertThat(figures.last())
        .as("%s", figures)
        .isLessThan(honest.last().multipliedBy(13).dividedBy(10));
  }

  @Test
  void deaths_leaveNobodyWithoutTheBundle() {
    SwarmFigures figures = run(SWARM.withTrouble(new Trouble(0, 0.25)));

    assertThat(figures.expected()).isEqualTo(NODES * 3 / 4);
    assertThat(figures.sourceCopies()).as("%s", figures).isLessThan(1.3);
  }

  @Test
  void largeSwarm_takesAsManyStepsForEachNode() {
    SwarmScenario small = SwarmScenario.of(64, SEED).withBundle(new Bundle(64, 1 << 20));
    SwarmScenario large = SwarmScenario.of(1_024, SEED).withBundle(small.bundle());

    double steps = run(small).events() / 64.0;

    assertThat(run(large).events() / 1_024.0).isLessThan(1.15 * steps);
  }

  @Test
  void progress_isToldAtEachTenth() {
    List<Integer> told = new ArrayList<>();

    SwarmSimulation.run(SWARM.withBundle(new Bundle(64, 1 << 20)), told::add);

    assertThat(told).containsExactly(10, 20, 30, 40, 50, 60, 70, 80, 90, 100);
  }

  @Test
  void sameSeed_givesTheSameFigures() {
    SwarmScenario small = SWARM.withBundle(new Bundle(64, 1 << 20));

    assertThat(run(small)).isEqualTo(run(small));
  }
}
