package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Notices when a step reuses results from both before and after an unfinished {@code --rerun}. */
final class ReusedResults {
  private record Result(String item, long startedMs, String unfinishedRerun) {}

  private final List<Result> results = new ArrayList<>();

  /** Takes an item's success; those of the run itself are ignored. */
  void add(String item, Steps.Status success) {
    if (success.startedMs() > 0) {
      results.add(new Result(item, success.startedMs(), success.unfinishedRerun()));
    }
  }

  /** Names the items that the latest unfinished rerun has not reached. */
  Optional<Warnings.Warning> warning(String step) {
    return results.stream()
        .filter(result -> !result.unfinishedRerun().isEmpty())
        .max(Comparator.comparingLong(Result::startedMs))
        .map(this::olderThan)
        .filter(items -> !items.isEmpty())
        .map(
            items ->
                new Warnings.Warning(
                    "step %s mixes the results of an unfinished --rerun with the older results of these items"
                        .formatted(step),
                    items,
                    "run the pipeline with --rerun " + step));
  }

  private List<String> olderThan(Result rerun) {
    return results.stream()
        .filter(result -> !result.unfinishedRerun().equals(rerun.unfinishedRerun()))
        .filter(result -> result.startedMs() < rerun.startedMs())
        .map(Result::item)
        .sorted()
        .toList();
  }
}
