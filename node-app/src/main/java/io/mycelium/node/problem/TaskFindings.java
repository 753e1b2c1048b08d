package io.mycelium.node.problem;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.node.problem.TaskProblems.HeldUp;
import io.mycelium.node.problem.TaskProblems.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The problems in the members' reports of their tasks, from one round to the next.
 *
 * @param withoutRoom the ids of the problems whose cause is room that no task will free
 * @param changed when the set of reachable members last changed
 */
public record TaskFindings(
    List<Finding> found, Set<String> withoutRoom, Set<NodeId> members, Instant changed) {
  /** The state before the first round. */
  public static final TaskFindings NONE =
      new TaskFindings(List.of(), Set.of(), Set.of(), Instant.EPOCH);

  /** A running task is in no report while its entity moves to another member. */
  private static final Duration MOVE_GRACE = Duration.ofMinutes(1);

  /** A node reports freed memory some time after the end of a task. */
  private static final Duration MEMORY_GRACE = Duration.ofMinutes(1);

  /** The state after a round, which has at most one report of each reachable member. */
  public TaskFindings after(
      List<Report> reports, Set<NodeId> reachable, Duration limit, Instant now) {
    Instant since = reachable.equals(members) ? changed : now;
    boolean moving = Duration.between(since, now).abs().compareTo(MOVE_GRACE) < 0;
    Set<String> busy =
        reports.stream().flatMap(report -> report.busy().stream()).collect(Collectors.toSet());
    Predicate<HeldUp> neverFits = neverFits(reports, reachable);
    List<Finding> next = new ArrayList<>();
    Set<String> stillWithoutRoom = new HashSet<>();
    for (HeldUp each : reports.stream().flatMap(report -> report.heldUp().stream()).toList()) {
      Finding finding = new Finding(each.problem(), true, limit);
      if (each.queuedOn().isEmpty()) {
        next.add(finding);
      } else if (!busy.contains(each.problem().subject())) {
        if (reports.size() == reachable.size()
            && each.queuedOn().stream().noneMatch(busy::contains)) {
          next.add(moving ? new Finding(each.problem(), false, MOVE_GRACE) : finding);
          stillWithoutRoom.add(each.problem().id());
        } else if (neverFits.test(each)) {
          next.add(
              new Finding(each.problem(), false, Collections.min(List.of(limit, MEMORY_GRACE))));
          stillWithoutRoom.add(each.problem().id());
        } else if (withoutRoom.contains(each.problem().id())) {
          // Smaller tasks that pass a listed one do not end its problem.
          next.add(finding.ifListed());
          stillWithoutRoom.add(each.problem().id());
        }
      }
    }
    next.sort(Comparator.comparing(each -> each.problem().since()));
    next.addAll(omitted(reports));
    return new TaskFindings(next, stillWithoutRoom, reachable, since);
  }

  /** Tells whether a task would lack memory on each node even after all other tasks have ended. */
  private static Predicate<HeldUp> neverFits(List<Report> reports, Set<NodeId> reachable) {
    boolean complete =
        reports.size() == reachable.size()
            && reports.stream()
                .allMatch(report -> report.memory().size() < HeldMemory.MAX_REPORTED);
    Map<String, Long> freed =
        HeldMemory.freedByNode(
            reports.stream().flatMap(report -> report.memory().stream()).toList());
    return task ->
        complete
            && !task.shortages().isEmpty()
            && task.shortages().stream()
                .allMatch(each -> each.bytes() > freed.getOrDefault(each.node(), 0L));
  }

  private static List<Finding> omitted(List<Report> reports) {
    long omitted = reports.stream().mapToLong(Report::omitted).sum();
    return omitted == 0
        ? List.of()
        : List.of(
            Finding.of(
                ProblemCode.TASK_STUCK,
                "tasks",
                "%d more tasks or jobs are held up".formatted(omitted),
                "resolve those that are listed; 'mycelium get tasks' shows all"));
  }
}
