package io.mycelium.node.api.release;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ReleasesApi.RolloutFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.runtime.lifecycle.Slot;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.RolloutPlan;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Starts, aborts and shows rollouts. */
public final class RolloutOrders {
  private final EntityClient asking;
  private final Function<ComponentId, List<ComponentDescription>> instances;
  private final BiFunction<ComponentId, Version, List<String>> dependents;

  /**
   * The rollout orders of one node.
   *
   * @param instances the instances of a component
   * @param dependents describes the components that depend on a component, given its new version
   */
  public RolloutOrders(
      EntityClient asking,
      Function<ComponentId, List<ComponentDescription>> instances,
      BiFunction<ComponentId, Version, List<String>> dependents) {
    this.asking = asking;
    this.instances = instances;
    this.dependents = dependents;
  }

  public Outcome start(RolloutOrder order, Cause cause) {
    try {
      List<ComponentDescription> loaded = loaded(order.component());
      Version to = Version.parse(order.to());
      List<NodeId> canaries = canaries(order, loaded);
      if (canaries.isEmpty()) {
        return new Outcome.Refused(
            Outcome.Reason.CONFLICT,
            "no node has %s loaded: name the canaries".formatted(order.component()));
      }
      RolloutPlan plan =
          new RolloutPlan(
              canaries,
              order.errorBudget(),
              order.limits().window(),
              order.limits().canary(),
              order.limits().soak(),
              order.limits().watch());
      return order.planOnly()
          ? planned(order.component(), to, plan, loaded)
          : outcome(
              tell(
                  order.component(),
                  replyTo -> new ReleaseCommand.StartRollout(to, plan, cause, replyTo)));
    } catch (IllegalArgumentException e) {
      return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  /** The plan of a rollout, or the refusal that starting it would get. */
  private Outcome planned(
      ComponentId component, Version to, RolloutPlan plan, List<ComponentDescription> loaded) {
    return ask(component, replyTo -> new ReleaseCommand.CheckRollout(to, plan, replyTo))
            instanceof ReleaseReply.Refused(var same, String reason)
        ? new Outcome.Refused(Outcome.Reason.CONFLICT, reason)
        : Outcome.done(component.value(), radius(component, to, plan, loaded));
  }

  public Outcome abort(ComponentId component, Cause cause) {
    try {
      return outcome(tell(component, replyTo -> new ReleaseCommand.AbortRollout(cause, replyTo)));
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  public Optional<Resource> status(ComponentId component) {
    return ask(component, ReleaseCommand.Describe::new) instanceof ReleaseReply.Description release
            && release.state().rollout() != null
        ? Optional.of(Resource.of(component.value(), facts(release.state())))
        : Optional.empty();
  }

  private ReleaseReply tell(
      ComponentId component, Function<ActorRef<ReleaseReply>, ReleaseCommand> order) {
    return asking.order(ReleaseActor.KEY, component.value(), order);
  }

  private ReleaseReply ask(
      ComponentId component, Function<ActorRef<ReleaseReply>, ReleaseCommand> question) {
    return asking.untilAnswered(ReleaseActor.KEY, component.value(), question);
  }

  private static Outcome outcome(ReleaseReply reply) {
    return switch (reply) {
      case ReleaseReply.Refused(var component, String reason) ->
          new Outcome.Refused(Outcome.Reason.CONFLICT, reason);
      case ReleaseReply.Description(var component, var state) ->
          state.rollout() == null
              ? new Outcome.Refused(
                  Outcome.Reason.NOT_FOUND, "there was no rollout of '%s'".formatted(component))
              : Outcome.done(component.value(), facts(state));
    };
  }

  private List<ComponentDescription> loaded(ComponentId component) {
    return instances.apply(component).stream()
        .filter(instance -> instance.state().slots().stream().anyMatch(RolloutOrders::works))
        .toList();
  }

  private static boolean works(Slot slot) {
    return slot.phase() == Slot.Phase.ACTIVE;
  }

  private static List<NodeId> canaries(RolloutOrder order, List<ComponentDescription> loaded) {
    return order.canaries().isEmpty()
        ? loaded.stream()
            .map(ComponentDescription::node)
            .sorted()
            .limit(Math.max(0, order.canaryCount()))
            .toList()
        : order.canaries();
  }

  /** The nodes and tasks that a rollout would affect, first on the canaries, then everywhere. */
  private RolloutFacts radius(
      ComponentId component, Version to, RolloutPlan plan, List<ComponentDescription> loaded) {
    return new RolloutFacts.Plan(
        component.value(),
        to.toString(),
        plan.canaries().stream().map(NodeId::value).toList(),
        tasks(
            loaded.stream().filter(instance -> plan.canaries().contains(instance.node())).toList(),
            to),
        loaded.stream().map(instance -> instance.node().value()).toList(),
        loaded.stream().map(instance -> instance.node() + "/" + instance.component()).toList(),
        tasks(loaded, to),
        dependents.apply(component, to),
        stages(plan));
  }

  /** The tasks that hold another version; they are placed again if they hold it for too long. */
  private static List<String> tasks(List<ComponentDescription> instances, Version to) {
    return instances.stream()
        .flatMap(instance -> instance.state().leases().stream())
        .filter(lease -> !lease.version().equals(to))
        .map(lease -> "%s on %s".formatted(lease.task(), lease.version()))
        .toList();
  }

  private static List<String> stages(RolloutPlan plan) {
    return List.of(
        "window at most " + plan.windowLimit(),
        "canary at most " + plan.canaryLimit(),
        "soak " + plan.soak(),
        "promoting " + plan.watch(),
        "rollback " + Rollout.ROLLBACK);
  }

  private static RolloutFacts facts(ReleaseState state) {
    Rollout rollout = Objects.requireNonNull(state.rollout());
    return new RolloutFacts.Status(
        rollout.from().toString(),
        rollout.to().toString(),
        rollout.stage().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        Instant.ofEpochMilli(rollout.sinceEpochMs()),
        rollout.reason(),
        rollout.plan().canaries().stream().map(NodeId::value).toList(),
        rollout.proven().stream().map(NodeId::value).toList(),
        rollout.failures(),
        rollout.plan().errorBudget(),
        EvidenceView.of(state.evidence(), rollout.to()),
        stages(rollout.plan()));
  }
}
