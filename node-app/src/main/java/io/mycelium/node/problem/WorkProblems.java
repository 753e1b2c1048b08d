package io.mycelium.node.problem;

import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRuns;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.fleet.api.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the problems of services, residents, schedules and jobs. No text quotes the reason of a
 * task, which may hold a program's output, because problems leave the fleet by webhooks.
 */
public final class WorkProblems {
  /** How long a job that has failed is listed. */
  public static final Duration JOB_LISTED = Duration.ofDays(1);

  /** How long work may wait or start without being a problem. */
  static final Duration START_GRACE = Duration.ofMinutes(5);

  private static final Duration SILENCE_GRACE = Duration.ofMinutes(1);

  /** Services answer at different moments, so a name that moves may be seen with both. */
  private static final Duration MOVE_GRACE = Duration.ofSeconds(15);

  private WorkProblems() {}

  /** The events of one entity, as {@link Onsets#of} reads them. */
  @FunctionalInterface
  public interface History<E> {
    /** When the problem that these marks describe began. */
    Optional<Instant> start(String aspect, Function<E, Onsets.Mark> marks);
  }

  /** The problem of a service. */
  public static Optional<Finding> of(
      ServiceReply.Description service, History<ServiceEvent> history) {
    String name = service.name();
    long healthy =
        service.replicas().stream().filter(each -> each.stage() == Replica.Stage.HEALTHY).count();
    String count = "%d of %d replicas are healthy".formatted(healthy, service.wanted());
    String why =
        "'mycelium describe service %s' gives the reason, and 'mycelium service logs %s' the output; "
            .formatted(name, name);
    String remedy = why + "publish a version that works, or change the service's rule";
    String subject = "service/" + name;
    Optional<Finding> found =
        switch (service.status()) {
          case FAILING ->
              Optional.of(
                  Finding.of(ProblemCode.SERVICE_FAILING, subject, "it fails; " + count, remedy)
                      .since(history.start("failure", WorkProblems::failure)));
          case STARTING, UPDATING ->
              healthy >= service.wanted()
                  ? Optional.empty()
                  : Optional.of(
                      Finding.of(ProblemCode.SERVICE_FAILING, subject, count, remedy)
                          .since(history.start("shortage", WorkProblems::shortage))
                          .after(START_GRACE));
          case ROLLED_BACK ->
              history
                  .start("rollback", WorkProblems::rollback)
                  .map(
                      Finding.of(
                              ProblemCode.UPDATE_FAILED,
                              subject,
                              "an update or a restart has failed, and the old replicas go on",
                              why + "publish a version that works, or restart it again")
                          ::since);
          case REMOVING, RUNNING, IDLE -> Optional.empty();
        };
    return found.map(each -> each.of(service.rule().tasks().component()));
  }

  /** A finding for each service and each of its host names that another service has too. */
  public static List<Finding> ofHostNames(List<ServiceReply.Description> services) {
    Map<String, List<ServiceReply.Description>> owners = new TreeMap<>();
    for (ServiceReply.Description service : services) {
      if (service.status() != ServiceReply.Status.REMOVING) {
        for (String host : service.rule().hosts()) {
          owners.computeIfAbsent(host, _ -> new ArrayList<>()).add(service);
        }
      }
    }
    owners.values().removeIf(all -> all.size() == 1);
    List<Finding> found = new ArrayList<>();
    owners.forEach((host, all) -> all.forEach(each -> found.add(shared(host, each))));
    return found;
  }

  private static Finding shared(String host, ServiceReply.Description service) {
    return Finding.of(
            ProblemCode.HOST_NAME_SHARED,
            "service/" + service.name(),
            "another service has the host name %s too, and only one gets its requests"
                .formatted(host),
            "'mycelium get services' lists the names; repeat 'mycelium service add' for one of the services with --replace, and without that name")
        .of(service.rule().tasks().component())
        .after(MOVE_GRACE);
  }

  private static Onsets.Mark failure(ServiceEvent event) {
    return switch (event) {
      case ServiceEvent.Failed _ -> Onsets.Mark.FAULT;
      case ServiceEvent.Healthy _, ServiceEvent.Removed _ -> Onsets.Mark.CURE;
      default -> Onsets.Mark.NONE;
    };
  }

  /** These events also happen in a healthy service, so only the latest dates a shortage. */
  private static Onsets.Mark shortage(ServiceEvent event) {
    return switch (event) {
      case ServiceEvent.RuleSet _, ServiceEvent.Scaled _, ServiceEvent.Stopping _ ->
          Onsets.Mark.FIRST;
      case ServiceEvent.Failed(_, int failures, _, _) when failures <= 1 -> Onsets.Mark.FIRST;
      default -> failure(event);
    };
  }

  /** A rollback on request is no problem. */
  private static Onsets.Mark rollback(ServiceEvent event) {
    return switch (event) {
      case ServiceEvent.RolledBack _, ServiceEvent.RestartFailed _ -> Onsets.Mark.FIRST;
      case ServiceEvent.RollbackRequested _, ServiceEvent.Removed _ -> Onsets.Mark.CURE;
      default -> Onsets.Mark.NONE;
    };
  }

