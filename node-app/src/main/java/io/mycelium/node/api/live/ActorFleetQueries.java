package io.mycelium.node.api.live;

import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.StatementView;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.MissingStatementException;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ResourcesApi.StatementFacts;
import io.mycelium.fleet.routes.ResourcesApi.StatementReportFacts;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.bundle.SwarmView;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.node.InstanceListing;
import io.mycelium.node.api.node.NodeListing;
import io.mycelium.node.api.release.ComponentListing;
import io.mycelium.node.api.release.KeyView;
import io.mycelium.node.api.release.LogListing;
import io.mycelium.node.api.release.RolloutOrders;
import io.mycelium.node.api.release.StatementTimes;
import io.mycelium.node.api.release.UpdateCheck;
import io.mycelium.node.api.task.TaskListing;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.problem.ProblemView;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.Dependents;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Implements the API's queries with one {@link Listing} for each kind of resource. */
final class ActorFleetQueries implements FleetQueries {
  /** The most statements in one answer, each of 192 KiB at most. */
  private static final int MAX_STATEMENTS = 32;

  private final NodeContext context;
  private final LiveFleet.Readings readings;
  private final EntityClient asking;

  private final InstanceListing instances;
  private final TaskListing tasks;
  private final Map<ResourceKind, Listing> listings = new EnumMap<>(ResourceKind.class);

  ActorFleetQueries(
      NodeContext context, LiveFleet.Readings readings, EntityClient asking, ClusterReach reach) {
    NodeListing nodes = new NodeListing(context, readings.opinions(), asking, reach);
    this.context = context;
    this.readings = readings;
    this.asking = asking;

    this.instances = new InstanceListing(asking, nodes);
    this.tasks = new TaskListing(asking, readings.tasks());
    StatementTimes times = new StatementTimes(context.journal());
    ComponentRegistry registry = context.registry();
    listings.put(ResourceKind.NODES, nodes);
    listings.put(ResourceKind.COMPONENTS, new ComponentListing(context, asking, nodes));
    listings.put(ResourceKind.INSTANCES, instances);
    listings.put(ResourceKind.TASKS, tasks);
    listings.put(ResourceKind.RELEASES, LogListing.ofReleases(registry, times));
    listings.put(ResourceKind.STATEMENTS, LogListing.ofStatements(registry, times));
    listings.put(ResourceKind.KEYS, () -> KeyView.keys(registry.verified()));
    listings.put(
        ResourceKind.SWARMS, () -> readings.swarms().all().stream().map(SwarmView::of).toList());
    listings.put(ResourceKind.UPDATES, this::updates);
    listings.put(ResourceKind.PROBLEMS, new ProblemListing(readings.problems()));
    ResourceTypes.ALL.forEach(type -> listings.put(type.kind(), type.listing(context, asking)));
  }

  private record ProblemListing(ProblemBoard board) implements Listing {
    @Override
    public List<Resource> list() {
      return page(ResourceKind.PROBLEMS, ListQuery.ALL).items();
    }

    @Override
    public ListPage page(ResourceKind kind, ListQuery query) {
      return ProblemView.page(board.current().all(), query);
    }
  }

  private Listing of(ResourceKind kind) {
    return Objects.requireNonNull(listings.get(kind), () -> kind + " is not in ResourceTypes");
  }

  @Override
  public List<Resource> list(ResourceKind kind) {
    return of(kind).list();
  }

  @Override
  public ListPage page(ResourceKind kind, ListQuery query) {
    return of(kind).page(kind, query);
  }

  @Override
  public Optional<Resource> describe(ResourceKind kind, String name) {
    return of(kind).describe(name);
  }

  @Override
  public Optional<Resource> awaitEnd(TaskId task, Duration limit) {
    return tasks.awaitEnd(task, limit);
  }

  @Override
  public Optional<byte[]> input(TaskId task) {
    return tasks.input(task);
  }

  private List<Resource> updates() {
    return new UpdateCheck(asking)
        .of(instances.descriptions(), versions(), InstantSource.system().instant());
  }

  @Override
  public Report statements(long after, List<String> about) {
    ReleaseLog log = context.registry().verified();
    Collection<LogEntry> entries =
        about.isEmpty()
            ? log.entriesFrom(after + 1, MAX_STATEMENTS)
            : LogExcerpt.of(log, about).tailMap(after + 1).values();
    try {
      return report(
          log, entries.stream().limit(MAX_STATEMENTS).map(StatementView::signed).toList());
    } catch (MissingStatementException e) {
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public Report outlines(long after) {
    ReleaseLog log = context.registry().verified();
    var page = new StatementFacts(log.outlinesFrom(after + 1), null, null, null);
    return report(log, List.of(Resource.of(Long.toString(after + 1), page)));
  }

  private static Report report(ReleaseLog log, List<Resource> items) {
    return new Report(
        new StatementReportFacts(log.lastIndex(), log.summarized().index()).fields(), items);
  }

  @Override
  public Report witnesses() {
    return readings.witnesses().get();
  }

  @Override
  public Optional<Resource> rollout(ComponentId component) {
    return rollouts().status(component);
  }

  /** The orders of rollouts, which read the instances and the dependents of a component. */
  RolloutOrders rollouts() {
    return new RolloutOrders(
        asking,
        instances::instancesOf,
        (component, to) -> Dependents.of(versions(), component, to));
  }

  private ComponentVersionRegistry versions() {
    return ComponentVersionRegistry.of(context.registry().log());
  }

  @Override
  public Readiness readiness() {
    return readings.readiness().get();
  }

  @Override
  public MetricSnapshots metrics() {
    return ProblemView.beside(readings.metrics().get(), readings.problems().last().all());
  }
}
