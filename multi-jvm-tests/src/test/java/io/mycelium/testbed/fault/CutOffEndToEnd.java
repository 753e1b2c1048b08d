package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Ticks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that is frozen or in the minority: when its tasks and their programs really stop. */
@Tag("faults")
final class CutOffEndToEnd {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration CONTINUATION = Duration.ofSeconds(18);

  /** The least time after which the cluster removes a silent member. */
  private static final Duration REMOVAL = Duration.ofSeconds(12);

  @RegisterExtension static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet());

  private final Fleet fleet = FLEET.fleet();
  private final Ticks ticks = new Ticks(fleet.work().resolve("ticks"));

  @BeforeAll
  static void publish() {
    Ticks.publish(FLEET.fleet());
  }

  /** Waits for the ticks of this attempt, or of a later one if this one never ran. */
  private LongSummaryStatistics attempt(String file, long attempt) {
    return Waiting.awaitPresent(
        "attempt %d in %s".formatted(attempt, file),
        Waiting.LIMIT,
        () -> ticks.of(file).tailMap(attempt).values().stream().findFirst());
  }

  @Test
  void frozenNode_losesItsPrograms_exceptThoseThatContinueForTheirTime() {
    FleetNode victim = fleet.node("node-2");
    TaskOrder kept = ticks.withProgram("kept", LONG).withOption("on-cut-off", "" + CONTINUATION);
    fleet.tasks().awaitProgress(fleet.tasks().submit(kept.on(victim)));
    fleet.tasks().submit(ticks.withProgram("stopped", LONG).on(victim));
    attempt("kept.program", 1);
    attempt("stopped.program", 1);
    long pid = victim.pid();

    long frozenAt = InstantSource.system().millis();
    victim.freeze();

    fleet
        .tasks()
        .await(
            "kept",
            "held",
            Waiting.LIMIT,
            task -> task.path("reason").asText().contains("attempt 1 may continue"));
    attempt("stopped.program", 2);
    assertThat(victim.pid()).isNotEqualTo(pid);
    assertThat(attempt("stopped.program", 1).getMax()).isLessThan(frozenAt + REMOVAL.toMillis());
    attempt("kept.program", 2);
    for (String file : List.of("kept", "kept.program")) {
      assertThat(attempt(file, 1).getMax() - frozenAt)
          .as(file)
          .isBetween(CONTINUATION.toMillis() - 3_000, CONTINUATION.toMillis() + 2_000);
    }
    assertThat(ticks.overlaps(_ -> false)).isEmpty();
    fleet.tasks().cancel("kept");
    fleet.tasks().cancel("stopped");
  }

  @Test
  void minority_stopsItsTasksBeforeItCanBeRemoved_andRejoins() {
    FleetNode alone = fleet.node("node-3");
    fleet.tasks().awaitProgress(fleet.tasks().submit(ticks.task("alone", LONG).on(alone)));
    long pid = alone.pid();

    long cutAt = InstantSource.system().millis();
    fleet.others(alone).forEach(FleetNode::freeze);
    Waiting.awaitTrue("the end of " + alone, Waiting.LIMIT, () -> ProcessHandle.of(pid).isEmpty());
    fleet.others(alone).forEach(FleetNode::thaw);

    attempt("alone", 2);
    assertThat(attempt("alone", 1).getMax()).isLessThan(cutAt + REMOVAL.toMillis());
    assertThat(alone.directory().resolve("node.log"))
        .content()
        .contains("no majority of the cluster has answered it for 10 s");
    fleet.tasks().cancel("alone");
  }
}
