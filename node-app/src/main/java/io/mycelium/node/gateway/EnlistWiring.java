package io.mycelium.node.gateway;

import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.role.RoleNeeds;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a promotable worker a member when the fleet lacks a sclerotium; runs beside the supervisor.
 */
public final class EnlistWiring {
  /** The relayed route by which a worker is told; it is no part of the HTTP API. */
  public static final String ROUTE = "POST enlist";

  private static final Logger LOG = LoggerFactory.getLogger(EnlistWiring.class);
  private static final Duration REVIEW_EVERY = Duration.ofSeconds(2);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final Duration TOKEN_LIFE = Duration.ofMinutes(2);
  private static final int DONE = 200;

  private final NodeContext context;
  private final KnownRoster roster;
  private final Enlisting rules;
  private volatile Deadline hostsSupervisor = Deadline.after(Duration.ZERO);

  EnlistWiring(NodeContext context, KnownRoster roster) {
    this.context = context;
    this.roster = roster;
    this.rules = new Enlisting(PromotionSettings.from(context.config()));
    context.repeatBlocking("looking for a worker to promote", REVIEW_EVERY, this::review);
  }

  /** The supervisor runs on this member now, and knows present workers. */
  void supervisorIsHere() {
    hostsSupervisor = Deadline.after(ANSWER_LIMIT);
  }

  /** The workers that the fleet needs as members, and that can't become one. */
  List<Problem> problems() {
    Map<String, String> names = context.names().get().nameOfId();
    return rules.refusals().entrySet().stream()
        .map(
            refusal ->
                ProblemCode.PROMOTION_FAILED.of(
                    "node/"
                        + names.getOrDefault(
                            refusal.getKey().value(), refusal.getKey().shortForm()),
                    Instant.EPOCH,
                    "the fleet lacks a sclerotium, and this worker can't become a member: "
                        + refusal.getValue(),
                    "fix that, and the fleet tries again within minutes; 'mycelium down' and 'mycelium up --advertise HOST' give the worker another address. Or join another member"))
        .toList();
  }

  private void review() {
    List<NodeCard> promotable =
        hostsSupervisor.isOver()
            ? List.of()
            : context
                .workers()
                .connectedCards()
                .filter(card -> roster.isPromotable(card.node()))
                .toList();
    if (promotable.isEmpty()) {
      rules.reset();
    } else if (roles() instanceof RoleReply.Status roles) {
      Map<NodeId, NodeCard> members = new HashMap<>(context.spores().current().cards());
      members.keySet().retainAll(context.reach().get().members());
      rules
          .next(
              new Enlisting.Situation(
                  roles, members, promotable, RoleNeeds.preloaded(context.registry())),
              System.nanoTime())
          .ifPresent(this::invite);
    }
  }

  private RoleReply roles() {
    return context
        .entities()
        .<FleetCommand, RoleReply>ask(
            FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.DescribeRoles::new, ANSWER_LIMIT)
        .toCompletableFuture()
        .join();
  }

  private void invite(NodeId worker) {
    JoinToken token;
    try {
      token = roster.admission().invite(worker.value(), TOKEN_LIFE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Optional<RelayEndpoint.Answer> answer =
        NodeRelay.of(context)
            .call(
                worker,
                ROUTE,
                Map.of("url", context.self().address().api(), "token", token.text()));
    if (answer.filter(reply -> reply.status() != DONE).isPresent()) {
      LOG.warn(
          "the fleet lacks a sclerotium, but worker {} can't become a member: {}",
          worker.shortForm(),
          answer.get().json());
      rules.refused(worker, answer.get().json());
    } else {
      // A worker that has not answered may be joining too.
      LOG.info(
          "the fleet lacks a sclerotium, so worker {} was told to become a member",
          worker.shortForm());
      rules.reset();
    }
    roster.admission().withdraw(token);
  }
}
