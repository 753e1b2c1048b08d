package io.mycelium.node.problem;

import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the problems in the facts that members tell of themselves. */
public final class MemberProblems {
  /** Each publication waits for its witnesses for a few seconds. */
  private static final Duration WITNESS_GRACE = Duration.ofMinutes(1);

  /**
   * The problems that stay with a member's machine, where no other member takes their cause over.
   */
  private static final Set<ProblemCode> OF_THE_MACHINE =
      Set.of(
          ProblemCode.AUDIT_ALARM,
          ProblemCode.SEALED_FILE_LOST,
          ProblemCode.BACKUP_FAILING,
          ProblemCode.BACKUP_INCOMPLETE);

  private MemberProblems() {}

  /** Keeps those problems in the last facts of a member that its absence does not end. */
  public static List<Finding> ofAbsent(String name, MemberFacts last, Instant now) {
    return of(name, last, now).stream()
        .filter(
            each ->
                ProblemCode.named(each.problem().code())
                    .filter(OF_THE_MACHINE::contains)
                    .isPresent())
        .map(Finding::ifListed)
        .toList();
  }

  /** The problems of one member. */
  public static List<Finding> of(String name, MemberFacts member, Instant now) {
    List<Finding> found = new ArrayList<>();
    if (member.alarm()) {
      found.add(
          Finding.of(
              ProblemCode.AUDIT_ALARM,
              "event-log/" + name,
              "the event log does not extend what %s has signed".formatted(name),
              "'mycelium audit verify' shows where they differ"));
    }
    member.problems().forEach(problem -> found.add(new Finding(problem, false, Duration.ZERO)));
    if (member.releasesWait()) {
      found.add(
          Finding.of(
                  ProblemCode.RELEASE_LOG_WAITS,
                  NodeProblems.SUBJECT + name,
                  "it does not use new releases",
                  "'mycelium doctor' on its machine gives the reason and the remedy under releases")
              .after(WITNESS_GRACE));
    }
    if (!member.unsaved().isEmpty()) {
      found.add(
          Finding.of(
              ProblemCode.BACKUP_INCOMPLETE,
              NodeProblems.SUBJECT + name,
              "the last backup lacks the files of " + String.join(", ", member.unsaved()),
              "run 'mycelium backup FILE' on its machine, which says why; if it fails again, stop the node first"));
    }
    Optional.ofNullable(member.backups()).map(BackupProblems::of).ifPresent(found::addAll);
    CopyProblems.ofFiles(name, member.singleCopies()).ifPresent(found::add);
    Expiries.of(
            "certificate/" + name,
            member.certificateEnd(),
            now,
            Optional::empty,
            "the node can't renew it, and its node.log says why; its machine or a running member needs authority/authority.key")
        .ifPresent(found::add);
    Caps.of(
            "queue/" + name,
            member.queue().tasks(),
            member.queue().maxTasks(),
            "waiting tasks",
            "add nodes, cancel tasks, or run 'mycelium config set tasks.max-waiting N'")
        .filter(_ -> member.queue().maxTasks() > 0)
        .ifPresent(found::add);
    Caps.of(
            "queue-input/" + name,
            member.queue().inputBytes(),
            member.queue().maxInputBytes(),
            "bytes of waiting tasks' input",
            "add nodes, cancel tasks, or run 'mycelium config set tasks.max-waiting-input SIZE'")
        .ifPresent(found::add);
    return found;
  }

  /** The problem of a lost majority of witnesses, before a publication has to wait for it. */
  public static List<Finding> ofWitnesses(HeadWitnesses.Verdict verdict) {
    if (verdict instanceof HeadWitnesses.Verdict.Refused(var reason, String text)
        && (reason == HeadWitnesses.Reason.NO_WITNESSES
            || reason == HeadWitnesses.Reason.STALE_WITNESSES)) {
      return List.of(
          Finding.of(
                  ProblemCode.RELEASE_LOG_WAITS,
                  "fleet",
                  "no new release can take effect: " + text,
                  "start the witnesses that are down; if they are gone for good, run 'mycelium keys appoint-witnesses'")
              .after(WITNESS_GRACE));
    }
    return List.of();
  }

  /**
   * The problem of the fleet's backup. One from the future was made under a wrong clock.
   *
   * @param backups the last of each machine
   * @param founded from when a fleet without a backup counts
   * @param maxAge zero if no backup is expected
   */
  public static Optional<Finding> backup(
      List<Instant> backups, Instant founded, Duration maxAge, Instant now) {
    Optional<Instant> last =
        backups.stream()
            .filter(time -> time.isBefore(now.plus(Duration.ofDays(1))))
            .max(Comparator.naturalOrder());
    Instant due = last.orElse(founded).plus(maxAge);
    if (maxAge.isZero() || now.isBefore(due)) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
                ProblemCode.BACKUP_OLD,
                "fleet",
                last.map(time -> "the last backup was made " + Durations.relative(time, now))
                    .orElse("no backup is recorded"),
                "run 'mycelium backup FILE' or 'mycelium backup-schedule set FOLDER' on a member, or 'mycelium config set problems.backup-age 0s' if the fleet needs none")
            .since(due));
  }
}
