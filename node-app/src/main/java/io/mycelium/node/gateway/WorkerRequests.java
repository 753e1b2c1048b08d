package io.mycelium.node.gateway;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.WorkerCopies;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Deadline;
import io.mycelium.machine.join.RateLimit;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.attempt.EntityOffers;
import io.mycelium.node.attempt.LateLogs;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient.FacilityCall;
import io.mycelium.node.link.Recipient.LateLog;
import io.mycelium.node.link.Recipient.PeerReply;
import io.mycelium.node.link.Recipient.PolicyChecks;
import io.mycelium.node.link.Recipient.PolicyVerdict;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.services.PortCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the requests of one session.
 *
 * <p>INVARIANT: a request that is not listed here is refused, and the node, incarnation and cause
 * in a message come from the session, never from the worker's request.
 */
public final class WorkerRequests implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerRequests.class);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final int MAX_OPEN = 2_048;

  /** A request counts against the limit of open requests once more for this many bytes. */
  private static final int UNIT_BYTES = 16 << 10;

  /** The time for each request beyond a burst of {@link #MAX_OPEN}. */
  private static final Duration PACE = Duration.ofNanos(250_000);

  /**
   * The parts of the member that requests reach.
   *
   * @param ranOn the node on which an attempt was placed, by the journal; blocks
   */
  public record Ports(
      ActorSystem<?> system,
      Entities entities,
      PeerEndpoints members,
      PlacedComponents placed,
      Facilities facilities,
      PolicyGate policy,
      Function<LeaseHolder, Optional<NodeId>> ranOn,
      WorkerCopies copies) {}

  /** The facilities that a member runs for the slots of workers. */
  @FunctionalInterface
  public interface Facilities {
    /** The ports of a release on a worker; empty if this member does not know the release. */
    Optional<SlotPorts> of(NodeId worker, ComponentId component, Version version);
  }

  private final WorkerSession session;
  private final NodeId worker;
  private final Ports ports;
  private final WorkerStores stores;
  private final Semaphore open = new Semaphore(MAX_OPEN);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final RateLimit pace = new RateLimit(MAX_OPEN, PACE, System::nanoTime);
  private boolean warned;

  WorkerRequests(WorkerSession session, Ports ports) {
    this.session = session;
    this.worker = session.worker();
    this.ports = ports;
    this.stores = new WorkerStores(session, ports.system(), ports.entities());
  }

  /** Blocks only a worker that sends too fast. Messages without a reply keep their order. */
  void take(Frame.Request request) {
    int units = 1 + request.body().length / UNIT_BYTES;
    while (!pace.tryAcquire()) {
      Deadline.pauseUnlessInterrupted(PACE.multipliedBy(40));
    }
    if (request.number() == 0) {
      tell(request);
    } else if (open.tryAcquire(units)) {
      threads.execute(() -> reply(request, units));
    } else {
      session.send(
          new Frame.Failed(
              request.number(),
              Frame.Failure.UNANSWERED,
              "the worker's open requests are at their limit, which is %d or %d MiB"
                  .formatted(MAX_OPEN, (MAX_OPEN * UNIT_BYTES) >> 20)));
    }
  }

  private void tell(Frame.Request request) {
    try {
      switch (body(request)) {
        case ComponentCommand command -> toInstance(new ComponentId(request.id()), command);
        case RunnerReport report ->
            ports
                .entities()
                .tell(
                    TaskActor.KEY,
                    report.task().value(),
                    new TaskCommand.FromWorker(worker, report));
        // The entity verifies the signature, and takes the node from it.
        case ReleaseCommand.Observed observed ->
            ports
                .entities()
                .tell(ReleaseActor.KEY, new ComponentId(request.id()).value(), observed);
        case Object other -> throw forbidden(other);
      }
    } catch (IllegalArgumentException | IllegalStateException e) {
      if (!warned) {
        warned = true;
        LOG.warn("dropped a message of worker {}: {}", worker.shortForm(), e.getMessage());
      }
    }
  }

  /** Members reach a worker's runners by name, so a report has a placeholder for each. */
  private Object body(Frame.Request request) {
    return LinkCodec.readComplete(
        request.body(), request.to().request(), ports.system().ignoreRef());
  }

  private void toInstance(ComponentId component, ComponentCommand command) {
    ComponentCommand allowed =
        switch (command) {
          case AgentReport _, ComponentCommand.Evict _, ComponentCommand.Stocked _ -> command;
          case ComponentCommand.Renew(Lease lease, _)
              when lease.node().equals(worker) && lease.component().equals(component) ->
              new ComponentCommand.Renew(lease, null);
          default -> throw forbidden(command);
        };
    new ShardedInstances(worker, ports.entities()).tell(component, allowed);
  }

  private void reply(Frame.Request request, int units) {
    try {
      answer(request)
          .ifPresent(
              reply ->
                  session.send(
                      new Frame.Reply(
                          request.number(), LinkCodec.write(request.to().reply(), reply))));
    } catch (RuntimeException e) {
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      session.send(
          new Frame.Failed(
              request.number(), Frame.Failure.of(cause), String.valueOf(cause.getMessage())));
    } finally {
      open.release(units);
    }
  }

  private Optional<?> answer(Frame.Request request) {
    String id = request.id();
    return switch (body(request)) {
      case KeyValueCommand command -> {
        if (!(command instanceof KeyValueCommand.Unwatch)) {
          ports.placed().require(worker, new ComponentId(id), null);
        }
        yield stores.run(request.number(), new ComponentId(id), command);
      }
      case NodeCommand.Stopping _ ->
          this.<NodeCommand, NodeReply>ask(
              NodeActor.KEY,
              worker.value(),
              to -> new NodeCommand.Stopping(session.incarnation(), to));
      case ReleaseLogCommand.Read read ->
          this.<ReleaseLogCommand, ReleaseLogReply>ask(
              ReleaseLogActor.KEY,
              ReleaseLogActor.ID,
              to -> new ReleaseLogCommand.Read(read.fromIndex(), read.max(), to));
      case ReleaseLogCommand.ReadOutlines read ->
          this.<ReleaseLogCommand, ReleaseLogReply>ask(
              ReleaseLogActor.KEY,
              ReleaseLogActor.ID,
              to -> new ReleaseLogCommand.ReadOutlines(read.fromIndex(), to));
      case WitnessSet known ->
          this.<FleetCommand, RoleReply>ask(
              FleetSupervisor.KEY,
              FleetSupervisor.ID,
              to -> new FleetCommand.AskWitnesses(known, to));
      case PeerEndpoint.Command command -> Optional.of(askPeer(new NodeId(id), command));
      case FileEndpoint.Command command -> Optional.of(askFiles(new NodeId(id), command));
      case FacilityCall call -> Optional.of(call(new ComponentId(id), call));
      case PolicyChecks(var checks) -> Optional.of(judge(checks));
      case OfflineRun run ->
          TaskOrigin.claimedBy(run.task().value(), TaskOrigin.Resident.class)
              .flatMap(
                  origin ->
                      this.<ResidentCommand, ResidentReply>ask(
                          ResidentActor.KEY,
                          origin.resident(),
                          to -> new ResidentCommand.RecordOffline(worker, run, to)))
              .map(_ -> true)
              .or(() -> Optional.of(false));
      case AttemptOffer offer ->
          Optional.of(
              new EntityOffers(worker, ports.entities())
                  .offer(offer.from(session.incarnation()))
                  .toCompletableFuture()
                  .join());
      case LateLog late ->
          Optional.of(keep(new LeaseHolder(new TaskId(id), late.attempt()), late.log()));
      case Object other -> throw forbidden(other);
    };
  }

  private <M, R> Optional<R> ask(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message) {
    return Optional.of(
        ports.entities().ask(key, id, message, ANSWER_LIMIT).toCompletableFuture().join());
  }

  private <C, R> R askMember(ServiceKey<C> key, NodeId member, Function<ActorRef<R>, C> message) {
    return ports.members().ask(key, member, message, ANSWER_LIMIT).toCompletableFuture().join();
  }

  private PeerReply askPeer(NodeId member, PeerEndpoint.Command command) {
    ServiceKey<PeerEndpoint.Command> key = PeerEndpoint.keyOf(member);
    return switch (command) {
      case PeerEndpoint.Command.AskHolding ask ->
          new PeerReply(
              this.<PeerEndpoint.Command, PeerEndpoint.Holding>askMember(
                  key,
                  member,
                  to -> new PeerEndpoint.Command.AskHoldingFor(worker, ask.root(), to)),
              null);
      case PeerEndpoint.Command.AskNote ask ->
          new PeerReply(
              null,
              this.<PeerEndpoint.Command, PeerEndpoint.Noted>askMember(
                  key,
                  member,
                  to -> new PeerEndpoint.Command.AskNote(ask.root(), ask.chunk(), to)));
      case PeerEndpoint.Command.AskInventory _, PeerEndpoint.Command.AskHoldingFor _ ->
          throw forbidden(command);
    };
  }

  private FileEndpoint.Reply askFiles(NodeId member, FileEndpoint.Command command) {
    if (command instanceof FileEndpoint.Command.AskChunks download) {
      ports.copies().note(worker, download.file().digest());
    }
    return askMember(
        FileEndpoint.keyOf(member),
        member,
        to ->
            switch (command) {
              case FileEndpoint.Command.AskCopies ask ->
                  new FileEndpoint.Command.AskCopies(ask.digests(), false, ask.inline(), to);
              case FileEndpoint.Command.AskChunks ask ->
                  new FileEndpoint.Command.AskChunks(
                      ask.file(), ask.from(), ask.checksums(), ask.verify(), to);
              case FileEndpoint.Command.Take _,
                  FileEndpoint.Command.AskLast _,
                  FileEndpoint.Command.AskRoom _ ->
                  throw forbidden(command);
            });
  }

  private byte[] call(ComponentId component, FacilityCall call) {
    ports.placed().require(worker, component, call.version());
    if (call.facility() == Facility.ENDPOINTS
        && Set.of("reserve", "release").contains(call.method())) {
      throw new IllegalStateException("a worker opens no port; run the component on a member");
    }
    if (call.facility() == Facility.STEPS) {
      throw new IllegalStateException("a worker runs no steps; run the component on a member");
    }
    Object port =
        ports
            .facilities()
            .of(worker, component, call.version())
            .orElseThrow(
                () ->
                    Frame.Failure.UNANSWERED.exception(
                        "the worker's gateway does not know the release yet"))
            .port(call.facility());
    return PortCalls.invoke(
        SlotPorts.typeOf(call.facility()), port, call.method(), call.arguments());
  }

  /** A denial is recorded, so it must name this worker. */
  private PolicyVerdict judge(List<Map<String, String>> checks) {
    if (checks.stream()
        .anyMatch(
            check ->
                !worker.value().equals(check.get("node.id"))
                    || !"load".equals(check.get("action")))) {
      throw new IllegalStateException("a worker may ask the policy only about its own loads");
    }
    return new PolicyVerdict(ports.policy().version(), ports.policy().denial(checks));
  }

  private LateLogs.Need keep(LeaseHolder attempt, @Nullable TaskFile log) {
    if (!ports.ranOn().apply(attempt).equals(Optional.of(worker))) {
      return LateLogs.Need.NOTHING;
    }
    LateLogs.Tasks tasks = new LateLogs.OfEntities(ports.entities());
    if (log != null) {
      tasks.keep(attempt, log);
    }
    return tasks.need(attempt);
  }

  static IllegalStateException forbidden(Object message) {
    return new IllegalStateException(
        "a worker may not send this " + message.getClass().getSimpleName());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    stores.close();
  }
}
