package io.mycelium.actors.fleet;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.release.Release;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Loads the components that declare {@code preload} on a candidate, by taking a lease on each. The
 * leases end with the promotion, and the slots then stay loaded like any idle slot.
 */
final class Preloader {
  /** A third party's component that does not load must not leave the fleet without sclerotia. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final Cause CAUSE = Cause.of("core:fleet", "preload");

  private final FleetPorts ports;
  private final ActorRef<LeaseReply> replyTo;
  private final Map<ComponentId, Lease> leases = new TreeMap<>();

  private boolean isRequested;
  private long requestedNanos;

  Preloader(FleetPorts ports, ActorRef<LeaseReply> replyTo) {
    this.ports = ports;
    this.replyTo = replyTo;
  }

  /** Asks for the leases that are missing, and renews the others; may be repeated. */
  void request(PromotionStarted promotion) {
    if (!isRequested) {
      isRequested = true;
      requestedNanos = ports.nanos().getAsLong();
    }
    for (ComponentId component : missing()) {
      tell(
          promotion.node(),
          component,
          new ComponentCommand.Acquire(
              VersionRange.ANY, holder(promotion), promotion.incarnation(), "", CAUSE, replyTo));
    }
    leases.forEach(
        (component, lease) ->
            tell(lease.node(), component, new ComponentCommand.Renew(lease, VersionRange.ANY)));
  }

  /** Takes an instance's answer; returns why the promotion has failed, if it has. */
  Optional<String> answered(@Nullable PromotionStarted promotion, LeaseReply reply) {
    boolean isCurrent = promotion != null && reply.asked().holder().equals(holder(promotion));
    if (reply instanceof LeaseReply.Granted granted) {
      if (isCurrent) {
        leases.put(granted.lease().component(), granted.lease());
      } else {
        release(granted.lease());
      }
    }
    return isCurrent
            && reply instanceof LeaseReply.Refused refused
            && !refused.retryable()
            && isFirstParty(reply.asked().component())
        ? Optional.of(
            "%s could not be loaded: %s".formatted(reply.asked().component(), refused.reason()))
        : Optional.empty();
  }

  boolean isDone() {
    boolean isPatient =
        !isRequested || ports.nanos().getAsLong() - requestedNanos < PATIENCE.toNanos();
    // The supervisor may have moved to a node that has just started, and knows no release yet.
    if (isPatient && !ports.roles().wasRead().getAsBoolean()) {
      return false;
    }
    return missing().stream().noneMatch(component -> isPatient || isFirstParty(component));
  }

  private static boolean isFirstParty(ComponentId component) {
    return BundledExtensions.of(component).isPresent();
  }

  List<String> loaded() {
    return leases.values().stream().map(each -> each.component() + "@" + each.version()).toList();
  }

  List<ComponentId> skipped() {
    return Stream.concat(
            BundledExtensions.all().stream().filter(each -> !isReleased(each.component())),
            Extensions.all(ports.roles().used().get()).stream())
        .filter(Extension::preload)
        .map(Extension::component)
        .filter(component -> !leases.containsKey(component))
        .toList();
  }

  /** Gives all leases back. */
  void finish() {
    leases.values().forEach(this::release);
    leases.clear();
    isRequested = false;
  }

  private List<ComponentId> missing() {
    return skipped().stream().filter(this::isReleased).toList();
  }

  private boolean isReleased(ComponentId component) {
    return ports.roles().used().get().releases(component).stream().anyMatch(Release::isUsable);
  }

  private void release(Lease lease) {
    tell(lease.node(), lease.component(), new ComponentCommand.Release(lease, CAUSE));
  }

  private void tell(NodeId node, ComponentId component, ComponentCommand command) {
    new ShardedInstances(node, ports.entities()).tell(component, command);
  }

  private static LeaseHolder holder(PromotionStarted promotion) {
    return Roles.preloadHolder(promotion.term());
  }
}
