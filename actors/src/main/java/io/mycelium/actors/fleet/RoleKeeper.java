package io.mycelium.actors.fleet;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessChain;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** The part of {@link FleetSupervisor} that carries out the decisions on roles and witnesses. */
final class RoleKeeper {
  private static final Cause CAUSE = Cause.of("core:fleet", "keep-sclerotia");
  private static final Duration POSTPONE = Duration.ofMillis(100);

  private final FleetPorts ports;
  private final PromotionSettings settings;
  private final ActorContext<FleetCommand> context;
  private final NodeReports reports;
  private final Preloader preloader;
  private final BiConsumer<FleetState, NodeId> kindChanged;

  /** A keeper that calls {@code kindChanged} for each node whose new kind is stored. */
  RoleKeeper(
      FleetPorts ports,
      ActorContext<FleetCommand> context,
      NodeReports reports,
      BiConsumer<FleetState, NodeId> kindChanged) {
    this.ports = ports;
    this.settings = ports.roles().settings();
    this.context = context;
    this.reports = reports;
    this.preloader =
        new Preloader(
            ports, context.messageAdapter(LeaseReply.class, FleetCommand.FromInstance::new));
    this.kindChanged = kindChanged;
  }

  static Cause causeOf(FleetCommand.OfRoles command) {
    return switch (command) {
      case FleetCommand.Configure configure -> configure.cause();
      case FleetCommand.Promote promote -> promote.cause();
      case FleetCommand.Demote demote -> demote.cause();
      case FleetCommand.DescribeRoles _,
          FleetCommand.Report _,
          FleetCommand.AskWitnesses _,
          FleetCommand.Review _,
          FleetCommand.FromInstance _ ->
          CAUSE;
    };
  }

  Decision<FleetEvent, FleetState> decide(FleetState state, FleetCommand.OfRoles command) {
    return switch (command) {
      // The supervisor's shard often moves after a change of roles.
      case FleetCommand.Promote _, FleetCommand.Demote _, FleetCommand.DescribeRoles _
          when reports.isIncomplete(state) -> {
        var _ = context.scheduleOnce(POSTPONE, context.getSelf(), command);
        yield Decision.none();
      }
      case FleetCommand.Configure(int count, _, var replyTo) ->
          answer(requests(state).configure(count), replyTo);
      case FleetCommand.Promote(var node, var replaces, boolean dedicated, _, var replyTo) ->
          answer(requests(state).promote(node, replaces, dedicated), replyTo);
      case FleetCommand.Demote(var node, _, var replyTo) ->
          answer(requests(state).demote(node), replyTo);
      case FleetCommand.DescribeRoles(var replyTo) ->
          Decision.reply(replyTo::tell, requests(state).status());
      case FleetCommand.Report report -> reported(state, report);
      case FleetCommand.AskWitnesses(var known, var replyTo) -> {
        WitnessChain chain = state.roles().witnesses();
        yield Decision.reply(
            replyTo::tell, new RoleReply.Witnesses(chain.current(), chain.since(known), List.of()));
      }
      case FleetCommand.Review() -> review(state);
      case FleetCommand.FromInstance(var reply) -> fromInstance(state, reply);
    };
  }

  private RoleRequests requests(FleetState state) {
    return new RoleRequests(state, reports.observe(state), settings);
  }

  private Decision<FleetEvent, FleetState> answer(
      RoleRequests.Verdict verdict, ActorRef<RoleReply> replyTo) {
    return store(verdict.events()).thenReply(replyTo::tell, after -> verdict.reply());
  }

  private Decision<FleetEvent, FleetState> reported(FleetState state, FleetCommand.Report report) {
    reports.heard(report);
    WitnessChain chain = state.roles().witnesses();
    inform(chain, report);
    return report.endorsement() == null || !report.witnesses().equals(chain.current())
        ? Decision.none()
        : store(witnessStep(state, reports.observe(state)));
  }

  private Decision<FleetEvent, FleetState> review(FleetState state) {
    Observation seen = reports.observe(state);
    List<FleetEvent> events = witnessStep(state, seen);
    RoleDecisions decisions = new RoleDecisions(state, seen, settings);
    if (events.isEmpty()) {
      events = decisions.next();
    }
    PromotionStarted promotion = state.roles().promotion();
    if (!events.isEmpty() || promotion == null) {
      return store(events);
    }
    preloader.request(promotion);
    // A supervisor that has just recovered waits for the candidate's next report.
    return preloader.isDone() && seen.hears(promotion.node())
        ? store(decisions.preloaded(promotion, preloader.loaded(), preloader.skipped()))
        : Decision.none();
  }

  private Decision<FleetEvent, FleetState> fromInstance(FleetState state, LeaseReply reply) {
    PromotionStarted promotion = state.roles().promotion();
    Optional<String> failure = preloader.answered(promotion, reply);
    if (promotion == null) {
      return Decision.none();
    }
    if (failure.isPresent()) {
      RoleDecisions decisions = new RoleDecisions(state, reports.observe(state), settings);
      return store(List.of(decisions.reverted(promotion, failure.get())));
    }
    return preloader.isDone() ? review(state) : Decision.none();
  }

  private List<FleetEvent> witnessStep(FleetState state, Observation seen) {
    ReleaseLog log = ports.roles().verified().get();
    return WitnessDecisions.next(
        state, seen, settings, log.appointment(), endorsements(state.roles().witnesses(), log));
  }

  /** The valid signatures on the proposal among the witnesses' last reports. */
  private Map<NodeId, Endorsement> endorsements(WitnessChain chain, ReleaseLog log) {
    if (chain.proposed().isEmpty()) {
      return Map.of();
    }
    byte[] handover = chain.current().handover(log.firstKey().id(), chain.proposed());
    Map<NodeId, Endorsement> valid = new HashMap<>();
    for (FleetCommand.Report report : reports.recent()) {
      Endorsement endorsement = report.endorsement();
      if (endorsement != null) {
        endorsement
            .signerOf(handover)
            .filter(chain.current().nodes()::contains)
            .ifPresent(signer -> valid.put(signer, endorsement));
      }
    }
    return valid;
  }

  /** Sends a node the grants that it lacks, or a witness the proposal that it has not signed. */
  private static void inform(WitnessChain chain, FleetCommand.Report report) {
    boolean mustSign =
        !chain.proposed().isEmpty()
            && chain.current().nodes().contains(report.node())
            && report.endorsement() == null;
    if (mustSign || !report.witnesses().equals(chain.current())) {
      report
          .replyTo()
          .tell(
              new RoleReply.Witnesses(
                  chain.current(), chain.since(report.witnesses()), chain.proposed()));
    }
  }

  private Decision.Proceed<FleetEvent, FleetState> store(List<FleetEvent> events) {
    return Decision.<FleetEvent, FleetState>persistAll(events)
        .thenRun(after -> stored(after, events));
  }

  /** Acts on stored events, and takes the next step at once. */
  void stored(FleetState after, List<FleetEvent> events) {
    if (events.isEmpty()) {
      return;
    }
    for (FleetEvent event : events) {
      if (event instanceof FleetEvent.OfKind changed) {
        reports.roleChanged();
        kindChanged.accept(after, changed.node());
      }
    }
    if (after.roles().promotion() == null) {
      preloader.finish();
    }
    reports.recent().forEach(report -> inform(after.roles().witnesses(), report));
    context.getSelf().tell(new FleetCommand.Review());
  }
}
