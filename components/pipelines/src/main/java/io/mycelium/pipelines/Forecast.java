package io.mycelium.pipelines;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The forecast of a dry run for one step. */
final class Forecast {
  private static final int MAX_SHOWN = 3;

  private Forecast() {}

  /** The step's row, once the runner has ended. */
  static Map<String, Object> of(StepRun run, Runner runner) {
    Upstream upstream = runner.upstream();
    List<String> changing =
        run.step.needs().stream().filter(step -> !upstream.isWhole(step)).toList();
    Optional<Set<String>> expected =
        run.step.each().isEmpty() ? Optional.of(Set.of("")) : run.expected(upstream);
    Optional<Integer> most = expected.filter(_ -> run.expectsOneEach(upstream)).map(Set::size);
    boolean isKnown = changing.isEmpty() || most.equals(Optional.of(run.ran));
    String why = run.reason;
    if (why.isEmpty() && !isKnown) {
      String items = Names.some(expected.orElse(Set.of()), MAX_SHOWN);
      why =
          runner
              .ownReason(run)
              .orElse(
                  "only if the outputs of %s change%s"
                      .formatted(
                          String.join(" or ", changing), items.isEmpty() ? "" : ", for " + items));
    }
    Object count =
        isKnown
            ? run.ran
            : most.map(items -> "at most " + items)
                .orElse(run.ran == 0 ? "not known yet" : "at least " + run.ran);
    return new HashMap<>(
        Map.of("name", run.step.name(), "would-run", count, "reused", run.reused, "why", why));
  }
}
