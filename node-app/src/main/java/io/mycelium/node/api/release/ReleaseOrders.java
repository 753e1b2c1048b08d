package io.mycelium.node.api.release;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PinOrder;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ReleasesApi.UpdateRulesFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Carries out the orders that choose a component's versions. */
public final class ReleaseOrders {
  private static final int MAX_UNPINNED = 16;

  private final EntityClient asking;

  public ReleaseOrders(EntityClient asking) {
    this.asking = asking;
  }

  public Outcome policy(PolicyOrder order, Cause cause) {
    UpdatePolicy policy;
    List<MaintenanceWindow> windows;
    Version from;
    try {
      policy = policy(order.policy());
      windows = order.windows().stream().map(MaintenanceWindow::parse).toList();
      from = order.from().isEmpty() ? null : Version.parse(order.from());
    } catch (IllegalArgumentException e) {
      return invalid(e);
    }
    return tell(
        order.component(),
        replyTo -> new ReleaseCommand.SetPolicy(policy, windows, from, cause, replyTo));
  }

  public static UpdatePolicy policy(String name) {
    return Arrays.stream(UpdatePolicy.values())
        .filter(policy -> policy.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "policy '%s' is none of %s"
                        .formatted(
                            name,
                            Arrays.stream(UpdatePolicy.values())
                                .map(ReleaseOrders::lower)
                                .collect(Collectors.joining(", ")))));
  }

  public Outcome pin(PinOrder order, Cause cause) {
    @Nullable NodeId node = order.node().orElse(null);
    if (order.version().isEmpty()) {
      return tell(order.component(), replyTo -> new ReleaseCommand.Unpin(node, cause, replyTo));
    }
    Version version;
    try {
      version = Version.parse(order.version());
    } catch (IllegalArgumentException e) {
      return invalid(e);
    }
    Supplier<Outcome> pin =
        () ->
            tell(
                order.component(),
                replyTo -> new ReleaseCommand.Pin(version, node, cause, replyTo));
    Outcome outcome = pin.get();
    return node != null
            && outcome instanceof Outcome.Refused refused
            && refused.reason() == Outcome.Reason.CONFLICT
            && unpinUnlisted(order.component(), cause)
        ? pin.get()
        : outcome;
  }

  /** At the limit of pins, removes those on nodes that are gone; returns whether there were any. */
  private boolean unpinUnlisted(ComponentId component, Cause cause) {
    ReleaseReply release =
        asking.untilAnswered(ReleaseActor.KEY, component.value(), ReleaseCommand.Describe::new);
    if (!(release instanceof ReleaseReply.Description(_, var state))
        || state.rules().nodePins().size() < ReleaseActor.MAX_NODE_PINS) {
      return false;
    }
    Set<NodeId> gone = new TreeSet<>(state.rules().nodePins().keySet());
    FleetReply fleet =
        asking.untilAnswered(FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.Describe::new);
    ((FleetReply.Description) fleet).nodes().forEach(line -> gone.remove(line.node()));
    // A few at a time keep the request short.
    for (NodeId node : gone.stream().limit(MAX_UNPINNED).toList()) {
      var _ = tell(component, replyTo -> new ReleaseCommand.Unpin(node, cause, replyTo));
    }
    return !gone.isEmpty();
  }

  /**
   * A sentence on whether nodes will use a new version; empty if a policy or a pin decides that.
   *
   * @param barrier the directors' bound that excludes the version, if there is one
   */
  Optional<String> outlook(
      ComponentId component, Version published, Optional<Release.Bound> barrier) {
    return barrier
        .map(bound -> "barred: no node uses %s, because %s".formatted(published, bound))
        .or(() -> unbounded(component, published));
  }

  private Optional<String> unbounded(ComponentId component, Version published) {
    return EntityClient.answer(
            asking.once(
                ReleaseActor.KEY,
                component.value(),
                (ActorRef<ReleaseReply> replyTo) -> new ReleaseCommand.Describe(replyTo)))
        .filter(
            reply ->
                reply instanceof ReleaseReply.Description is
                    && !is.state().rules().bounded()
                    && is.state().rules().fleetPin() == null)
        .map(_ -> "Each node uses %s from its next task.".formatted(published));
  }

  private static Outcome invalid(IllegalArgumentException e) {
    return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
  }

  private Outcome tell(
      ComponentId component, Function<ActorRef<ReleaseReply>, ReleaseCommand> command) {
    try {
      return switch (asking.order(ReleaseActor.KEY, component.value(), command)) {
        case ReleaseReply.Description(var same, var state) ->
            Outcome.done(component.value(), facts(component, state.rules()));
        case ReleaseReply.Refused(var same, String reason) ->
            new Outcome.Refused(Outcome.Reason.CONFLICT, reason);
      };
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private static UpdateRulesFacts facts(ComponentId component, UpdateRules rules) {
    return new UpdateRulesFacts(
        component.value(),
        lower(rules.policy()),
        rules.windows().stream().map(MaintenanceWindow::toString).toList(),
        rules.ceiling().map(Version::toString).orElse("newest"),
        rules.pin(null).map(Version::toString).orElse("no"),
        rules.nodePins().entrySet().stream()
            .map(pin -> pin.getKey() + " " + pin.getValue())
            .sorted()
            .toList());
  }

  public static String lower(UpdatePolicy policy) {
    return policy.name().toLowerCase(Locale.ROOT);
  }
}
