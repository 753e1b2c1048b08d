package io.mycelium.node.rotation;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.routes.KeyReplacementApi.SpreadFacts;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/** Has the running nodes take a step, this member first. */
record StepRelay(NodeContext context, Supplier<List<FleetMember>> roster) {
  private static final int MAX_AT_ONCE = 32;

  /** With the time of the last answers, this stays below the limit of a request. */
  private static final Duration LAST_START = Duration.ofSeconds(15);

  /** How each node took it, those that are off included. Blocks. */
  List<SpreadFacts> toAll(String step, String value, boolean withWorkers) {
    Map<String, String> query = Map.of(NodeAuthority.STEP, step, NodeAuthority.VALUE, value);
    Deadline end = Deadline.after(LAST_START);
    Set<NodeId> members = context.reach().get().reachable();
    Set<NodeId> running = withWorkers ? NodeRelay.of(context).reachable() : members;
    // The others may need this member's new certificate to verify it.
    List<SpreadFacts> answers = new ArrayList<>(List.of(ask(context.node(), false, query, end)));
    running.stream()
        .filter(node -> !node.equals(context.node()))
        .sorted(Comparator.comparing(node -> !members.contains(node)))
        .gather(
            Gatherers.mapConcurrent(
                MAX_AT_ONCE, node -> ask(node, !members.contains(node), query, end)))
        .forEach(answers::add);
    roster.get().stream()
        .filter(each -> !each.removed() && !running.contains(new NodeId(each.id())))
        .filter(each -> withWorkers || !each.worker())
        .forEach(each -> answers.add(new SpreadFacts(each.name(), each.worker(), "off", "")));
    return answers;
  }

  private SpreadFacts ask(NodeId node, boolean worker, Map<String, String> query, Deadline end) {
    String name = context.names().get().nameOfId().getOrDefault(node.value(), node.shortForm());
    Optional<RelayEndpoint.Answer> answer =
        end.isOver()
            ? Optional.empty()
            : NodeRelay.of(context).call(node, NodeAuthority.ROUTE, query);
    return answer.filter(is -> is.status() == NodeAuthority.DONE).isPresent()
        ? new SpreadFacts(name, worker, "done", "")
        : new SpreadFacts(
            name,
            worker,
            "failed",
            answer.map(RelayEndpoint.Answer::json).orElse("it did not answer in time"));
  }
}
