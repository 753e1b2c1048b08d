package io.mycelium.actors.service;

import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.service.ServiceReply.Status;
import java.util.List;
import java.util.Optional;

/** Tells how a service is, and why it does not run as its rule asks. */
record ServiceDescriptions(ServiceState state, ServiceSituation situation) {
  private record Finding(Status status, String reason) {}

  ServiceReply of(ServiceName name) {
    ServiceRule rule = state.rule();
    if (rule == null) {
      return new ServiceReply.Unknown();
    }
    Finding found =
        state.removing()
            ? new Finding(Status.REMOVING, "")
            : portTaken()
                .or(this::unfinished)
                .or(this::unconfirmed)
                .or(this::rolledBack)
                .orElse(
                    new Finding(
                        state.wanted() == 0 ? Status.IDLE : Status.RUNNING, noNode().orElse("")));
    return new ServiceReply.Description(
        name.value(),
        rule,
        found.status(),
        found.reason(),
        state.wanted(),
        situation.connections(),
        situation.reports().values().stream()
            .map(MemberReport::address)
            .filter(is -> !is.isEmpty())
            .distinct()
            .sorted()
            .toList(),
        state.replicas().stream()
            .map(each -> each.at(each.stage(), each.serial(), reason(each)))
            .toList());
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
    return noNode().orElse("the next replica starts soon");
  }

  private Optional<String> noNode() {
    List<String> obstacles =
        situation.nodes().values().stream()
            .flatMap(node -> situation.obstacle(state, node).stream())
            .toList();
    return obstacles.size() < situation.nodes().size()
        ? Optional.empty()
        : Optional.of(
            "no node can start a replica: "
                + String.join("; ", obstacles.stream().distinct().limit(3).toList()));
  }

  private Optional<Finding> unconfirmed() {
    return situation.allReport(report -> report.serial() >= state.counters().serial())
            && state.in(Stage.HEALTHY).stream().allMatch(each -> situation.of(each).isPresent())
        ? Optional.empty()
        : Optional.of(new Finding(Status.STARTING, "the endpoints are not confirmed yet"));
  }

  private Optional<Finding> rolledBack() {
    return Optional.ofNullable(state.revisions().rejected())
        .filter(
            last ->
                situation.nodes().keySet().stream()
                        .anyMatch(node -> situation.fallsBack(state, node))
                    && state.in(Stage.HEALTHY).stream()
                        .noneMatch(each -> each.revision().equals(last.revision())))
        .map(
            last ->
                new Finding(
                    Status.ROLLED_BACK,
                    "the update with version %s has failed: %s; publish a newer version, or try again with 'service add --replace'"
                        .formatted(last.revision().version(), last.reason())));
  }
}
