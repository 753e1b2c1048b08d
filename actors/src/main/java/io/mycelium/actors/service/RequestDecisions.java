package io.mycelium.actors.service;

import io.mycelium.actors.placement.FleetView.ReleaseView;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.service.Revisions.Proven;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides an operator's request to restart, roll back or update a service. A pure function. */
record RequestDecisions(ServiceState state, ServiceSituation situation, ReleaseView releases) {
  /** The events of a request, none if it is fulfilled already, or its refusal. */
  record Verdict(List<ServiceEvent> events, ServiceReply.@Nullable Refused refusal) {
    private static Verdict storing(boolean changes, ServiceEvent event) {
      return new Verdict(changes ? List.of(event) : List.of(), null);
    }

    private static Verdict refused(String reason) {
      return new Verdict(List.of(), new ServiceReply.Refused(reason));
    }
  }

  Verdict restart(String request) {
    boolean isNew = request.isEmpty() || !request.equals(state.restart().request());
    return situation
        .noNode(state)
        .filter(_ -> isNew)
        .map(Verdict::refused)
        .orElseGet(() -> Verdict.storing(isNew, new ServiceEvent.RestartRequested(request)));
  }

  Verdict update() {
    List<Revision> asked = onNodes(situation::asked);
    if (asked.isEmpty()) {
      return Verdict.refused(situation.noNode(state).orElse("its rule selects no node"));
    }
    List<Revision> held = asked.stream().filter(is -> state.rejection(is).isPresent()).toList();
    return Verdict.storing(!held.isEmpty(), new ServiceEvent.UpdateRequested(held));
  }

  /**
   * The revision that a rollback would return to. While one is under way, that is its goal, so that
   * a repeated request goes no further back.
   *
   * @param version null for the last before the present one
   */
  ServiceReply earlier(@Nullable Version version) {
    List<Proven> usable =
        state.revisions().worked().reversed().stream()
            .filter(
                each -> !state.revisions().isRejected(each) && Fallback.isUsable(each, releases))
            .toList();
    Optional<Proven> found =
        usable.stream()
            .filter(
                each ->
                    version == null
                        ? !isPresent(each.revision())
                        : version.equals(each.revision().version()))
            .findFirst();
    if (found.isPresent()) {
      return new ServiceReply.Earlier(found.get());
    }
    return new ServiceReply.Refused(
        version == null || usable.isEmpty()
            ? "no earlier version or rule that it has run is usable; publish a newer version"
            : "it has not run version %s, or that was withdrawn or rolled back; it can return to: %s"
                .formatted(
                    version,
                    usable.stream()
                        .map(each -> each.revision().version().toString())
                        .distinct()
                        .collect(Collectors.joining(", "))));
  }

  Verdict rollBack(Revision to) {
    List<Revision> worked = state.revisions().worked().stream().map(Proven::revision).toList();
    if (!worked.contains(to) || state.rejection(to).isPresent()) {
      return Verdict.refused("another request has changed it meanwhile; try again");
    }
    List<Revision> from =
        Stream.of(
                worked.subList(worked.indexOf(to), worked.size()),
                state.in(Stage.HEALTHY).stream().map(Replica::revision).toList(),
                onNodes(situation::asked))
            .flatMap(List::stream)
            .filter(each -> !each.equals(to) && state.rejection(each).isEmpty())
            .distinct()
            .toList();
    return Verdict.storing(
        !from.isEmpty() || !state.revisions().isProven(to),
        new ServiceEvent.RollbackRequested(from, to));
  }

  private boolean isPresent(Revision revision) {
    List<Revision> goals = onNodes(situation::goal);
    return (goals.isEmpty()
            ? state.revisions().isProven(revision)
            : goals.equals(List.of(revision)))
        && state.in(Stage.HEALTHY).stream()
            .noneMatch(each -> state.rejection(each.revision()).isPresent());
  }

  private List<Revision> onNodes(BiFunction<ServiceState, NodeId, Optional<Revision>> revision) {
    return situation.nodes().keySet().stream()
        .flatMap(node -> revision.apply(state, node).stream())
        .distinct()
        .toList();
  }
}
