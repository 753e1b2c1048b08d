package io.mycelium.actors.task;

import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes one pause of an attempt to its adoption or its loss. Nothing here is stored: the node
 * repeats its offer, and the instances repeat their grants.
 *
 * <p>Once the node is back, the task leases the attempt's versions again. With those leases and the
 * offer it adopts the attempt. Without an offer it asks the runner, which answers only if the node
 * lacks the program.
 */
final class AdoptionSteps {

  /** An offer shows for this long that the node is back, since its card may arrive later. */
  private static final Duration OFFER_LASTS = Duration.ofSeconds(15);

  private final TaskPorts ports;
  private final LeaseClient leases;
  private final RunnerClient runner;
  private final QueueClient queue;
  private final long beganNanos;

  /** The latest incarnation of the node; the grants and the offer belong to it. */
  private long incarnation;

  private AttemptProgress grants;
  private @Nullable AttemptOffer offer;
  private long offeredNanos;

  AdoptionSteps(
      TaskState.Paused paused,
      TaskPorts ports,
      LeaseClient leases,
      RunnerClient runner,
      QueueClient queue) {
    this.ports = ports;
    this.leases = leases;
    this.runner = runner;
    this.queue = queue;
    this.beganNanos = ports.nanos().getAsLong();
    this.incarnation = paused.incarnation();
    this.grants = new AttemptProgress(paused.attempt(), beganNanos);
  }

  /** The leases that the returned node has granted so far. */
  AttemptProgress grants() {
    return grants;
  }

  /** The events that follow from a command; empty if the pause does not change its handling. */
  Optional<List<TaskEvent>> decide(TaskState.Paused paused, TaskCommand command) {
    return switch (command) {
      case TaskCommand.Tick _, TaskCommand.TryPlace _ -> Optional.of(next(paused));
      case TaskCommand.FromInstance(LeaseReply reply)
          when reply.asked().holder().equals(holder(paused)) ->
          Optional.of(fromInstance(paused, reply));
      case TaskCommand.LeaseLost lost -> {
        grants.forget(lost.lease());
        yield Optional.of(List.of());
      }
      default -> Optional.empty();
    };
  }

  private static LeaseHolder holder(TaskState.Paused paused) {
    return new LeaseHolder(paused.order().task(), paused.attempt());
  }

  /** Takes an offer that the task wants. */
  void offered(TaskState.Paused paused, AttemptOffer made) {
    follow(made.incarnation());
    if (made.incarnation() == incarnation && incarnation > paused.incarnation()) {
      offer = made;
      offeredNanos = ports.nanos().getAsLong();
    }
  }

  /** The events of a report on the paused attempt. A failure may stem from its node's end. */
  List<TaskEvent> reported(TaskState.Paused paused, RunnerReport report) {
    return switch (report) {
      case RunnerReport.Succeeded _ -> TaskDecisions.report(paused.last(), report, queue.view());
      case RunnerReport.NotRunning _ -> lost(paused, "the node returned without the program");
      default -> List.of();
    };
  }

  /** Whether the program may still run under {@code on-cut-off}; a recovery restarts that time. */
  boolean mayRun(TaskState.Paused paused) {
    return ports.nanos().getAsLong() - beganNanos
        < CutOffDecisions.hold(paused.order().body()).toNanos();
  }

  private void follow(long latest) {
    if (latest > incarnation) {
      incarnation = latest;
      grants = new AttemptProgress(grants.attempt(), ports.nanos().getAsLong());
      offer = null;
    }
  }

  private List<TaskEvent> next(TaskState.Paused paused) {
    FleetView view = queue.view();
    long now = ports.nanos().getAsLong();
    long seen =
        view.nodes().stream()
            .filter(node -> node.node().equals(paused.node()) && node.reachable())
            .mapToLong(FleetView.NodeFacts::incarnation)
            .findFirst()
            .orElse(0);
    follow(seen);
    if (ports.adoption().removed().test(paused.node())) {
      return mayRun(paused) ? List.of() : lost(paused, "the node was removed from the fleet");
    }
    if (seen <= paused.incarnation()
        && (offer == null || now - offeredNanos > OFFER_LASTS.toNanos())) {
      grants.detail("");
      if (offer != null) {
        offer = null;
        return ports
            .adoptionRules()
            .awayAgain(paused.pause(), Duration.ofNanos(now - offeredNanos));
      }
      return ports.adoptionRules().waited(paused, mayRun(paused), view);
    }
    Duration limit = ports.settings().prepareLimit();
    if (grants.longerThan(limit, now)) {
      return lost(paused, "it was not adopted within %s; %s".formatted(limit, grants.detail()));
    }
    leases.renew(paused, grants.leases(paused.needs()));
    return adopt(paused);
  }

  private List<TaskEvent> adopt(TaskState.Paused paused) {
    List<Lease> granted = grants.leases(paused.needs());
    if (granted.size() < paused.needs().size()) {
      leases.acquire(paused, incarnation, grants, paused.order().cause());
    } else if (offer == null) {
      runner.watch(paused, grants);
    } else if (!ports.adoption().removed().test(paused.node())) {
      return List.of(
          new TaskEvent.Adopted(paused.attempt(), granted, offer.ran(), ports.clock().instant()));
    }
    return List.of();
  }

  private List<TaskEvent> fromInstance(TaskState.Paused paused, LeaseReply reply) {
    leases.heard(reply);
    switch (reply) {
      case LeaseReply.Granted granted -> {
        if (incarnation > paused.incarnation() && granted.lease().incarnation() == incarnation) {
          grants.granted(ports.runners().apply(granted));
          return adopt(paused);
        }
      }
      case LeaseReply.Preparing(var asked, String phase, double fraction) ->
          grants.preparing(asked.component(), phase, fraction);
      case LeaseReply.Refused refused when refused.kind() == LeaseVerdict.Kind.NODE_ENDED -> {}
      case LeaseReply.Refused refused -> {
        String text = "%s refused: %s".formatted(refused.asked().component(), refused.reason());
        grants.refused(text);
        return refused.retryable() ? List.of() : lost(paused, text);
      }
    }
    return List.of();
  }

  private List<TaskEvent> lost(TaskState.Paused paused, String why) {
    return ports.adoptionRules().lost(paused, why, mayRun(paused), queue.view());
  }
}
