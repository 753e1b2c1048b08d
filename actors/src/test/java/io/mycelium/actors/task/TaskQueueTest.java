package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.Processors;
import io.mycelium.actors.task.TaskDecisions.Submission;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Placement and admission within a burst, while the cards of the nodes do not change. */
class TaskQueueTest {
  private final Map<String, TaskState> states = new HashMap<>();
  private final List<String> woken = new ArrayList<>();
  private FleetView view = Tasks.fleetOf(1);
  private TaskQueue queue = Tasks.queue(2);
  private Cause cause = CAUSE;
  private long nanos;

  private QueueClient client(String id) {
    var ports =
        new TaskPorts(
            new RecordingEntities(),
            new FakeFleet(view),
            queue,
            InstantSource.system(),
            () -> 0,
            TaskSettings.DEFAULTS,
            _ -> {});
    return new QueueClient(new TaskId(id), ports, () -> woken.add(id));
  }

  private Submission submit(String id) {
    return submit(id, Tasks.search());
  }

  private Submission submit(String id, NetworkTask body) {
    QueueClient client = client(id);
    TaskState absent = new TaskState.Absent();
    Submission submission =
        client.admitted(
            absent, TaskDecisions.submit(absent, new TaskId(id), body, cause, client.view()));
    if (submission instanceof Submission.New(var events)) {
      states.put(id, TaskDecisions.fold(absent, events));
      place(id);
    }
    return submission;
  }

  private TaskState place(String id) {
    QueueClient client = client(id);
    TaskState before = states.getOrDefault(id, new TaskState.Absent());
    TaskState after = TaskDecisions.fold(before, TaskDecisions.place(before, client.view()));
    states.put(id, after);
    if (after instanceof TaskState.Waiting waiting) {
      var nowhere = (Placement.Nowhere) TaskDecisions.placement(waiting, client.view());
      client.awaitRoom(waiting, nowhere.full(), 0);
    } else {
      client.track(after);
    }
    return after;
  }

  private Map<NodeId, Long> burst(int tasks) {
    for (int i = states.size(); i < tasks; i++) {
      submit("t-" + i);
    }
    return states.values().stream()
        .filter(TaskState.Placed.class::isInstance)
        .collect(
            Collectors.groupingBy(task -> ((TaskState.Placed) task).node(), Collectors.counting()));
  }

  /**
   * The member with the queue is node 1 of three, and has just ended a task that took this long.
   */
  private void endATaskAtHome(NodeKind thirdKind, Duration time) {
    queue = new TaskQueue(new QueueLimits(100, 1_000), () -> 1.0 / 3, Tasks.node(1), () -> nanos);
    assertThat(submit("first")).isInstanceOf(Submission.New.class);
    nanos += time.toNanos();
    client("first").leave();
    view =
        view.only(
            List.of(
                member(1, NodeKind.DYNAMIC_SCLEROTIUM),
                member(2, NodeKind.DYNAMIC_SCLEROTIUM),
                member(3, thirdKind)));
  }

  private FleetView.NodeFacts member(int number, NodeKind kind) {
    FleetView.Capacity capacity = view.nodes().getFirst().capacity();
    return new FleetView.NodeFacts(
        Tasks.node(number), 1, kind, "north", capacity, _ -> true, true, false);
  }

  private Set<NodeId> nodesOfABurst(String name) {
    Set<NodeId> nodes = new HashSet<>();
    for (int number = 0; number < 9; number++) {
      var _ = submit(name + number);
      nodes.add(((TaskState.Attempting) place(name + number)).node());
    }
    return nodes;
  }

  @Test
  void quickTasks_stayWithTheirEntities_untilOneStaysLong() {
    endATaskAtHome(NodeKind.DYNAMIC_SCLEROTIUM, Duration.ofMillis(20));
    assertThat(nodesOfABurst("quick")).containsExactly(Tasks.node(1));

    nanos += Duration.ofMillis(400).toNanos();
    client("quick0").leave();
    nanos += Duration.ofMillis(200).toNanos();

    assertThat(nodesOfABurst("later")).containsOnly(Tasks.node(2), Tasks.node(3));
  }

  @Test
  void slowTasks_areSpread() {
    endATaskAtHome(NodeKind.DYNAMIC_SCLEROTIUM, Duration.ofSeconds(1));

    assertThat(nodesOfABurst("slow")).hasSize(3);
  }

  @Test
  void quickTasks_leaveNoNodeWithoutEntitiesIdle() {
    endATaskAtHome(NodeKind.RHIZOMORPH, Duration.ofMillis(20));

    assertThat(nodesOfABurst("quick")).hasSize(3);
  }

