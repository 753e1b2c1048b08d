package io.mycelium.node.bundle;

import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.DeltaSource;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.MeteredSource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.node.api.Metric;
import io.mycelium.node.wiring.NodeContext;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The trusted sources of a node, in the order in which they are asked.
 *
 * @param all the fleet's own folder first
 * @param budgets the budgets of the metered sources
 * @param copies the copies in the configured sources, other than the metered ones and, in a fleet
 *     of several machines, folders, which may be lost with their machine
 */
record TrustedSources(List<Source> all, List<ByteBudget> budgets, SourceCopies copies) {
  /** Opens the sources without connecting. Content that {@code disk} has is not requested. */
  static TrustedSources open(NodeContext context, ComponentDiskCache disk) {
    List<Source> all = new ArrayList<>();
    List<ByteBudget> budgets = new ArrayList<>();
    List<Source> counted = new ArrayList<>();
    all.add(new DirectorySource(context.self().directory().source()));
    for (SourceSettings each : context.settings().sources()) {
      Source source = Sources.open(each);
      if (each.budget().isPresent()) {
        ByteBudget budget =
            new ByteBudget(
                source.id(),
                each.budget().get(),
                context.folders().budgets(),
                InstantSource.system());
        budgets.add(budget);
        source = new MeteredSource(source, budget);
      } else if (!(source instanceof DirectorySource && context.self().address().isAdvertised())) {
        counted.add(source);
      }
      all.add(new DeltaSource(source, disk::contentsLike, System::nanoTime));
    }
    return new TrustedSources(
        List.copyOf(all),
        List.copyOf(budgets),
        new SourceCopies(
            List.copyOf(counted), root -> context.registry().releases(root).size() == 1));
  }

  /** The used and the allowed bytes of each budget. */
  static List<Metric> metrics(List<ByteBudget> budgets) {
    return budgets.stream()
        .flatMap(
            budget ->
                Stream.of(
                    metric(
                        budget,
                        "source_budget_used_bytes",
                        "Bytes downloaded from a source in the current budget period",
                        budget.usedBytes()),
                    metric(
                        budget,
                        "source_budget_bytes",
                        "Bytes that may be downloaded from a source in each budget period",
                        budget.maxBytes())))
        .toList();
  }

  private static Metric metric(ByteBudget budget, String name, String help, long value) {
    Map<String, String> labels = Map.of("source", budget.source().value());
    return new Metric(name, help, Metric.Type.GAUGE, labels, (double) value);
  }
}
