package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Checker;
import io.mycelium.testbed.FaultKind;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Observation;
import io.mycelium.testbed.RandomFaults;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Rounds of faults under a load of tasks, judged by all checkers and by the tasks' own ticks. */
final class FaultRun {
  private static final Duration SUBMIT_EVERY = Duration.ofMillis(500);
  private static final Duration SHORT = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofDays(1);

  /** An observation asks the entity of each task, which takes long on a slow machine. */
  private static final Duration REST_LIMIT = Duration.ofMinutes(5);

  /** The most unanswered clients of one node, so that a slow machine gets less load. */
  private static final int MAX_CLIENTS = 2;

  /** How many submissions later a client asks for the outcome. */
  private static final int ASKED_AFTER = 8;

  /**
   * After these an old attempt may run for a moment beside the next: a frozen thread resumes, or a
   * node that reaches a majority learns late that it was downed.
   */
  private static final Set<FaultKind> MAY_OVERLAP =
      Set.of(FaultKind.FREEZE_NODE, FaultKind.FREEZE_HOST, FaultKind.PACKET_LOSS);

  private final HostFleet fleet;
  private final Ticks ticks;
  private final String prefix;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger submitted = new AtomicInteger();
  private final AtomicInteger turn = new AtomicInteger();
  private final List<String> lasting = new ArrayList<>();
  private final List<Semaphore> freeClients;

  FaultRun(HostFleet fleet) {
    this(fleet, Ticks.publish(fleet), "");
  }

  /** One of several runs on a fleet; the ids of its tasks begin with the prefix. */
  FaultRun(HostFleet fleet, Ticks ticks, String prefix) {
    this.fleet = fleet;
    this.ticks = ticks;
    this.prefix = prefix;
    this.freeClients = fleet.nodes().stream().map(_ -> new Semaphore(MAX_CLIENTS)).toList();
  }

  /** Runs the rounds, and fails unless the fleet passes every check. */
  void verify(List<RandomFaults.Round> rounds) {
    begin();
    judge(run(SUBMIT_EVERY, () -> RandomFaults.run(fleet, rounds, System.out::println)));
  }

  /** The tasks that the fleet accepted, with the last state that a client was told. */
  Map<String, String> acknowledged() {
    return acknowledged;
  }

  /** Runs a task on each node, and starts those that last through all rounds. */
  void begin() {
    for (int i = 0; i < 2 * fleet.nodes().size(); i++) {
      // Placement prefers a node that has the bundle.
      HostNode node = fleet.nodes().get(i / 2);
      TaskOrder task =
          i % 2 == 0
              ? ticks.task(prefix + "first-" + i, Duration.ZERO).on(node)
              : ticks.withProgram(prefix + "lasting-" + i, LONG);
      acknowledged.put(fleet.tasks().submit(task), "submitted");
      if (i % 2 == 0) {
        fleet.tasks().awaitSuccess(task.id());
      } else {
        lasting.add(task.id());
      }
    }
    lasting.forEach(fleet.tasks()::awaitProgress);
  }

  /** Runs the faults under load, and then cancels the lasting tasks. */
  List<RandomFaults.Done> run(Duration submitEvery, Supplier<List<RandomFaults.Done>> faults) {
    List<RandomFaults.Done> done;
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> clients.execute(this::nextClient),
              0,
              submitEvery.toMillis(),
              TimeUnit.MILLISECONDS);
      done = faults.get();
    }
    lasting.forEach(this::cancel);
    System.out.printf(
        "fired: %s; %d of %d tasks were acknowledged%n",
        RandomFaults.fired(done), acknowledged.size(), submitted.get() + 2 * lasting.size());
    return done;
  }

  /** Fails unless the fleet passes every check. */
  void judge(List<RandomFaults.Done> done) {
    Supplier<Observation> observer =
        () -> Internals.observe(fleet, acknowledged, task -> task.contains(prefix));
    assertThat(Checker.awaitAll(observer, REST_LIMIT)).isEmpty();
    assertThat(ticks.overlaps(time -> mayOverlap(done, time))).isEmpty();
    assertThat(acknowledged).containsValue("succeeded");
    assertThat(done).allSatisfy(each -> assertThat(each.fired()).isEqualTo(each.round().kinds()));
  }

  private static boolean mayOverlap(List<RandomFaults.Done> done, long epochMs) {
    Instant time = Instant.ofEpochMilli(epochMs);
    // The last round that had begun: a thawed node may outlast the wait for a whole fleet.
    return done.reversed().stream()
        .filter(each -> each.from().isBefore(time))
        .limit(2)
        .anyMatch(
            each ->
                time.isBefore(each.until().plusSeconds(5))
                    && each.round().kinds().stream().anyMatch(MAY_OVERLAP::contains));
  }

  /** Goes to the nodes in turn, whatever is wrong with them, and does not try again. */
  private void nextClient() {
    int index = turn.getAndIncrement() % freeClients.size();
    if (freeClients.get(index).tryAcquire()) {
      try {
        submitOne(fleet.nodes().get(index));
      } finally {
        freeClients.get(index).release();
      }
    }
  }

  private void submitOne(HostNode node) {
    int number = submitted.incrementAndGet();
    String id = prefix + "load-" + number;
    if (fleet.tasks().offer(node, ticks.task(id, SHORT)).isDone()) {
      acknowledged.putIfAbsent(id, "submitted");
    }
    String earlier = prefix + "load-" + (number - ASKED_AFTER);
    NodeApi.Reply reply = node.api().get("/v1/tasks/" + earlier);
    if (reply.isDone()) {
      acknowledged.put(earlier, reply.body().at("/facts/state").asText());
    }
  }

  /** A task may have failed already, after too many lost attempts. */
  private void cancel(String task) {
    Waiting.awaitTrue(
        "an answer to the cancellation of " + task,
        Waiting.LIMIT,
        () -> !fleet.anyReady().api().post("/v1/tasks/" + task + "/cancel").isUnavailable());
  }
}
