package io.mycelium.node.problem;

import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the problems of services.
 *
 * @param limit how long work may be held up
 */
public record ServiceProblems(Duration limit, Instant now) {
  /** Services answer at different moments, so a name that moves may be seen with both. */
  private static final Duration MOVE_GRACE = Duration.ofSeconds(15);

  /** The problems of a service. */
  public List<Finding> of(ServiceReply.Description service, History<ServiceEvent> history) {
    return Stream.of(ofReplicas(service, history), ofUpdate(service, history))
        .flatMap(Optional::stream)
        .map(each -> each.of(service.rule().tasks().component()))
        .toList();
  }

  private Optional<Finding> ofReplicas(
      ServiceReply.Description service, History<ServiceEvent> history) {
    long healthy = count(service, Replica.Stage.HEALTHY);
    String count = "%d of %d replicas are healthy".formatted(healthy, service.wanted());
    Function<String, Finding> failing =
        says ->
            finding(
                ProblemCode.SERVICE_FAILING,
                service,
                says,
                "publish a version that works, or change the service's rule");
    if (service.status() == ServiceReply.Status.REMOVING) {
      return Optional.of(
          finding(
                  ProblemCode.SERVICE_FAILING,
                  service,
                  "its removal has not ended",
                  "start or remove the nodes of its replicas")
              .since(history.lastEvent())
              .after(patience(service)));
    }
    if (service.status() == ServiceReply.Status.FAILING) {
      return Optional.of(
          failing
              .apply("it fails; " + count)
              .since(history.start("failure", ServiceProblems::failure)));
    }
    if (keepsCrashing(service, history)) {
      return Optional.of(failing.apply("its replicas keep failing after their start; " + count));
    }
    boolean starting = service.status() == ServiceReply.Status.STARTING;
    if (healthy < service.wanted()
        && (starting || service.status() == ServiceReply.Status.UPDATING)) {
      return Optional.of(
          failing
              .apply(count)
              .since(history.start("shortage", ServiceProblems::shortage))
              .after(limit));
    }
    return starting
        ? Optional.of(
            finding(
                    ProblemCode.SERVICE_FAILING,
                    service,
                    "not all members have confirmed its endpoints",
                    "start or remove the members that are down")
                .after(limit))
        : Optional.empty();
  }

  /** Only replicas that had been healthy count, and only those of a revision that still runs. */
  private boolean keepsCrashing(ServiceReply.Description service, History<ServiceEvent> history) {
    List<TaskId> crashed =
        service.stopped().stream()
            .filter(Replica.Stopped::failed)
            .map(Replica.Stopped::replica)
            .filter(replica -> replica.attempt() > 0)
            .filter(
                replica ->
                    service.replicas().stream()
                        .map(Replica::revision)
                        .anyMatch(replica.revision()::equals))
            .map(Replica::task)
            .toList();
    return !crashed.isEmpty()
        && history.isCrashLoop(
            crashed.getFirst() + " to " + crashed.getLast(),
            event ->
                event instanceof ServiceEvent.Failed failed && crashed.contains(failed.task())
                    ? Onsets.Mark.FAULT
                    : Onsets.Mark.NONE,
            now);
  }

  private Optional<Finding> ofUpdate(
      ServiceReply.Description service, History<ServiceEvent> history) {
    return switch (service.status()) {
      case UPDATING ->
          Optional.of(
              finding(
                      ProblemCode.UPDATE_FAILED,
                      service,
                      "an update or a restart has not ended, and old replicas go on",
                      "a new replica must start before the old one stops, so free some capacity or add a node")
                  .since(history.start("replacement", ServiceProblems::replacement))
                  .after(patience(service)));
      case ROLLED_BACK -> ofRollback(service, history.start("rollback", ServiceProblems::rollback));
      case FAILING, STARTING ->
          Optional.of(Finding.unresolved(ProblemCode.UPDATE_FAILED, "service/" + service.name()));
      case REMOVING, RUNNING, IDLE -> Optional.empty();
    };
  }

  private static Optional<Finding> ofRollback(
      ServiceReply.Description service, Optional<Instant> start) {
    // COMPAT(0.6): a member of 0.4.0 does not say whether the rollback was requested.
    return Objects.requireNonNullElse(service.onRequest(), start.isEmpty())
        ? Optional.empty()
        : Optional.of(
            finding(
                    ProblemCode.UPDATE_FAILED,
                    service,
                    "an update or a restart has failed, and the old replicas go on",
                    "publish a version that works, or restart it again")
                .since(start));
  }

  /** A replica may keep its room for as long as it drains. */
  private Duration patience(ServiceReply.Description service) {
    return count(service, Replica.Stage.DRAINING) == 0
        ? limit
        : limit.plus(service.rule().drainTimeout());
  }

  private static long count(ServiceReply.Description service, Replica.Stage stage) {
    return service.replicas().stream().filter(each -> each.stage() == stage).count();
  }

  private static Finding finding(
      ProblemCode code, ServiceReply.Description service, String says, String then) {
    return Finding.of(
        code,
        "service/" + service.name(),
        says,
        "'mycelium describe service %s' gives the reason, and 'mycelium service logs %s' the output; %s"
            .formatted(service.name(), service.name(), then));
  }

  /** Replicas that wait on one node after another are one wait. */
  private static Onsets.Mark replacement(ServiceEvent event) {
    return switch (event) {
      case ServiceEvent.Started _ -> Onsets.Mark.FAULT;
      case ServiceEvent.Failed _, ServiceEvent.Ended _, ServiceEvent.Scaled _ -> Onsets.Mark.NONE;
      default -> Onsets.Mark.CURE;
    };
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
}