  @Test
  void burst_staysWithTheBundleAtFirst_thenSpreadsEvenly() {
    FleetView.Capacity capacity = Tasks.facts(node(1)).capacity();
    var holder =
        new FleetView.NodeFacts(
            node(1), 1, NodeKind.RHIZOMORPH, "north", capacity, _ -> true, true, false);
    view = Tasks.fleet(List.of(holder, Tasks.facts(node(2)), Tasks.facts(node(3))), SEARCH);

    assertThat(burst(4)).isEqualTo(Map.of(node(1), 4L));
    assertThat(burst(60)).isEqualTo(Map.of(node(1), 20L, node(2), 20L, node(3), 20L));
  }

  @Test
  void nodeWithAQuarterOfTheShards_fillsAQuarterOfAnInstance() {
    queue = new TaskQueue(new QueueLimits(100, 1_000), () -> 0.25, Tasks.node(1), () -> nanos);

    assertThat(burst(100)).isEqualTo(Map.of(node(1), RunnerCommand.MAX_RUNNING / 4L));
  }

  @Test
  void tasksBeyondCapacity_waitInOrder_andBeyondTheLimitAreRefused() {
    burst(RunnerCommand.MAX_RUNNING);
    submit("first");
    submit("second");

    Submission.Refused refused = (Submission.Refused) submit("third");
    assertThat(refused.reason()).isEqualTo(TaskReply.Reason.QUEUE_FULL);
    assertThat(refused.text()).contains("2 waiting tasks (mycelium.tasks.max-waiting)");
    assertThat(woken).isEmpty();

    client("t-0").leave();
    assertThat(woken).containsExactly("first");
    assertThat(place("second")).as("out of turn").isInstanceOf(TaskState.Waiting.class);
    client("first").leave();
    assertThat(woken).as("the turn of a cancelled task").containsExactly("first", "second");
    assertThat(place("second")).isInstanceOf(TaskState.Placed.class);
    assertThat(submit("third")).isInstanceOf(Submission.New.class);
  }

  @Test
  void waitingInput_beyondItsLimit_isRefused() {
    view = Tasks.fleetOf(0);
    queue = new TaskQueue(new QueueLimits(100, 5), () -> 1, Tasks.node(1), () -> nanos);

    assertThat(submit("three-bytes")).isInstanceOf(Submission.New.class);
    assertThat(((Submission.Refused) submit("three-more")).text())
        .contains("5 bytes of input (mycelium.tasks.max-waiting-input)");
  }

  @Test
  void higherPriority_getsTheNextRoom() {
    burst(RunnerCommand.MAX_RUNNING);
    submit("plain");
    submit("urgent", Tasks.with("priority=1"));
    client("t-0").leave();

    assertThat(woken).containsExactly("urgent");
    assertThat(place("plain")).isInstanceOf(TaskState.Waiting.class);
    assertThat(place("urgent")).isInstanceOf(TaskState.Placed.class);
  }

  @Test
  void largeTask_isPassedWhileEarlierOnesHoldItsCpus_andNotAfterThat() {
    view.capabilities().putOffer(node(1), new NodeOffer(List.of(), 2_000, 0));
    submit("first", Tasks.with("cpus=1.5"));
    submit("large", Tasks.with("cpus=2"));
    submit("small", Tasks.with("cpus=0.5"));
    submit("plain");
    assertThat(place("plain")).isInstanceOf(TaskState.Placed.class);
    assertThat(place("small")).isInstanceOf(TaskState.Placed.class);

    client("first").leave();
    submit("late", Tasks.with("cpus=0.5"));
    assertThat(place("late")).isInstanceOf(TaskState.Waiting.class);
    assertThat(client("late").blockers())
        .containsExactly("task small holds CPUs", "task large is next");
    client("small").leave();
    assertThat(place("large")).isInstanceOf(TaskState.Placed.class);
    client("large").leave();
    assertThat(woken).containsExactly("small", "large", "late");
  }

  @Test
  void placement_needsLabelsAndCpus_andPrefersUnclaimedOnes() {
    view = Tasks.fleetOf(5);
    List<String> ssd = List.of("disk=ssd");
    view.capabilities().putOffer(node(1), new NodeOffer(List.of("disk=hdd"), 2_000, 0));
    view.capabilities().putOffer(node(2), new NodeOffer(ssd, 1_000, 0));
    view.capabilities().putOffer(node(3), new NodeOffer(ssd, 2_000, 1));
    view.capabilities().putOffer(node(4), new NodeOffer(ssd, 2_000, 0));
    List.of("a", "b", "c").forEach(id -> submit(id, Tasks.with("cpus=2 where=disk=ssd")));

    assertThat(((TaskState.Placed) place("a")).node()).isEqualTo(node(4));
    var nowhere =
        (Placement.Nowhere)
            TaskDecisions.placement((TaskState.Waiting) place("c"), client("c").view());
    assertThat(nowhere.nodes())
        .map(Placement.NotHere::reason)
        .containsExactly(
            "lacks the label disk=ssd (mycelium.labels)",
            "has 1 CPUs, needed are 2 (mycelium.cpus)",
            Placement.CPUS_TAKEN,
            Placement.CPUS_TAKEN,
            "has not reported its labels and CPUs yet");
  }