  /** The problem of a resident. */
  public static Optional<Finding> of(
      ResidentReply.Description resident, History<ResidentEvent> history) {
    List<ResidentReply.NodeLine> lines =
        resident.nodes().stream().filter(line -> line.status() == resident.status()).toList();
    String where = "%d of %d nodes".formatted(lines.size(), resident.nodes().size());
    Function<String, Finding> finding =
        says ->
            Finding.of(
                    ProblemCode.RESIDENT_FAILING,
                    "resident/" + resident.name(),
                    says,
                    "'mycelium describe resident %s' gives the reason for each node; publish a version that works, or change or remove the resident"
                        .formatted(resident.name()))
                .of(resident.rule().component());
    return switch (resident.status()) {
      case FAILING ->
          Optional.of(finding.apply("it fails on " + where).since(firstFailure(lines, history)));
      case STARTING ->
          Optional.of(finding.apply("it does not start on " + where).after(START_GRACE));
      case WAITING -> Optional.of(finding.apply("it runs on no node").after(START_GRACE));
      case UPDATING, STOPPING, RUNNING, REMOVING -> Optional.empty();
    };
  }

  /** The first failure in a row on the node that has had the most. */
  private static Optional<Instant> firstFailure(
      List<ResidentReply.NodeLine> failing, History<ResidentEvent> history) {
    return failing.stream()
        .max(
            Comparator.comparingInt(ResidentReply.NodeLine::failures)
                .thenComparing(ResidentReply.NodeLine::node))
        .map(ResidentReply.NodeLine::node)
        .flatMap(
            node ->
                history.start(
                    node.value(),
                    event ->
                        event instanceof ResidentEvent.TaskEnded ended
                                && ended.node().equals(node)
                                && ended.failures() == 1
                            ? Onsets.Mark.FIRST
                            : Onsets.Mark.NONE));
  }

  /** The problem of a schedule. One that is paused has none. */
  public static Optional<Finding> of(
      String name, ScheduleReply.Description schedule, History<ScheduleEvent> history) {
    ScheduleState state = schedule.state();
    if (state.paused()) {
      return Optional.empty();
    }
    Function<String, Finding> finding =
        says ->
            Finding.of(
                    ProblemCode.SCHEDULE_FAILING,
                    "schedule/" + name,
                    says,
                    "'mycelium describe schedule %s' gives the reason; mend it and run 'mycelium schedule trigger %s', or pause the schedule"
                        .formatted(name, name))
                .of(state.rule().plan().template().loads().getFirst().component());
    // The list of past runs is short, and skipped runs may have pushed out the one that failed.
    Optional<ScheduleRuns.Past> last =
        state.runs().past().reversed().stream()
            .filter(run -> !run.outcome().equals("skipped"))
            .findFirst();
    if (last.map(run -> run.outcome().equals("failed")).orElse(!state.runs().past().isEmpty())) {
      Optional<Instant> start = history.start("failure", WorkProblems::failedRun);
      if (start.isPresent()) {
        return Optional.of(finding.apply("its last run has failed").since(start));
      }
    }
    return schedule.delay().isEmpty()
        ? Optional.empty()
        : Optional.of(finding.apply("a run that is due can't start").after(START_GRACE));
  }

  private static Onsets.Mark failedRun(ScheduleEvent event) {
    return switch (event) {
      case ScheduleEvent.RunEnded run -> run.succeeded() ? Onsets.Mark.CURE : Onsets.Mark.FAULT;
      case ScheduleEvent.Removed _ -> Onsets.Mark.CURE;
      default -> Onsets.Mark.NONE;
    };
  }

  /** The problem of a job that ended at a time. */
  public static Optional<Finding> ofEnded(String name, JobState job, Instant ended) {
    return job.status() != JobState.Status.FAILED
        ? Optional.empty()
        : Optional.of(
            ofJob(
                    name,
                    job,
                    job.tally(),
                    "run 'mycelium job retry %s', or leave it: it is listed for a day"
                        .formatted(name))
                .since(ended));
  }

  /** The problem of an open job. */
  public static Optional<Finding> ofOpen(String name, JobReply.Description job) {
    return job.delay().isEmpty() || !job.state().isOpen()
        ? Optional.empty()
        : Optional.of(
            ofJob(
                    name,
                    job.state(),
                    "its next items can't start",
                    "mend that, or run 'mycelium job cancel %s'".formatted(name))
                .after(START_GRACE));
  }

  private static Finding ofJob(String name, JobState job, String says, String then) {
    return Finding.of(
            ProblemCode.JOB_FAILED,
            "job/" + name,
            says,
            "'mycelium describe job %s' gives the reasons; %s".formatted(name, then))
        .of(job.plan().template().loads().getFirst().component());
  }

  /** Work whose entity does not answer. A problem that it had before goes on. */
  public static Finding silent(ProblemCode code, String kind, String name) {
    return Finding.of(
            code,
            kind + "/" + name,
            "its state is unknown, because its entity does not answer",
            "look for its name in node.log of the members, and restart the one that reports it")
        .after(SILENCE_GRACE);
  }
}
