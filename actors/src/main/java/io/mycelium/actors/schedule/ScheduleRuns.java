package io.mycelium.actors.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runs of a schedule.
 *
 * @param open the runs that are due and have not ended, oldest first
 * @param past the latest runs that ended or were skipped, oldest first
 * @param triggered the number of manual runs under this name, also before a removal
 * @param triggers the latest of them, by which a repeated request is recognised
 */
public record ScheduleRuns(
    List<String> open, List<Past> past, long triggered, List<ScheduleEvent.Triggered> triggers) {
  static final ScheduleRuns NONE = new ScheduleRuns(List.of(), List.of(), 0, List.of());

  private static final int MAX_PAST = 10;

  /** A run whose outcome is {@code succeeded}, {@code failed} or {@code skipped}. */
  public record Past(String run, String outcome, String reason) {}

  /** The run that the request with this trace has triggered. */
  public Optional<String> triggeredBy(String trace) {
    return triggers.stream()
        .filter(each -> each.trace().equals(trace))
        .map(ScheduleEvent.Triggered::run)
        .findFirst();
  }

  ScheduleRuns opened(String run) {
    return new ScheduleRuns(
        Stream.concat(open.stream(), Stream.of(run)).distinct().toList(),
        past,
        triggered,
        triggers);
  }

  ScheduleRuns opened(ScheduleEvent.Triggered trigger) {
    return new ScheduleRuns(
            open, past, triggered + 1, latest(triggers, trigger, ScheduleDecisions.MAX_OPEN_RUNS))
        .opened(trigger.run());
  }

  /** The last run that has ended, if it is among the past ones. */
  public Optional<Past> lastEnded() {
    return past.reversed().stream().filter(run -> !run.outcome().equals("skipped")).findFirst();
  }

  /** Skipped runs do not push out the last one that has ended. */
  ScheduleRuns noted(Past run) {
    List<Past> all = new ArrayList<>(past);
    all.add(run);
    if (all.size() > MAX_PAST) {
      boolean othersAreSkipped =
          all.stream().skip(1).allMatch(each -> each.outcome().equals("skipped"));
      all.remove(othersAreSkipped && lastEnded().isPresent() ? 1 : 0);
    }
    return new ScheduleRuns(open, List.copyOf(all), triggered, triggers);
  }

  ScheduleRuns closed(Past run) {
    return new ScheduleRuns(
            open.stream().filter(each -> !each.equals(run.run())).toList(),
            past,
            triggered,
            triggers)
        .noted(run);
  }

  ScheduleRuns cleared() {
    return new ScheduleRuns(List.of(), List.of(), triggered, List.of());
  }

  private static <T> List<T> latest(List<T> earlier, T last, int limit) {
    return Stream.concat(earlier.stream().skip(earlier.size() < limit ? 0 : 1), Stream.of(last))
        .toList();
  }
}
