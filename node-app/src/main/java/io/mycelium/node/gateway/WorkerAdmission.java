package io.mycelium.node.gateway;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.worker.LeaseGrants;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.JoinRules;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.Frame.Remedy;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Decides whether a worker's process may open a session, and gives a new one its incarnation.
 *
 * @param revoked whether a node is revoked, or has departed
 * @param held whether the hold after a restore lasts, which may have undone the removal of a worker
 * @param register enters a worker in the roster; blocks
 * @param oldest the oldest version that reads the fleet's data
 */
public record WorkerAdmission(
    Entities entities,
    LeaseGrants grants,
    Predicate<NodeId> revoked,
    BooleanSupplier held,
    Consumer<FleetMember> register,
    Supplier<Version> oldest,
    InstantSource clock,
    LongSupplier nanos) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
  private static final Frame.Refused HELD =
      new Frame.Refused(
          Remedy.RETRY,
          "the fleet was restored, and takes no workers until the owner of a member's fleet directory runs '%s'"
              .formatted(RestoreHold.COMMAND));

  /** The answer to a hello; a welcome counts as a grant. Blocks for a new process only. */
  Frame answer(NodeId worker, Frame.Hello hello) {
    Optional<Frame.Refused> revocation = revocation(worker);
    if (revocation.isPresent()) {
      return revocation.get();
    }
    try {
      JoinRules.requireSupported(hello.version(), oldest.get());
      if (held.getAsBoolean()) {
        // The owner can remove only a listed worker, and this one may have joined after the backup.
        register(worker, hello);
        return HELD;
      }
      return hello.incarnation() > 0 ? welcome(worker, hello.incarnation()) : start(worker, hello);
    } catch (ApiException | JournalUnavailableException e) {
      return new Frame.Refused(Remedy.RETRY, String.valueOf(e.getMessage()));
    } catch (WardenException e) {
      return new Frame.Refused(Remedy.OPERATOR, String.valueOf(e.getMessage()));
    } catch (CompletionException e) {
      return new Frame.Refused(
          Remedy.WAIT,
          "the fleet can't record the worker's start now; see 'mycelium status' on a member");
    }
  }

  /** Why an open session of the worker must end. */
  Optional<Frame.Refused> refusal(NodeId worker) {
    return held.getAsBoolean()
        ? revocation(worker).or(() -> Optional.of(HELD))
        : revocation(worker);
  }

  private Optional<Frame.Refused> revocation(NodeId worker) {
    return revoked.test(worker)
        ? Optional.of(
            Frame.Refused.ofRemoved(
                "this worker was removed from the fleet; to add the machine again, move its directory away and join with a new token"))
        : Optional.empty();
  }

  private void register(NodeId worker, Frame.Hello hello) {
    Roster.requireName(hello.name());
    register.accept(
        new FleetMember(hello.name(), worker.value(), "", hello.warden(), false, false, true, ""));
  }

  private Frame start(NodeId worker, Frame.Hello hello) {
    JoinRules.requireClock(hello.timeMs(), clock.instant());

    register(worker, hello);
    NodeState known = describe(worker).toCompletableFuture().join().state();
    // A new incarnation frees the old one's tasks at once, so that one must have ended for certain.
    if (known.incarnation() > 0 && !known.lost() && !known.start().equals(hello.start())) {
      // A gateway may have failed between the two writes; the supervisor loses only what it knows.
      var _ = join(worker, known.incarnation());
      return new Frame.Refused(
          Remedy.WAIT,
          "an earlier process of this worker still holds its lease. That ends within %d s of its last contact; if it does not, this directory is a copy of a running worker's: move it away and join with a new token"
              .formatted(grants.lease().toSeconds() + 5));
    }
    NodeReply reply =
        this.<NodeReply>askNode(
                worker,
                replyTo ->
                    new NodeCommand.Start(
                        hello.start(),
                        NodeKind.RHIZOMORPH,
                        hello.zone(),
                        hello.capacity(),
                        replyTo))
            .toCompletableFuture()
            .join();
    if (!(reply instanceof NodeReply.Started started)) {
      return new Frame.Refused(Remedy.OPERATOR, "the worker may not start: " + reply);
    }
    // The grant comes first, or the supervisor could find the new incarnation silent.
    Frame welcome = welcome(worker, started.incarnation());
    return join(worker, started.incarnation()) instanceof FleetReply.Refused(String reason)
        ? new Frame.Refused(Remedy.RETRY, reason)
        : welcome;
  }

  private FleetReply join(NodeId worker, long incarnation) {
    return entities
        .<FleetCommand, FleetReply>ask(
            FleetSupervisor.KEY,
            FleetSupervisor.ID,
            replyTo ->
                new FleetCommand.NodeJoined(
                    worker, incarnation, NodeKind.RHIZOMORPH, FleetState.WORKER_UID, replyTo),
            ANSWER_LIMIT)
        .toCompletableFuture()
        .join();
  }

  private Frame welcome(NodeId worker, long incarnation) {
    grants.granted(worker, incarnation, nanos.getAsLong());
    return new Frame.Welcome(incarnation, grants.lease().toMillis());
  }

  /** The state that the worker's entity has recorded. */
  CompletionStage<NodeDescription> describe(NodeId worker) {
    return askNode(worker, NodeCommand.Describe::new);
  }

  private <R> CompletionStage<R> askNode(
      NodeId worker, Function<ActorRef<R>, NodeCommand> command) {
    return entities.ask(NodeActor.KEY, worker.value(), command, ANSWER_LIMIT);
  }

  /** Why the process with this start name and incarnation must exit; empty if it may go on. */
  public static Optional<Frame.Refused> ended(NodeState known, String start, long incarnation) {
    if (known.incarnation() != incarnation || !known.start().equals(start)) {
      return Optional.of(
          new Frame.Refused(
              Remedy.RESTART,
              "this process is incarnation %d, but the fleet knows another process, incarnation %d: the journal was restored, or a copy of this worker runs"
                  .formatted(incarnation, known.incarnation())));
    }
    return known.lost()
        ? Optional.of(
            new Frame.Refused(
                Remedy.RESTART,
                "incarnation %d of this worker was declared lost".formatted(incarnation)))
        : Optional.empty();
  }
}
