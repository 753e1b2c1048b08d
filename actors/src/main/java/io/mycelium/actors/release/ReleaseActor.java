package io.mycelium.actors.release;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.version.FleetKeys;
import io.mycelium.actors.version.SightingCodec;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.slf4j.Logger;

/**
 * The event-sourced entity for one component's update policy, pins, rollouts and current version.
 * Nodes query it for the components that they use, and each query first applies any update that the
 * policy now allows. An unused component is therefore not updated.
 */
public final class ReleaseActor extends AuditedEntity<ReleaseCommand, ReleaseEvent, ReleaseState> {
  /** The type; the entity id is the component id. */
  public static final EntityTypeKey<ReleaseCommand> KEY =
      EntityTypeKey.create(ReleaseCommand.class, "Release");

  /** The most nodes on which one component is pinned. */
  public static final int MAX_NODE_PINS = ReleaseDecisions.MAX_NODE_PINS;

  /** The codec of the stored events. */
  public static final EventCodec<ReleaseEvent> EVENTS =
      EventCodec.of(ReleaseEvent.class)
          .withUpcast("release.evidence-seen", 1, ReleaseForms::fromFirstEvidence);

  /** How often the progress of a rollout is checked. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The most observations that share a write; a version on trial causes one for each lease. */
  private static final int MAX_BATCH = 128;

  private static final Cause CAUSE = Cause.of("core:release", "advance");

  private final ComponentId component;
  private final Supplier<ComponentVersionRegistry> releases;
  private final EvidenceCheck check;
  private final InstantSource clock;
  private final Logger log;

  private ReleaseActor(
      ComponentId component,
      Supplier<ComponentVersionRegistry> releases,
      FleetKeys keys,
      InstantSource clock,
      Logger log) {
    super(PersistenceId.of(KEY.name(), component.value()), EVENTS, clock);
    this.component = component;
    this.releases = releases;
    this.check = new EvidenceCheck(component, keys);
    this.clock = clock;
    this.log = log;
  }

