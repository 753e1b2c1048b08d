package io.mycelium.node.api.usage;

import io.mycelium.audit.views.UsageView;
import io.mycelium.fleet.routes.UsageApi.ItemSpan;
import io.mycelium.fleet.routes.UsageApi.UsageSummaryFacts;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.runtime.AttemptUsage;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The usage of the items of one job or step, each of which counts once. Thread-safe. */
final class UsageTally {
  private final BitSet read = new BitSet();
  private final Histogram duration = new Histogram();
  private final Histogram processor = new Histogram();
  private final Histogram memory = new Histogram();
  private final Set<String> missing = new TreeSet<>();
  private int unread;

  /**
   * Counts further items, and at least one.
   *
   * @param ended the numbers of all items that have ended
   * @param reader reads the last attempt of an item, and may block
   * @param isLate whether to leave the rest to a later call
   */
  synchronized void count(
      IntStream ended, IntFunction<Optional<TaskAttempts.Run>> reader, BooleanSupplier isLate) {
    int[] open = ended.filter(item -> !read.get(item)).toArray();
    int done = 0;
    while (done < open.length && (done == 0 || !isLate.getAsBoolean())) {
      add(reader.apply(open[done]));
      read.set(open[done++]);
    }
    unread = open.length - done;
  }

  private void add(Optional<TaskAttempts.Run> run) {
    AttemptUsage usage = run.map(TaskAttempts.Run::usage).orElse(null);
    String why =
        run.isEmpty() ? "never started, in a batch, or archived" : UsageView.missing(usage);
    if (why != null) {
      missing.add(why);
    }
    if (usage != null) {
      duration.add(usage.durationMs(), false);
      processor.add(usage.processorMs(), usage.processorSampled());
      memory.add(usage.peakMemoryBytes(), usage.memorySampled());
    }
  }

  /** The figures so far, with the reused items and the spans of a step. */
  synchronized UsageSummaryFacts facts(@Nullable Integer reused, @Nullable List<ItemSpan> spans) {
    return new UsageSummaryFacts(
        read.cardinality(),
        unread,
        reused,
        duration.spread(),
        processor.spread(),
        memory.spread(),
        missing.isEmpty() ? null : String.join("; ", missing),
        spans);
  }
}