  @Test
  void deferredTasks_leaveHalfOfTheQueueToOthers() {
    view = Tasks.fleetOf(0);
    assertThat(submit("a", Tasks.with("after=x"))).isInstanceOf(Submission.New.class);
    assertThat(((Submission.Refused) submit("b", Tasks.with("after=x"))).text()).contains("half");
    assertThat(submit("plain")).isInstanceOf(Submission.New.class);
  }

  @Test
  void tasks_whoseIdsOnlyLookLikeItems_useTheWholeQueue() {
    view = Tasks.fleetOf(0);
    queue = Tasks.queue(8);

    for (int number = 1; number <= 4; number++) {
      assertThat(submit("job.a." + number)).isInstanceOf(Submission.New.class);
    }
  }

  @Test
  void itemsOfJobs_fillOnlyAQuarterOfTheQueue() {
    cause = Cause.of("ann", "job");
    view = Tasks.fleetOf(0);
    queue = Tasks.queue(8);
    submit("job.a.1");

    assertThat(submit("job.b.1")).isInstanceOf(Submission.New.class);
    assertThat(submit("job.a.2")).asString().contains("QUEUE_FULL", "a quarter");
    assertThat(submit("deferred", Tasks.with("after=x"))).isInstanceOf(Submission.New.class);
    client("job.a.1").leave();
    assertThat(submit("job.a.2")).isInstanceOf(Submission.New.class);
  }

  @Test
  void submitter_whoseJobsFillTheirPartOfTheQueue_leavesAnotherRoomAndEverySecondTurn() {
    cause = Cause.of("ann", "job");
    queue =
        new TaskQueue(
            new QueueLimits(120, 9_999),
            () -> 1.0 / RunnerCommand.MAX_RUNNING,
            Tasks.node(1),
            () -> nanos);
    for (int job = 0; job < 50; job++) {
      submit("job.a%d.1".formatted(job));
    }
    assertThat(submit("job.more.1")).isInstanceOf(Submission.Refused.class);

    cause = Cause.of("bob", "job");
    for (int item = 1; item <= 10; item++) {
      assertThat(submit("job.b." + item)).isInstanceOf(Submission.New.class);
    }
    client("job.a0.1").leave();
    for (int turn = 0; turn < 3; turn++) {
      assertThat(place(woken.get(turn))).isInstanceOf(TaskState.Placed.class);
      client(woken.get(turn)).leave();
    }

    assertThat(woken).containsExactly("job.a1.1", "job.b.1", "job.a2.1", "job.b.2");
  }

  @Test
  void job_thatFillsItsQuarter_leavesRoomToTheSubmittersNextJob() {
    cause = Cause.of("ann", "job");
    view = Tasks.fleetOf(0);
    queue = Tasks.queue(16);
    List.of(1, 2, 3, 4).forEach(item -> submit("job.a." + item));

    assertThat(submit("job.a.5")).isInstanceOf(Submission.Refused.class);
    assertThat(submit("job.b.1")).isInstanceOf(Submission.New.class);
  }

  @Test
  void itemsOfAJob_reachEveryProcessor_alsoWhereTheBundleIsMissing() {
    view = Tasks.fleetOf(3);
    queue = new TaskQueue(new QueueLimits(100, 1_000), () -> 0.5, Tasks.node(1), () -> nanos);
    Map.of(1, 1_000, 2, 2_000, 3, 9_000)
        .forEach(
            (number, cpus) ->
                view.capabilities().putOffer(node(number), new NodeOffer(List.of(), cpus, 0)));
    assertThat(Processors.places(Tasks.search(), view)).isEqualTo(12);
    assertThat(Processors.places(Tasks.with("cpus=2"), view)).isEqualTo(5);
    assertThat(Processors.places(Tasks.with("where=disk=ssd"), view)).isZero();

    for (int item = 1; item <= 12; item++) {
      submit("job.a." + item);
    }

    assertThat(burst(12)).isEqualTo(Map.of(node(1), 1L, node(2), 2L, node(3), 9L));
  }
}