  /**
   * Creates the entity of a component.
   *
   * @param releases supplies the published releases
   * @param keys the keys against which evidence is verified
   */
  public static Behavior<ReleaseCommand> create(
      ComponentId component,
      Supplier<ComponentVersionRegistry> releases,
      FleetKeys keys,
      InstantSource clock) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  ReleaseActor entity =
                      new ReleaseActor(component, releases, keys, clock, context.getLog());
                  var _ = entity.repeating(timers, new ReleaseCommand.Tick(), TICK);
                  return entity.batching(
                      ReleaseCommand.class, ReleaseCommand.Observed.class::isInstance, MAX_BATCH);
                }));
  }

  @Override
  protected ReleaseState empty() {
    return ReleaseState.EMPTY;
  }

  @Override
  protected ReleaseState after(ReleaseState state, ReleaseEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<ReleaseState>> states() {
    return Optional.of(ReleaseState.STORED);
  }

  @Override
  protected Cause causeOf(ReleaseCommand command) {
    return switch (command) {
      case ReleaseCommand.SetPolicy set -> set.cause();
      case ReleaseCommand.Pin pin -> pin.cause();
      case ReleaseCommand.Unpin unpin -> unpin.cause();
      case ReleaseCommand.StartRollout start -> start.cause();
      case ReleaseCommand.AbortRollout abort -> abort.cause();
      case ReleaseCommand.Observed(var signed) -> saying(signed);
      case ReleaseCommand.CheckRollout ignored -> CAUSE;
      case ReleaseCommand.Tick ignored -> CAUSE;
      case ReleaseCommand.Describe ignored -> CAUSE;
      case ReleaseCommand.Stop ignored -> CAUSE;
    };
  }

  @Override
  protected Decision<ReleaseEvent, ReleaseState> decide(
      ReleaseState state, ReleaseCommand command) {
    return switch (command) {
      case ReleaseCommand.SetPolicy set ->
          refused(
                  decisions().refusePolicy(state, set.windows(), set.current()),
                  set.replyTo()::tell)
              .orElseGet(
                  () ->
                      carry(
                          state,
                          decisions()
                              .policy(state.rules(), set.policy(), set.windows(), set.current()),
                          set.replyTo()::tell));
      case ReleaseCommand.Pin(var version, var node, var cause, var replyTo) ->
          refused(decisions().refusePin(state.rules(), version, node), replyTo::tell)
              .orElseGet(
                  () ->
                      carry(
                          state,
                          ReleaseDecisions.pin(state.rules(), version, node),
                          replyTo::tell));
      case ReleaseCommand.Unpin(var node, var cause, var replyTo) ->
          carry(state, ReleaseDecisions.unpin(state.rules(), node), replyTo::tell);
      case ReleaseCommand.Describe(var replyTo) ->
          carry(state, decisions().advance(state, clock.instant()), replyTo::tell);
      case ReleaseCommand.StartRollout(var to, var plan, var waves, var cause, var replyTo) ->
          refused(rollouts().refusal(decisions().standing(state), to, plan), replyTo::tell)
              .orElseGet(
                  () ->
                      carry(
                          state,
                          RolloutDecisions.start(
                              decisions().standing(state), to, plan, waves, clock.instant()),
                          replyTo::tell));
      case ReleaseCommand.CheckRollout(var to, var plan, var replyTo) ->
          refused(rollouts().refusal(decisions().standing(state), to, plan), replyTo::tell)
              .orElseGet(() -> carry(state, List.of(), replyTo::tell));
      case ReleaseCommand.AbortRollout(var cause, var replyTo) ->
          carry(state, RolloutDecisions.abort(state), replyTo::tell);
      case ReleaseCommand.Observed(var signed) -> observed(state, signed);
      case ReleaseCommand.Tick() -> carry(state, List.of(), reply -> {});
      case ReleaseCommand.Stop() -> Decision.stop();
    };
  }

  /** The cause of an observation; no event is stored under it before the signature is verified. */
  private static Cause saying(byte[] signed) {
    try {
      return Cause.of("node:" + SightingCodec.read(signed).sighting().node(), "observed");
    } catch (IllegalArgumentException e) {
      return CAUSE;
    }
  }

  /** Refusals are not stored: any member can send any number of them. */
  private Decision<ReleaseEvent, ReleaseState> observed(ReleaseState state, byte[] signed) {
    return switch (check.judge(state, signed, clock.instant())) {
      case EvidenceCheck.Verdict.Believed(var sighting) ->
          carry(state, RolloutDecisions.observed(state, sighting, signed), reply -> {});
      case EvidenceCheck.Verdict.NotHeard() -> Decision.none();
      case EvidenceCheck.Verdict.Refused(var reason, String text) -> {
        log.warn("rejected a rollout report for {}: {}, {}", component, reason, text);
        yield Decision.none();
      }
    };
  }

  private ReleaseDecisions decisions() {
    return new ReleaseDecisions(component, releases.get());
  }

  private Optional<Decision<ReleaseEvent, ReleaseState>> refused(
      Optional<String> refusal, Consumer<ReleaseReply> replyTo) {
    return refusal.map(
        reason -> Decision.reply(replyTo, new ReleaseReply.Refused(component, reason)));
  }

  private RolloutDecisions rollouts() {
    return new RolloutDecisions(component, releases.get());
  }

  /** Persists the events with any rollout steps and fallback that they make due, then replies. */
  private Decision<ReleaseEvent, ReleaseState> carry(
      ReleaseState before, List<ReleaseEvent> events, Consumer<ReleaseReply> replyTo) {
    List<ReleaseEvent> all = new ArrayList<>(rollouts().drive(before, events, clock.instant()));
    ReleaseState driven = before;
    for (ReleaseEvent event : all) {
      driven = driven.after(event);
    }
    decisions().retreat(driven).ifPresent(all::add);
    return Decision.<ReleaseEvent, ReleaseState>persistAll(all)
        .thenReply(replyTo, after -> new ReleaseReply.Description(component, after));
  }
}
