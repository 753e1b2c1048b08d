package io.mycelium.actors.resident;

import io.mycelium.actors.resident.ResidentReply.NodeLine;
import io.mycelium.actors.resident.ResidentReply.Status;
import io.mycelium.actors.resident.ResidentState.Run;
import io.mycelium.actors.resident.ResidentState.Stage;
import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes a resident's status, and why it does not run. */
final class ResidentDescriptions {
  private ResidentDescriptions() {}

  static ResidentReply of(ResidentName name, ResidentState state, Situation situation) {
    ResidentRule rule = state.rule();
    if (rule == null) {
      return new ResidentReply.Unknown();
    }
    List<NodeLine> lines =
        Stream.concat(situation.targets().keySet().stream(), state.runs().keySet().stream())
            .distinct()
            .flatMap(node -> line(node, state, situation).stream())
            .toList();
    Status status =
        lines.stream().map(NodeLine::status).min(Comparator.naturalOrder()).orElse(Status.WAITING);
    return state.removing()
        ? new ResidentReply.Description(name.value(), rule, Status.REMOVING, "", lines)
        : new ResidentReply.Description(name.value(), rule, status, reason(rule, lines), lines);
  }

  private static String reason(ResidentRule rule, List<NodeLine> lines) {
    if (lines.isEmpty()) {
      return "no node matches %s; 'mycelium get nodes' lists kinds and zones"
          .formatted(rule.selector());
    }
    List<NodeLine> others =
        lines.stream()
            .filter(line -> line.status() != Status.RUNNING)
            .sorted(Comparator.comparing(NodeLine::status))
            .toList();
    if (others.isEmpty()) {
      return "";
    }
    String more = others.size() == 1 ? "" : " (and %d more)".formatted(others.size() - 1);
    return "%s%s: %s".formatted(others.getFirst().node(), more, others.getFirst().reason());
  }

  private static Optional<NodeLine> line(NodeId node, ResidentState state, Situation situation) {
    Run run = state.runs().get(node);
    if (run != null) {
      return Optional.of(line(node, run, state, situation));
    }
    return switch (state.removing() ? null : situation.targets().get(node)) {
      case null -> Optional.empty();
      case Target.Unselected() -> Optional.empty();
      case Target.Skipped(String reason) -> withoutTask(node, Status.WAITING, reason);
      case Target.Undecided(String reason) -> withoutTask(node, Status.STARTING, reason);
      case Target.Wanted _ -> withoutTask(node, Status.STARTING, "its task is next");
    };
  }

  private static Optional<NodeLine> withoutTask(NodeId node, Status status, String reason) {
    return Optional.of(new NodeLine(node, status, null, null, 0, reason));
  }

  private static NodeLine line(NodeId node, Run run, ResidentState state, Situation situation) {
    Optional<String> update = situation.update(state, node, run);
    Status status;
    String reason;
    if (run.stage() == Stage.STOPPING) {
      status = update.isPresent() ? Status.UPDATING : Status.STOPPING;
      reason = "waits for its task to end";
    } else if (situation.awaitsReturn(node, run)) {
      status = Status.WAITING;
      reason = "its task is paused until the node returns";
    } else if (Target.Undecided.STOPS_LAST.equals(situation.targets().get(node))) {
      status = situation.isRunning(run) ? Status.RUNNING : Status.STARTING;
      reason = Target.Undecided.STOPS_LAST.reason();
    } else if (run.failures() > 0 && !situation.isSteady(run)) {
      status = Status.FAILING;
      reason =
          "%s; failure %d, backoff %s"
              .formatted(run.failure(), run.failures(), ResidentDecisions.backoff(run.failures()));
    } else if (!situation.isRunning(run)) {
      status = Status.STARTING;
      reason = situation.of(run).map(Observation::problem).orElse("submitted");
    } else {
      status = update.isPresent() ? Status.UPDATING : Status.RUNNING;
      reason = update.map(why -> why + " once all other nodes run steadily").orElse("");
    }
    return new NodeLine(node, status, run.task(), run.version(), run.failures(), reason);
  }
}
