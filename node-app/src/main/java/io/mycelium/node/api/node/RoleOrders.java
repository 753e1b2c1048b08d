package io.mycelium.node.api.node;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.NodesApi.NodeRoleFacts;
import io.mycelium.fleet.routes.NodesApi.RoleReportFacts;
import io.mycelium.node.api.FleetRoles;
import io.mycelium.node.api.entity.EntityClient;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Queries and changes the roles of nodes through the fleet supervisor. */
public final class RoleOrders implements FleetRoles {
  private final EntityClient asking;

  public RoleOrders(EntityClient asking) {
    this.asking = asking;
  }

  @Override
  public Report roles() {
    RoleReply.Status status = status();
    List<String> witnesses = status.witnesses().nodes().stream().map(NodeId::value).toList();
    return new Report(
        new RoleReportFacts(status.wanted(), witnesses, status.hasMajority()).fields(),
        status.nodes().stream().map(node -> shown(status, node)).toList());
  }

  @Override
  public Outcome promote(NodeId node, @Nullable NodeId replaces, boolean dedicated, Principal who) {
    Cause cause = cause(who, "promote");
    return order(
        node, replyTo -> new FleetCommand.Promote(node, replaces, dedicated, cause, replyTo));
  }

  @Override
  public Outcome demote(NodeId node, Principal who) {
    Cause cause = cause(who, "demote");
    return order(node, replyTo -> new FleetCommand.Demote(node, cause, replyTo));
  }

  private Outcome order(NodeId node, Function<ActorRef<RoleReply>, FleetCommand> order) {
    try {
      Outcome known = current(node);
      if (known instanceof Outcome.Refused) {
        return known;
      }
      RoleReply reply = asking.order(FleetSupervisor.KEY, FleetSupervisor.ID, order);
      return reply instanceof RoleReply.Refused(String reason)
          ? new Outcome.Refused(Outcome.Reason.CONFLICT, reason)
          : current(node);
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private Outcome current(NodeId node) {
    return roles().items().stream()
        .filter(item -> item.name().equals(node.value()))
        .findFirst()
        .<Outcome>map(Outcome.Done::new)
        .orElseGet(
            () ->
                new Outcome.Refused(
                    Outcome.Reason.NOT_FOUND, "there is no node '%s'".formatted(node.shortForm())));
  }

  private RoleReply.Status status() {
    RoleReply reply =
        asking.untilAnswered(
            FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.DescribeRoles::new);
    return (RoleReply.Status) reply;
  }

  private static Resource shown(RoleReply.Status status, RoleReply.NodeRole node) {
    return Resource.of(
        node.node().value(),
        new NodeRoleFacts(
            node.node().value(),
            lower(node.kind()),
            node.term(),
            node.notReady().isEmpty(),
            node.notReady(),
            status.witnesses().nodes().contains(node.node()),
            lower(node.preference()),
            change(status.promotion(), node.node()),
            node.failure()));
  }

  private static String change(FleetEvent.@Nullable PromotionStarted promotion, NodeId node) {
    if (promotion == null) {
      return "";
    }
    if (node.equals(promotion.node())) {
      return "promoting";
    }
    return node.equals(promotion.replaces()) ? "demoting" : "";
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Cause cause(Principal who, String command) {
    return new Cause(who.name(), command, null, UUID.randomUUID().toString());
  }
}
