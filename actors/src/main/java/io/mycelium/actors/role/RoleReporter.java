package io.mycelium.actors.role;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.fleet.Vitals;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessLedger;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node to the supervisor each second, and follows the witnesses by the supervisor's
 * answers. It writes the ledger itself, so it needs a dispatcher that may block.
 */
public final class RoleReporter {
  private static final Duration EVERY = Duration.ofSeconds(1);

  /**
   * The collaborators of the reporter.
   *
   * @param board has the node's card, and is given the verified witnesses
   * @param verified the release log, for the root's appointments
   * @param restarting the nodes that the warden of this machine is starting; may block
   * @param memberUid this process in the cluster
   * @param uptimeMs how long this process has run
   * @param needs the resources that a node with these facts still needs for the role
   */
  public record Ports(
      Entities entities,
      CardSigner signer,
      SporeBoard board,
      LedgerStore store,
      Supplier<ReleaseLog> verified,
      PromotionSettings settings,
      Supplier<Set<NodeId>> restarting,
      long memberUid,
      LongSupplier uptimeMs,
      Function<CardFacts, RoleNeeds> needs) {
    /** The ports of a node whose role needs no components. */
    public Ports(
        Entities entities,
        CardSigner signer,
        SporeBoard board,
        LedgerStore store,
        Supplier<ReleaseLog> verified,
        PromotionSettings settings,
        Supplier<Set<NodeId>> restarting,
        long memberUid,
        LongSupplier uptimeMs) {
      this(
          entities,
          signer,
          board,
          store,
          verified,
          settings,
          restarting,
          memberUid,
          uptimeMs,
          _ -> RoleNeeds.NONE);
    }
  }

  private sealed interface Command {}

  private record Tick() implements Command {}

  private record Answer(RoleReply reply) implements Command {}

  private final Ports ports;
  private final ActorContext<Command> context;
  private final ActorRef<RoleReply> answers;
  private final VitalsMeter meter;
  private final NodeId node;
  private WitnessLedger ledger;
  private boolean configured;
  private boolean keepFailed;

  private RoleReporter(Ports ports, ActorContext<Command> context) {
    this.ports = ports;
    this.context = context;
    this.answers = context.messageAdapter(RoleReply.class, Answer::new);
    this.meter = new VitalsMeter(ports.settings());
    this.node = ports.signer().node();
    this.ledger = ports.store().ledger();
    this.configured = ports.settings().sclerotia() == 0;
    ports.board().witnessedBy(ledger.set());
  }

  /** The reporter of this node. */
  public static Behavior<Void> create(Ports ports) {
    Behavior<Command> reporter =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Tick(), Duration.ZERO, EVERY);
                      return Behaviors.receiveMessage(new RoleReporter(ports, context)::receive);
                    }));
    return Behaviors.supervise(reporter)
        .onFailure(SupervisorStrategy.restartWithBackoff(EVERY, EVERY, 0))
        .unsafeCast();
  }

  private Behavior<Command> receive(Command command) {
    switch (command) {
      case Tick() -> {
        advance(ledger.obeying(ports.verified().get().appointment()));
        report();
      }
      case Answer(RoleReply.Witnesses news) -> follow(news);
      case Answer _ -> configured = true;
    }
    return Behaviors.same();
  }

  private void follow(RoleReply.Witnesses news) {
    ReleaseLog log = ports.verified().get();
    WitnessLedger next =
        ledger
            .obeying(log.appointment())
            .following(
                news.current(), news.grants(), log.firstKey().id(), WitnessSet.revokedIn(log))
            .signing(node, news.current(), news.proposed());
    if (!next.equals(ledger)) {
      advance(next);
      report();
    }
  }

  /**
   * A node whose disk fails still follows the witnesses, but signs nothing that it has not stored.
   */
  private void advance(WitnessLedger next) {
    if (!next.set().equals(ledger.set())) {
      ports.board().witnessedBy(next.set());
    }
    ledger = next;
    if (next.equals(ports.store().ledger())) {
      return;
    }
    try {
      ports.store().keep(next);
      keepFailed = false;
    } catch (IOException e) {
      if (!keepFailed) {
        context.getLog().error("the witnesses can't be saved, so this node signs no handover", e);
      }
      keepFailed = true;
    }
  }

  private void report() {
    if (!configured) {
      Cause cause = Cause.of("node:" + node, "configure");
      tell(new FleetCommand.Configure(ports.settings().sclerotia(), cause, answers));
    }
    NodeCard card = ports.board().current().cards().get(node);
    Vitals vitals =
        meter.read(card == null ? null : card.facts(), ports.uptimeMs().getAsLong(), ports.needs());
    tell(
        new FleetCommand.Report(
            node,
            ports.memberUid(),
            vitals,
            ports.restarting().get(),
            ledger.set(),
            endorsement(),
            answers));
  }

  private @Nullable Endorsement endorsement() {
    if (ledger.signed().isEmpty() || !ledger.equals(ports.store().ledger())) {
      return null;
    }
    byte[] handover =
        ledger.set().handover(ports.verified().get().firstKey().id(), ledger.signed());
    return Endorsement.of(ports.signer().publicKey(), ports.signer().sign(handover));
  }

  private void tell(FleetCommand command) {
    ports.entities().tell(FleetSupervisor.KEY, FleetSupervisor.ID, command);
  }
}
