package io.mycelium.actors.service;

import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.service.ServiceReply.Status;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes a service's status, and why it does not run as its rule asks. */
record ServiceDescriptions(ServiceState state, ServiceSituation situation) {
  private record Finding(Status status, String reason, boolean onRequest) {
    Finding(Status status, String reason) {
      this(status, reason, false);
    }
  }

  ServiceReply of(ServiceName name) {
    ServiceRule rule = state.rule();
    if (rule == null) {
      return new ServiceReply.Unknown();
    }
    Finding found =
        state.removing()
            ? new Finding(Status.REMOVING, "")
            : portTaken()
                .or(() -> withoutFallback(name))
                .or(this::unfinished)
                .or(this::unconfirmed)
                .or(() -> restartFailed(name))
                .or(() -> rolledBack(name))
                .orElse(
                    new Finding(
                        state.wanted() == 0 ? Status.IDLE : Status.RUNNING,
                        situation.noNode(state).orElse("")));
    return new ServiceReply.Description(
        name.value(),
        rule,
        found.status(),
        found.reason(),
        state.wanted(),
        situation.connections(),
        addresses(_ -> true),
        state.replicas().stream()
            .map(each -> each.at(each.stage(), each.serial(), reason(each)))
            .toList(),
        state.stopped(),
        addresses(member -> !situation.isDrained(member)),
        found.onRequest());
  }

  private List<String> addresses(Predicate<NodeId> members) {
    return situation.reports().values().stream()
        .filter(report -> members.test(report.member()) && !report.address().isEmpty())
        .map(MemberReport::address)
        .distinct()
        .sorted()
        .toList();
  }

  private String reason(Replica replica) {
    return switch (replica.stage()) {
      case STARTING -> situation.of(replica).map(Observation::problem).orElse("submitted");
      case HEALTHY -> situation.outdated(state, replica).orElse("");
      case DRAINING, STOPPING -> replica.reason();
    };
  }

  private Optional<Finding> portTaken() {
    return situation.reports().values().stream()
        .filter(report -> !report.problem().isEmpty())
        .findFirst()
        .map(report -> new Finding(Status.FAILING, report.member() + ": " + report.problem()));
  }

  private Optional<Finding> unfinished() {
    List<Replica> healthy = state.in(Stage.HEALTHY);
    List<String> outdated =
        healthy.stream()
            .flatMap(
                each ->
                    situation.outdated(state, each).map(why -> each.task() + ": " + why).stream())
            .toList();
    if (healthy.size() - outdated.size() >= state.wanted()) {
      return outdated.stream().findFirst().map(why -> new Finding(Status.UPDATING, why));
    }
    return failing()
        .or(
            () ->
                Optional.of(
                    outdated.isEmpty()
                        ? new Finding(Status.STARTING, awaited())
                        : new Finding(Status.UPDATING, outdated.getFirst() + "; " + awaited())));
  }

  private Optional<Finding> failing() {
    return situation
        .failures(state)
        .filter(_ -> !state.revisions().replaced())
        .filter(
            last ->
                situation.nodes().keySet().stream()
                    .flatMap(node -> situation.goal(state, node).stream())
                    .anyMatch(last.revision()::equals))
        .map(
            last ->
                new Finding(
                    Status.FAILING,
                    "version %s: %s; failure %d, backoff %s"
                        .formatted(
                            last.revision().version(),
                            last.reason(),
                            last.count(),
                            ServiceDecisions.BACKOFF.after(last.count()))));
  }

  private String awaited() {
    List<Replica> starting = state.in(Stage.STARTING);
    if (!starting.isEmpty()) {
      return "waits for %s: %s".formatted(starting.getFirst().task(), reason(starting.getFirst()));
    }
    return situation.noNode(state).orElse("the next replica starts soon");
  }

  private Optional<Finding> unconfirmed() {
    return situation.allReport(report -> report.serial() >= state.counters().serial())
            && state.in(Stage.HEALTHY).stream().allMatch(each -> situation.of(each).isPresent())
        ? Optional.empty()
        : Optional.of(new Finding(Status.STARTING, "the endpoints are not confirmed yet"));
  }

  private Optional<Finding> withoutFallback(ServiceName name) {
    return situation.nodes().keySet().stream()
        .flatMap(node -> situation.asked(state, node).stream())
        .filter(asked -> situation.fallback() == null && state.rejection(asked).isPresent())
        .findFirst()
        .map(
            asked ->
                new Finding(Status.FAILING, ServiceSituation.noFallback(asked) + remedy(name)));
  }

  private Optional<Finding> restartFailed(ServiceName name) {
    return Optional.of(state.restart())
        .filter(restart -> restart.abandoned() && state.hasEndpointToRestart())
        .map(
            restart ->
                new Finding(
                    Status.ROLLED_BACK,
                    "the restart has failed, and the old replicas go on serving: %s; see 'mycelium service logs %s', then restart again"
                        .formatted(restart.reason(), name)));
  }

  private Optional<Finding> rolledBack(ServiceName name) {
    return situation.nodes().keySet().stream()
        .filter(node -> situation.fallsBack(state, node))
        .flatMap(node -> situation.rejection(state, node).stream())
        .findFirst()
        .map(
            last ->
                new Finding(
                    Status.ROLLED_BACK,
                    "the update with version %s %s%s"
                        .formatted(
                            last.revision().version(),
                            last.requested()
                                ? "was rolled back on request"
                                : "has failed: " + last.reason(),
                            remedy(name)),
                    last.requested()));
  }

  private static String remedy(ServiceName name) {
    return "; publish a newer version, or try this update again with 'mycelium service update %s'"
        .formatted(name);
  }
}
