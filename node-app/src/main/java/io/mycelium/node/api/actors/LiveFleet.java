package io.mycelium.node.api.actors;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.CacheControl;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.MemoryControl;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.SecretControl;
import io.mycelium.node.api.drain.DrainedFleet;
import io.mycelium.node.log.LogSources;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.persistence.JournalReader;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** Makes the ports of the fleet over its living parts. */
public final class LiveFleet {
  private LiveFleet() {}

  /**
   * What this node is made of, as far as its API needs it.
   *
   * @param system the actor system
   * @param entities the entities of the fleet
   * @param journal the event log
   * @param journalAnswers whether the event log has answered a moment ago
   * @param pace delays submissions
   * @param tasks the list of tasks
   * @param spores what was heard by gossip
   * @param workers the workers of the fleet
   * @param opinions what this node thinks of its peers as sources
   * @param registry the releases that were verified here
   * @param access which node may have which bundle
   * @param readiness whether this node takes requests
   * @param metrics what this node measures of itself
   * @param swarms its downloads
   * @param witnesses who vouches for the release log
   * @param revoked takes other nodes out of the fleet whose keys the root has revoked, and says
   *     whether this one is revoked too. Blocks
   * @param names the names of nodes
   * @param settings which keys are set for a component on this node, and where
   * @param cache the disk cache of this node
   * @param memory what components hold in its memory
   * @param policy the security policy
   * @param facts describes tasks for it
   * @param logs where the logs of attempts are read
   * @param files the fleet's stored files
   * @param erasable whether new tasks are erasable
   * @param eviction has a node evict its pods
   * @param nanos a monotonic clock
   */
  public record Parts(
      ActorSystem<?> system,
      Entities entities,
      JournalReader journal,
      BooleanSupplier journalAnswers,
      SubmissionPace pace,
      TaskBoard tasks,
      SporeBoard spores,
      WorkerBoard workers,
      Reputation opinions,
      ComponentRegistry registry,
      BundleAccess access,
      Supplier<Readiness> readiness,
      Supplier<MetricSnapshots> metrics,
      Swarms swarms,
      Supplier<Report> witnesses,
      Predicate<List<RevokedNode>> revoked,
      Supplier<NodeNames> names,
      Function<ComponentId, Map<String, String>> settings,
      CacheControl cache,
      MemoryControl memory,
      PolicyGate policy,
      PolicyFacts facts,
      LogSources logs,
      FileStore files,
      BooleanSupplier erasable,
      Function<NodeId, DrainedFleet.Pods> eviction,
      LongSupplier nanos) {}

  /** The ports that are made elsewhere. */
  public record Ports(
      FleetAudit audit, FleetProof proof, SecretControl secrets, ProblemBoard problems) {}

  /** The ports; {@code agent} is where the hands of this node are told of news. */
  public static FleetApi api(Parts parts, ActorRef<NodeAgent.Command> agent, Ports ports) {
    EntityClient asking = new EntityClient(parts.entities(), parts.journal());
    ClusterReach reach = new ClusterReach(parts.system());
    EntityClient submitting =
        new EntityClient(parts.entities(), parts.journal(), parts.journalAnswers());
    ResidentOrders residents = new ResidentOrders(asking, parts.registry());
    ActorFleetQueries readings = new ActorFleetQueries(parts, asking, reach, ports.problems());
    VersionGate gate = new VersionGate(() -> readings.list(ResourceKind.NODES), parts.names());
    return new FleetApi(
        readings,
        new ActorFleetCommands(
            submitting,
            parts.registry(),
            new StatementOrders(asking, parts.registry(), agent, parts.revoked(), gate),
            readings.rollouts(),
            new PreheatOrders(
                asking, parts.registry(), parts.spores(), parts.workers(), reach, parts.access()),
            residents,
            new TaskAdmission(parts.policy(), parts.facts(), asking),
            parts.pace(),
            new InputFiles(parts.files(), gate),
            parts.erasable(),
            new MoveOrders(asking, parts.registry(), readings, parts.eviction())),
        new JournalEventFeed(parts.journal(), new TaskLogs(parts, asking), parts.nanos()),
        parts.cache(),
        parts.memory(),
        new RoleOrders(asking),
        ports.audit(),
        ports.proof(),
        ports.secrets());
  }
}
