package io.mycelium.node.api.usage;

import io.mycelium.actors.step.StepsRecorded.Item;
import io.mycelium.fleet.routes.UsageApi.ItemSpan;
import io.mycelium.fleet.routes.UsageApi.UsageSummaryFacts;
import io.mycelium.node.api.task.TaskAttempts;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The usage of one step, and the items that its time line shows. Thread-safe. */
final class StepUsage {
  private final UsageTally tally = new UsageTally();
  private final Function<String, Optional<TaskAttempts.Run>> tasks;

  /** By the position of the item; all that have ended, and whose position the stride divides. */
  private final Map<Integer, ItemSpan> spans = new HashMap<>();

  private int stride = 1;
  private @Nullable ItemSpan longest;

  StepUsage(Function<String, Optional<TaskAttempts.Run>> tasks) {
    this.tasks = tasks;
  }

  /** Reads further items, which keep their positions from call to call. Blocks. */
  synchronized UsageSummaryFacts facts(List<Item> items, int maxSpans, BooleanSupplier isLate) {
    while (Math.ceilDiv(items.size(), stride) > maxSpans) {
      stride *= 2;
    }
    spans.keySet().removeIf(position -> position % stride != 0);
    tally.count(
        IntStream.range(0, items.size()).filter(position -> !isOpen(items.get(position))),
        position -> ended(position, items.get(position)),
        isLate);
    Stream<ItemSpan> open =
        IntStream.iterate(0, position -> position < items.size(), position -> position + stride)
            .mapToObj(items::get)
            .filter(StepUsage::isOpen)
            .flatMap(item -> read(item).map(run -> span(item, run)).stream());
    return tally.facts(
        (int) items.stream().filter(StepUsage::isReused).count(),
        Stream.of(spans.values().stream(), Stream.ofNullable(longest), open)
            .flatMap(Function.identity())
            .distinct()
            .sorted(Comparator.comparing(ItemSpan::started))
            .toList());
  }

  private static boolean isOpen(Item item) {
    return item.state().equals("running");
  }

  private static boolean isReused(Item item) {
    return item.state().equals("reused");
  }

  private Optional<TaskAttempts.Run> read(Item item) {
    return item.task().isEmpty() ? Optional.empty() : tasks.apply(item.task());
  }

  private Optional<TaskAttempts.Run> ended(int position, Item item) {
    Optional<TaskAttempts.Run> run = read(item);
    if (run.isPresent() && run.get().ended() != null && !isReused(item)) {
      ItemSpan span = span(item, run.get());
      if (position % stride == 0) {
        spans.put(position, span);
      }
      if (longest == null || length(span).compareTo(length(longest)) > 0) {
        longest = span;
      }
    }
    return run;
  }

  private static ItemSpan span(Item item, TaskAttempts.Run run) {
    return new ItemSpan(item.name(), item.task(), item.state(), run.started(), run.ended());
  }

  private static Duration length(ItemSpan ended) {
    return Duration.between(ended.started(), Objects.requireNonNull(ended.ended()));
  }
}
