package io.mycelium.node.api.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mycelium.actors.step.StepsRecorded.Item;
import io.mycelium.fleet.routes.UsageApi.ItemSpan;
import io.mycelium.fleet.routes.UsageApi.UsageSpread;
import io.mycelium.fleet.routes.UsageApi.UsageSummaryFacts;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.runtime.AttemptUsage;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StepUsageTest {
  private int reads;

  /** The name of a task is its duration; one below 100 ms was not sampled. */
  private final StepUsage step =
      new StepUsage(
          task -> {
            reads++;
            long ms = Long.parseLong(task);
            AttemptUsage usage =
                new AttemptUsage(ms, null, ms < 100 ? null : ms, true, true, false);
            return Optional.of(
                new TaskAttempts.Run(Instant.EPOCH, Instant.ofEpochMilli(ms), usage));
          });

  private static Item item(int ms, String state) {
    return new Item("item-" + ms, Integer.toString(ms), state);
  }

  @Test
  void fewItems_giveExactFigures_ofThoseThatHaveThem() {
    UsageSummaryFacts facts =
        step.facts(
            List.of(
                item(10, "ran"),
                item(201, "reused"),
                item(901, "failed"),
                item(5000, "running"),
                new Item("refused", "", "failed")),
            50,
            () -> false);

    assertThat(facts.items()).isEqualTo(4);
    assertThat(facts.reused()).isEqualTo(1);
    assertThat(facts.durationMs()).isEqualTo(new UsageSpread(201, 901, 3, 0, false));
    assertThat(facts.peakMemoryBytes()).isEqualTo(new UsageSpread(551, 901, 2, 2, false));
    assertThat(facts.processorMs()).isNull();
    assertThat(facts.missing()).contains("too short to sample", "never started");
    assertThat(facts.spans()).map(ItemSpan::task).containsExactlyInAnyOrder("10", "901", "5000");
  }

  @Test
  void manyItems_areReadOnce_overSeveralCalls_andFewAreDrawn() {
    List<Item> items = IntStream.rangeClosed(1, 200_000).mapToObj(ms -> item(ms, "ran")).toList();
    assertThat(step.facts(items.subList(0, 40), 50, () -> false).spans()).hasSize(40);
    assertThat(step.facts(items, 50, () -> reads >= 1000))
        .returns(1000, UsageSummaryFacts::items)
        .returns(199_000, UsageSummaryFacts::unread);

    UsageSummaryFacts facts = step.facts(items, 50, () -> false);

    UsageSpread duration = Objects.requireNonNull(facts.durationMs());
    assertThat(reads).isEqualTo(200_000);
    assertThat(facts.unread()).isZero();
    assertThat(duration.max()).isEqualTo(200_000);
    assertThat(duration.median()).isCloseTo(100_000, withinPercentage(1));
    assertThat(duration.approximate()).isTrue();
    assertThat(facts.spans()).hasSizeBetween(25, 51).map(ItemSpan::task).contains("1", "200000");
  }
}
