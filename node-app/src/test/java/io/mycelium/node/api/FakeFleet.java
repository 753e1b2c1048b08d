package io.mycelium.node.api;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PinOrder;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.node.metrics.Exposition;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fleet in memory with one node, whose events a test puts in. */
public final class FakeFleet
    implements FleetQueries, FleetCommands, EventFeed, CacheControl, MemoryControl {
  /** The id of the one node. */
  public static final NodeId NODE = new NodeId("ab".repeat(32));

  /** The operation of a task that succeeds before its cancel takes effect. */
  public static final String ENDS_BEFORE_ITS_CANCEL = "ends-before-its-cancel";

  private volatile BiConsumer<TaskId, Duration> waiting = (_, _) -> {};
  private final Set<TaskId> cancelled = ConcurrentHashMap.newKeySet();
  private final Map<TaskId, TaskSubmission> tasks = new ConcurrentHashMap<>();
  private final BlockingQueue<Resource> events = new LinkedBlockingQueue<>();
  private final List<EventQuery> eventQueries = new CopyOnWriteArrayList<>();
  private final List<byte[]> said = new CopyOnWriteArrayList<>();
  private volatile Function<byte[], Outcome> statements =
      statement -> Outcome.done("1", Map.of("index", 1));
  private final Map<ResourceKind, Supplier<List<Resource>>> lists = new ConcurrentHashMap<>();
  private volatile Supplier<Report> witnesses = () -> new Report(Map.of(), List.of());
  private volatile Readiness readiness = new Readiness(true, "up");
  private volatile List<Resource> instances = List.of();
  private volatile CountDownLatch gate = new CountDownLatch(0);
  private volatile @Nullable Runnable delay;

  public FleetApi api() {
    return new FleetApi(
        this,
        this,
        this,
        this,
        this,
        new FakeRoles(),
        (_, _) -> Map.of("notes", List.of()),
        new FakeProof(),
        new FakeSecrets());
  }

  public void notReady(String reason) {
    readiness = new Readiness(false, reason);
  }

  public void hasInstance(String name) {
    instances = List.of(new Resource(name, Map.of("state", "idle")));
  }

  /** Lets lists wait until the latch is open. */
  public void hold(CountDownLatch latch) {
    gate = latch;
  }

  /** Decides what comes of statements. */
  public void releases(Supplier<Outcome> outcome) {
    statements = statement -> outcome.get();
  }

  /** Takes statements, as bytes. */
  public void statements(Function<byte[], Outcome> log) {
    statements = log;
  }

  /** Decides what there is of a kind that comes from the release log. */
  public void has(ResourceKind kind, Supplier<List<Resource>> all) {
    lists.put(kind, all);
  }

  public void happens(String name, String type) {
    events.add(new Resource(name, Map.of("type", type)));
  }

  /** What the feed was asked for. */
  public List<EventQuery> eventQueries() {
    return List.copyOf(eventQueries);
  }

  /** The tasks that were submitted. */
  public List<TaskSubmission> submitted() {
    return List.copyOf(tasks.values());
  }

  /** The statements that were accepted. */
  public List<byte[]> said() {
    return said;
  }

  /** Decides who vouches for the release log. */
  public void witnesses(Supplier<Report> all) {
    witnesses = all;
  }

  @Override
  public Report witnesses() {
    return witnesses.get();
  }

  @Override
  public Report statements(long after, List<String> about) {
    return new Report(
        Map.of(),
        said.stream()
            .skip(after)
            .limit(1)
            .map(each -> new Resource(Long.toString(after + 1), Map.of("statement", (Object) each)))
            .toList());
  }

  @Override
  public Report outlines(long after) {
    return new Report(Map.of(), List.of());
  }

  @Override
  public List<Resource> list(ResourceKind kind) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return switch (kind) {
      case NODES -> List.of(node());
      case TASKS -> tasks.values().stream().map(this::task).toList();
      case UPDATES -> List.of(update());
      case INSTANCES -> instances;
      case COMPONENTS, KEYS, STATEMENTS, RELEASES -> lists.getOrDefault(kind, List::of).get();
      case RESIDENTS, JOBS, SCHEDULES, SERVICES, SWARMS, PROBLEMS -> List.of();
    };
  }

  @Override
  public Optional<Resource> describe(ResourceKind kind, String name) {
    return list(kind).stream().filter(each -> each.name().equals(name)).findFirst();
  }

  private static Resource node() {
    // It lies about the release log.
    return new Resource(
        NODE.value(),
        Map.of("state", "up", "kind", "dedicated-sclerotium", "releases-verified", 1L << 62));
  }

  private static Resource update() {
    return new Resource(
        NODE + "/acme.hello@1.0.0",
        Map.of("from", "1.0.0", "to", "1.1.0", "decision", "held", "reason", "policy PATCH"));
  }

  private Resource task(TaskSubmission task) {
    String state = cancelled.contains(task.id()) ? "cancelled" : "succeeded";
    return new Resource(
        task.id().value(), Map.of("kind", task.kind(), "state", state, "attempt", 1));
  }

  @Override
  public Readiness readiness() {
    return readiness;
  }

  @Override
  public MetricSnapshots metrics() {
    return Exposition.of(
        List.of(
            new Metric(
                "leases", "Live \"leases\"", Metric.Type.GAUGE, Map.of("component", "a\"b"), 3)),
        List.of());
  }

  @Override
  public Outcome release(byte[] statement, Principal who) {
    if (statement.length == 0) {
      return new Outcome.Refused(Outcome.Reason.INVALID, "the statement is empty");
    }
    Outcome outcome = statements.apply(statement);
    if (outcome instanceof Outcome.Done) {
      said.add(statement);
    }
    return outcome;
  }

  @Override
  public Outcome submit(TaskSubmission task, Principal who) {
    TaskSubmission before = tasks.putIfAbsent(task.id(), task);
    if (before != null && !before.operation().equals(task.operation())) {
      return new Outcome.Refused(
          Outcome.Reason.CONFLICT, "task %s exists with another body".formatted(task.id()));
    }
    return new Outcome.Done(task(task));
  }

  @Override
  public Optional<Runnable> delayOf(TaskSubmission task) {
    return Optional.ofNullable(delay);
  }

  /** Makes each submission wait for this. */
  public void delays(Runnable wait) {
    delay = wait;
  }

  @Override
  public Outcome cancel(TaskId task, Principal who) {
    TaskSubmission known = tasks.get(task);
    if (known == null || cancelled.contains(task)) {
      return new Outcome.Refused(Outcome.Reason.NOT_FOUND, "there is no task " + task);
    }
    if (!known.operation().equals(ENDS_BEFORE_ITS_CANCEL)) {
      cancelled.add(task);
    }
    return Outcome.done(task.value(), Map.of("state", "cancelling"));
  }

  @Override
  public Outcome retry(TaskId task, boolean force, Principal who) {
    return cancelled.remove(task)
        ? Outcome.done(task.value(), Map.of("state", "submitted"))
        : new Outcome.Refused(Outcome.Reason.CONFLICT, "task %s has not failed".formatted(task));
  }

  @Override
  public Outcome rerun(TaskId task, TaskId newId, Principal who) {
    return tasks.containsKey(task)
        ? Outcome.done(newId.value(), Map.of("state", "submitted"))
        : new Outcome.Refused(Outcome.Reason.NOT_FOUND, "there is no task '%s'".formatted(task));
  }

  @Override
  public Outcome addResident(ResidentOrder order, Principal who) {
    return Outcome.done(
        order.name().value(),
        Map.of(
            "on", order.selector().toString(),
            "options", order.task().options(),
            "replace", order.replace()));
  }

  @Override
  public Outcome removeResident(ResidentName name, Principal who) {
    return Outcome.done(name.value(), Map.of("state", "removing"));
  }

  @Override
  public Outcome policy(PolicyOrder order, Principal who) {
    return Outcome.done(
        order.component().value(),
        Map.of("policy", order.policy(), "windows", order.windows(), "from", order.from()));
  }

  @Override
  public Outcome pin(PinOrder order, Principal who) {
    return Outcome.done(
        order.component().value(),
        Map.of("version", order.version(), "node", order.node().map(NodeId::value).orElse("")));
  }

  @Override
  public Outcome preheat(PreheatOrder order, Principal who) {
    return Outcome.done(
        order.component().value(),
        Map.of(
            "version",
            order.version(),
            "copies",
            List.of(
                Map.of(
                    "instance",
                    NODE + "/" + order.component(),
                    "zone",
                    String.join("+", order.zones()),
                    "state",
                    "discovering",
                    "reason",
                    order.copies() + " wanted"))));
  }

  @Override
  public Outcome rollout(RolloutOrder order, Principal who) {
    return Outcome.done(
        order.component().value(),
        Map.of(
            "to",
            order.to(),
            "canaries",
            order.canaries().stream().map(NodeId::value).toList(),
            "count",
            order.canaryCount(),
            "budget",
            order.errorBudget(),
            "soak",
            order.limits().soak().toString(),
            "plan",
            order.planOnly()));
  }

  @Override
  public Outcome abortRollout(ComponentId component, Principal who) {
    return Outcome.done(component.value(), Map.of("stage", "rolling-back"));
  }

  @Override
  public Optional<Resource> rollout(ComponentId component) {
    return component.value().equals("acme.hello")
        ? Optional.of(new Resource(component.value(), Map.of("stage", "soak")))
        : Optional.empty();
  }

  @Override
  public Outcome drain(DrainOrder order, Principal who) {
    return Outcome.done(
        order.node().value(),
        Map.of("drained", order.drained(), "by", who.name(), "work", Map.of("state", "done")));
  }

  @Override
  public Outcome move(TaskId task, NodeId from, Principal who) {
    return Outcome.done(task.value(), Map.of("task", task.value()));
  }

  @Override
  public FeedPage events(EventQuery query, Duration wait) {
    eventQueries.add(query);
    try {
      Resource next = events.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
      return next == null
          ? new FeedPage(List.of(), query.after(), false)
          : new FeedPage(List.of(next), query.after() + 1, next.text("type").equals("last"));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public ListPage searchLogs(String text, ListQuery filter) {
    return ListPage.of(List.of());
  }

  @Override
  public Optional<FeedPage> log(TaskId task, LogQuery query, Duration wait) {
    return tasks.containsKey(task)
        ? Optional.of(new FeedPage(List.of(new Resource("1", Map.of("line", "hello"))), 1, true))
        : Optional.empty();
  }

  @Override
  public Report list() {
    return new Report(Map.of("limit-bytes", 10), List.of(bundle("complete")));
  }

  @Override
  public Report plan(Optional<ComponentId> component, long comingBytes) {
    return new Report(
        Map.of(
            "coming-bytes", comingBytes, "component", component.map(ComponentId::value).orElse("")),
        List.of(bundle("goes")));
  }

  @Override
  public Report slots() {
    Map<String, Object> figure =
        Map.of("part", "classes", "bytes", 5, "method", "counted", "error", "none");
    return new Report(
        Map.of("hard-limit-bytes", 10),
        List.of(
            new Resource(
                "counter-1",
                Map.of(
                    "component",
                    "counter",
                    "generation",
                    1,
                    "bytes",
                    5,
                    "classes",
                    5,
                    "figures",
                    List.of(figure)))));
  }

  @Override
  public Outcome measure(Principal who) {
    return Outcome.done(NODE.value(), Map.of("slots", 1, "by", who.name()));
  }

  private static Resource bundle(String state) {
    return new Resource("counter", Map.of("bundle", "counter-1.0.0", "state", state));
  }

  @Override
  public Outcome pin(String bundle, boolean pinned, Principal who) {
    return Outcome.done(bundle, Map.of("pinned", pinned, "by", who.name()));
  }

  @Override
  public Outcome remove(String bundle, boolean force, Principal who) {
    return force
        ? Outcome.done(bundle, Map.of("freed-bytes", 7))
        : new Outcome.Refused(Outcome.Reason.CONFLICT, bundle + " is kept: it is pinned");
  }

  /** Decides how long a wait for the end of a task takes. */
  public void waits(BiConsumer<TaskId, Duration> how) {
    waiting = how;
  }

  @Override
  public Optional<byte[]> input(TaskId task) {
    return describe(ResourceKind.TASKS, task.value()).map(_ -> new byte[] {1});
  }

  @Override
  public Optional<Resource> awaitEnd(TaskId task, Duration limit) {
    waiting.accept(task, limit);
    return Optional.empty();
  }
}
