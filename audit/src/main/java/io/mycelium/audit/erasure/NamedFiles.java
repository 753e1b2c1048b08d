package io.mycelium.audit.erasure;

import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored files, and the lists of them, that an event names.
 *
 * <p>INVARIANT: no switch here has a default branch. A new event must not compile until it is
 * handled, or its files would expire while needed, and escape erasure.
 *
 * @param produced outputs and logs
 */
public record NamedFiles(List<TaskFile> inputs, List<TaskFile> produced) {
  private static final NamedFiles NONE = new NamedFiles(List.of(), List.of());

  /** The files in an event of a task. */
  public static NamedFiles in(TaskEvent event) {
    return switch (event) {
      case TaskEvent.Submitted first -> new NamedFiles(first.body().work().files(), List.of());
      case TaskEvent.PredecessorSucceeded done -> new NamedFiles(done.inputs(), List.of());
      case TaskEvent.LogKept kept -> new NamedFiles(List.of(), List.of(kept.log()));
      case TaskEvent.Succeeded end -> leftBy(end.files());
      case TaskEvent.Failed end -> leftBy(end.files());
      case TaskEvent.Cancelled end -> leftBy(end.files());
      case TaskEvent.Placed _,
          TaskEvent.Running _,
          TaskEvent.Rebound _,
          TaskEvent.AttemptLost _,
          TaskEvent.AttemptFailed _,
          TaskEvent.Retried _,
          TaskEvent.IsolationRaised _,
          TaskEvent.Held _,
          TaskEvent.Adoptable _,
          TaskEvent.Paused _,
          TaskEvent.Adopted _,
          TaskEvent.Preferred _,
          TaskEvent.CancelRequested _,
          TaskEvent.StaleRefused _ ->
          NONE;
    };
  }

  private static NamedFiles leftBy(@Nullable AttemptFiles attempt) {
    return attempt == null
        ? NONE
        : new NamedFiles(
            List.of(),
            Stream.concat(attempt.outputs().stream(), Stream.ofNullable(attempt.log())).toList());
  }

  /** The plan in an event of a job, which names files in no other way. */
  public static Optional<JobPlan> planIn(JobEvent event) {
    return switch (event) {
      case JobEvent.Submitted first -> Optional.of(first.plan());
      case JobEvent.ItemsEnded _,
          JobEvent.Resized _,
          JobEvent.CancelRequested _,
          JobEvent.Ended _,
          JobEvent.ItemRetried _,
          JobEvent.Retried _ ->
          Optional.empty();
    };
  }

  /** The plan in an event of a schedule, which names files in no other way. */
  public static Optional<JobPlan> planIn(ScheduleEvent event) {
    return switch (event) {
      case ScheduleEvent.RuleSet set -> Optional.of(set.rule().plan());
      case ScheduleEvent.RunDue _,
          ScheduleEvent.Triggered _,
          ScheduleEvent.RunsSkipped _,
          ScheduleEvent.RunEnded _,
          ScheduleEvent.Rewound _,
          ScheduleEvent.Paused _,
          ScheduleEvent.Resumed _,
          ScheduleEvent.Removed _ ->
          Optional.empty();
    };
  }

  /** The common inputs of a plan, and those of its wanted items. */
  public static Stream<TaskFile> ofPlan(
      JobPlan plan, IntPredicate wanted, Function<Digest, List<ItemPage.Item>> pages) {
    return Stream.concat(plan.template().work().files().stream(), ofItems(plan, wanted, pages));
  }

  /** The own inputs of a plan's wanted items. Reads only their pages, one at a time. */
  public static Stream<TaskFile> ofItems(
      JobPlan plan, IntPredicate wanted, Function<Digest, List<ItemPage.Item>> pages) {
    return Stream.of(plan.pages())
        .mapMulti(
            (all, files) -> {
              int first = 0;
              for (JobPlan.Page page : all) {
                if (page.files() > 0
                    && IntStream.range(first, first + page.items()).anyMatch(wanted)) {
                  int number = first;
                  for (ItemPage.Item item : pages.apply(page.digest())) {
                    if (wanted.test(number++)) {
                      item.files().forEach(files);
                    }
                  }
                }
                first += page.items();
              }
            });
  }

  /** The inputs, and then the produced files. */
  public List<TaskFile> all() {
    return Stream.concat(inputs.stream(), produced.stream()).toList();
  }
}
