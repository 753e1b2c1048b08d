package io.mycelium.node.api.view;

import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.routes.ViewsApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongToIntFunction;

/** The routes for the dashboard's clock and charts. */
public final class ActivityViews {
  private static final int STEPS = 60;

  private ActivityViews() {}

  /** The routes of one node. */
  public static List<Route> over(JournalReader journal, TaskBoard tasks, InstantSource clock) {
    return List.of(
        Route.of(
            ViewsApi.GET_CLOCK,
            _ -> new ViewsApi.NodeClock(clock.instant(), EntityClient.reading(journal::lastIndex))),
        Route.of(
            ViewsApi.GET_TASK_ACTIVITY,
            request -> {
              Instant now = clock.instant();
              Instant from = request.time("since").orElse(now.minus(Duration.ofHours(1)));
              if (!from.isBefore(now)) {
                throw new IllegalArgumentException("since is %s; give a past time".formatted(from));
              }
              String component = request.query("component", "");
              return activity(
                  tasks.select(
                      line ->
                          request.who().mayUse(line.submission().components().getFirst())
                              && (component.isEmpty()
                                  || line.submission().components().contains(component))),
                  from,
                  now);
            }));
  }

  static ViewsApi.TaskActivity activity(List<TaskLine> tasks, Instant from, Instant to) {
    double stepMs = Math.max(1, Duration.between(from, to).toMillis()) / (double) STEPS;
    LongToIntFunction stepOf =
        ms -> Math.clamp((long) ((ms - from.toEpochMilli()) / stepMs), 0, STEPS - 1);
    long[] succeeded = new long[STEPS];
    long[] failed = new long[STEPS];
    long[] open = new long[STEPS + 1];
    for (TaskLine task : tasks) {
      List<TaskLine.Round> rounds = new ArrayList<>(task.earlier().rounds());
      if (task.hasEnded()) {
        rounds.add(task.round());
      } else {
        open[stepOf.applyAsInt(task.round().fromMs())]++;
      }
      for (TaskLine.Round round : rounds) {
        if (round.toMs() >= from.toEpochMilli()) {
          int last = stepOf.applyAsInt(round.toMs());
          succeeded[last] += round.state().equals("succeeded") ? 1 : 0;
          failed[last] += round.state().equals("failed") ? 1 : 0;
          open[stepOf.applyAsInt(round.fromMs())]++;
          open[last + 1]--;
        }
      }
    }
    Arrays.parallelPrefix(open, Long::sum);
    return new ViewsApi.TaskActivity(from, to, steps(succeeded), steps(failed), steps(open));
  }

  private static List<Long> steps(long[] counts) {
    return Arrays.stream(counts, 0, STEPS).boxed().toList();
  }
}
