package io.mycelium.node.api.drain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.DataSteps;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work of one drain, resume or removal. One thread does it, and others read its progress. */
final class DrainRun implements StepTasks.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(DrainRun.class);

  /** The time that a declared move gets beyond its timeout, to be placed and loaded. */
  private static final Duration MARGIN = Duration.ofMinutes(2);

  /** How long no node may be eligible for a declared move. */
  private static final Duration PLACEMENT_LIMIT = Duration.ofSeconds(3);

  private static final Duration EVICT_EVERY = Duration.ofSeconds(1);
  private static final int MAX_LINES = 200;
  private static final int MAX_NAMED = 5;

  private final DrainedFleet fleet;
  private final DrainOrder order;
  private final Principal who;
  private final StepTasks steps;
  private final CountDownLatch ended = new CountDownLatch(1);

  /** The tasks whose declared move has run, and whether it has succeeded. */
  private final Map<String, Boolean> moved = new HashMap<>();

  private final List<DrainWork.DrainLine> lines = new ArrayList<>();
  private int linesBefore;
  private String state = "running";
  private String reason = "";
  private Duration endedAt = Duration.ZERO;
  private volatile List<String> notes = List.of();
  private volatile List<String> left = List.of();
  private volatile boolean marked;
  private volatile boolean cancelled;
  private volatile boolean repeated;

  /** A run; {@code marked} tells whether the node's entity agrees with the order already. */
  DrainRun(DrainedFleet fleet, DrainOrder order, Principal who, boolean marked) {
    this.fleet = fleet;
    this.order = order;
    this.who = who;
    this.marked = marked;
    this.steps = new StepTasks(fleet, order, who, this);
  }

  /** Carries out the whole order. */
  void run() {
    perform(
        () -> {
          if (order.guard() == DrainOrder.Guard.CHECK_ONLY) {
            notes = check(fleet.nodes().possibleKeepersOfData());
            return notes.isEmpty();
          }
          if (order.checksFirst()) {
            requireNoLastCopy();
          }
          steps.cancelOpposite();
          List<String> keepers = fleet.nodes().keepersOfData();
          if (order.move()) {
            moveAhead(keepers);
          } else {
            mark();
            notes = tell(keepers, order.drained() ? "drain" : "resume", DataSteps.LIMIT);
          }
          if (!order.empties()) {
            return true;
          }
          left = awaitEmpty(keepers);
          return left.isEmpty() && (notes.isEmpty() || order.guard() == DrainOrder.Guard.FORCED);
        });
  }

  /** The last copies that these components have on the node, and the failures. */
  List<String> check(List<String> keepers) {
    return tell(keepers, "check", DataSteps.LIMIT);
  }

  private void requireNoLastCopy() {
    List<String> problems = check(fleet.nodes().keepersOfData());
    if (!problems.isEmpty()) {
      throw new RefusedException(
          "%s. Nothing was changed; --force (in the API, force=true) drains the node all the same"
              .formatted(String.join(". ", problems)));
    }
  }

  private void mark() {
    if (!order.marksAtOnce()) {
      requireWanted();
      var _ = fleet.nodes().setDrained(order.node(), true, who).orThrow();
      marked = true;
    }
  }

  /** Runs one declared move. If that fails, the last line says why. */
  void runOnly(String task, DeclaredMove move) {
    perform(() -> move(task, move));
  }

  void perform(Supplier<Boolean> work) {
    try {
      end(work.get() ? "done" : "failed", "");
    } catch (StepTasks.CancelledException e) {
      end("cancelled", String.valueOf(e.getMessage()));
    } catch (RefusedException e) {
      end("failed", String.valueOf(e.getMessage()));
    } catch (ApiException | UnavailableException | JournalUnavailableException e) {
      end("failed", e.getMessage() + "; repeat the request");
    } catch (RuntimeException e) {
      LOG.warn("the drain, resume or removal of {} has failed", order.node(), e);
      end("failed", "an internal fault; see the log of the node that was asked");
    }
  }

  /** Moves all but the tasks that simply start again elsewhere. */
  private void moveAhead(List<String> keepers) {
    // Declared moves come first, since a drained node starts no task that they may depend on.
    moveDeclared(open(keepers));
    mark();
    // The later step that moves the data reports any copies that are left.
    var _ = tell(keepers, "drain", DataSteps.LIMIT);
    moved.values().removeIf(succeeded -> !succeeded);
    moveDeclared(open(keepers));
    // Pods may have mounted the volumes that move next.
    List<String> pods = evictPods();
    notes = Stream.concat(pods.stream(), tell(keepers, "move", order.timeout()).stream()).toList();
  }

  /** Waits until the node's Kubernetes pods are gone; returns the problems that remain. */
  private List<String> evictPods() {
    Duration end = fleet.clock().now().plus(order.timeout());
    DrainedFleet.Pods pods = fleet.nodes().evictPods(order.node());
    while (!pods.leaving().isEmpty() && fleet.clock().now().compareTo(end) < 0) {
      say("evicting " + pods.leaving().getFirst());
      fleet.clock().pause(EVICT_EVERY);
      requireWanted();
      pods = fleet.nodes().evictPods(order.node());
    }
    return Stream.concat(
            pods.problems().stream(),
            pods.leaving().stream().map(pod -> "the time is over for evicting " + pod))
        .toList();
  }

  /** Returns the tasks that are still on the node when the time is over. */
  private List<String> awaitEmpty(List<String> keepers) {
    Duration begun = fleet.clock().now();
    for (List<Resource> open = next(keepers); !open.isEmpty(); open = next(keepers)) {
      requireWanted();
      // A replica waits for its successor and its connections, and a resident for all other tasks.
      boolean waits =
          order.untilEmpty()
              || open.stream().anyMatch(task -> originOf(task) instanceof TaskOrigin.Endless);
      Duration end = begun.plus(waits ? order.timeout() : DrainWork.MOVE_PATIENCE);
      if (fleet.clock().now().compareTo(end) > 0) {
        return open.stream().map(Resource::name).toList();
      }
      if (order.move()) {
        moveTasks(open);
      } else {
        say("waiting for " + named(open));
      }
      fleet.clock().pause(StepTasks.POLL);
    }
    return List.of();
  }

  /** The tasks that leave the node next. Those of residents stop when no other is left. */
  private List<Resource> next(List<String> keepers) {
    List<Resource> open = open(keepers);
    List<Resource> others =
        open.stream().filter(task -> !(originOf(task) instanceof TaskOrigin.Resident)).toList();
    return others.isEmpty() ? open : others;
  }

  private static String named(List<Resource> tasks) {
    List<String> first = tasks.stream().map(Resource::name).sorted().limit(MAX_NAMED).toList();
    return "%d tasks: %s%s"
        .formatted(tasks.size(), String.join(", ", first), tasks.size() > MAX_NAMED ? ", ..." : "");
  }

  private void moveTasks(List<Resource> open) {
    say("moving " + named(open));
    moveDeclared(open);
    for (Resource task : open) {
      if (!moved.containsKey(task.name())) {
        var _ = fleet.nodes().restart(new TaskId(task.name()), order.node(), who);
      }
    }
  }

  /** Lists in the order in which a task passes the states, so that none is missed in between. */
  List<Resource> open(List<String> keepers) {
    Set<String> seen = new HashSet<>();
    return Stream.of("placed", "running", "cancelling")
        .map(each -> new ListQuery(each, "", order.node().value(), null, null, false, 0, ""))
        .flatMap(query -> fleet.tasks().list(query).stream())
        .filter(
            task ->
                !(keepers.contains(task.text("component"))
                    && originOf(task) instanceof TaskOrigin.Resident))
        .filter(task -> seen.add(task.name()))
        .toList();
  }

  private TaskOrigin originOf(Resource task) {
    return fleet.nodes().originOf(new TaskId(task.name()));
  }

  private void moveDeclared(List<Resource> tasks) {
    for (Resource task : tasks) {
      if (!moved.containsKey(task.name())) {
        fleet
            .nodes()
            .moveOf(task, order.timeout())
            .ifPresent(move -> moved.put(task.name(), move(task.name(), move)));
      }
    }
  }

  private boolean move(String task, DeclaredMove move) {
    say("migrating " + move.subject());
    try {
      var _ = steps.run(task, move.task(), order.timeout().plus(MARGIN), PLACEMENT_LIMIT);
      return true;
    } catch (RefusedException | IllegalArgumentException e) {
      say(
          "%s stays: %s%s"
              .formatted(
                  move.subject(), e.getMessage(), move.hint().isEmpty() ? "" : "; " + move.hint()));
      return false;
    }
  }

  /** Runs a step of each component; returns the last copies that are left, and the failures. */
  List<String> tell(List<String> keepers, String step, Duration limit) {
    String node = order.node().value();
    long seconds =
        Math.min(limit.plus(DataSteps.LIMIT).toSeconds(), Work.MAX_TIME_LIMIT.toSeconds());
    List<String> problems = new ArrayList<>();
    for (String component : keepers) {
      Function<TaskId, TaskSubmission> task =
          id ->
              new TaskSubmission(
                  id,
                  Extension.USUAL_KIND,
                  component,
                  "*",
                  ReleaseFacts.DRAIN,
                  DataSteps.input(node, step),
                  step.equals("removed")
                      ? Map.of("not-on", node)
                      : Map.of("time-limit", seconds + "s"));
      try {
        Resource done = steps.run(component + " " + step, task, limit, limit.plus(MARGIN));
        DataSteps.lastCopies(node, step, done.name(), result(done)).ifPresent(problems::add);
      } catch (RefusedException e) {
        problems.add(DataSteps.failure(component, node, step, e));
      }
    }
    return List.copyOf(problems);
  }

  private static String result(Resource task) {
    String encoded = task.text("result-base64");
    return encoded.isEmpty()
        ? task.text("result")
        : new String(Base64.getDecoder().decode(encoded), UTF_8);
  }

  @Override
  public void requireWanted() {
    if (cancelled
        || (marked
            && !fleet.nodes().isDrained(order.node()).equals(Optional.of(order.drained())))) {
      cancelled = true;
      throw new StepTasks.CancelledException(
          "the node was %s meanwhile".formatted(order.drained() ? "resumed" : "drained"));
    }
  }

  /** Adds problems that do not fail the work. */
  void note(List<String> more) {
    notes = Stream.concat(notes.stream(), more.stream()).toList();
  }

  void say(String text) {
    say(new DrainWork.DrainLine(text, null));
  }

  @Override
  public synchronized void say(DrainWork.DrainLine line) {
    if (lines.isEmpty() || !lines.getLast().equals(line)) {
      lines.add(line);
    }
    if (lines.size() > MAX_LINES) {
      lines.removeFirst();
      linesBefore++;
    }
  }

  private synchronized void end(String outcome, String why) {
    state = outcome;
    reason = why;
    endedAt = fleet.clock().now();
    ended.countDown();
  }

  void cancel() {
    cancelled = true;
  }

  /** Leaves late steps to a later order of the same kind. */
  void repeat() {
    repeated = true;
  }

  @Override
  public boolean isRepeated() {
    return repeated;
  }

  /** Whether the node is drained, as far as this run knows. */
  boolean isDrained() {
    return order.drained() == (marked && !cancelled);
  }

  boolean isRunning() {
    return ended.getCount() > 0;
  }

  synchronized boolean hasEndedBefore(Duration time) {
    return !isRunning() && endedAt.compareTo(time) < 0;
  }

  /** The progress when the run has ended, or after the limit. */
  DrainWork await(Duration limit) {
    try {
      var _ = ended.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      return new DrainWork(state, List.copyOf(lines), linesBefore, notes, left, reason);
    }
  }
}
