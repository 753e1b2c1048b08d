package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.GIB;
import static io.mycelium.actors.task.Tasks.KEEPER;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Capacity;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.Usage;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.PromisedRoom.Amount;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Residents;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.exec.Sandbox;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The effect of a node's capacity, files and drain on where tasks go. */
final class NodeChoiceTest {
  private static final long MIB = 1 << 20;
  private static final Capacity USUAL = new Capacity(0.5, GIB, 2 * GIB, GIB);

  private static NodeFacts facts(int number, Capacity capacity, boolean drained) {
    return new NodeFacts(
        node(number), 1, NodeKind.RHIZOMORPH, "north", capacity, _ -> false, true, drained);
  }

  private static FleetView fleet(Capacity first, Capacity second) {
    return Tasks.fleet(List.of(facts(1, first, false), facts(2, second, false)), SEARCH);
  }

  /** The nodes of many tasks, so that no tie passes for a preference. */
  private static List<NodeId> chosen(NetworkTask body, FleetView view) {
    return IntStream.range(0, 20)
        .mapToObj(number -> Placement.of(new TaskId("t-" + number), body, view, Set.of()))
        .filter(Placement.Here.class::isInstance)
        .map(placement -> ((Placement.Here) placement).node())
        .distinct()
        .toList();
  }

  /** Node 1 has the task's input, these other tasks, and this capacity. */
  private static List<NodeId> chosenForInput(long bytes, long tasks, Capacity capacity) {
    return chosen(
        Tasks.reading(new TaskFile("input", bytes, Tasks.BOOK.digest())),
        fleet(capacity, USUAL)
            .with(
                (node, _, _) ->
                    node.equals(node(1))
                        ? new Usage(tasks, false, true).having(bytes)
                        : new Usage(0, false, true)));
  }

  @Test
  void node_withMoreFreeMemoryOrIdleProcessors_isPreferred() {
    assertThat(chosen(Tasks.search(), fleet(USUAL, new Capacity(0.5, 3 * GIB, 4 * GIB, GIB))))
        .containsExactly(node(2));
    assertThat(chosen(Tasks.search(), fleet(USUAL, new Capacity(0.8, GIB, 2 * GIB, GIB))))
        .containsExactly(node(2));
  }

  @Test
  void node_withExactlyTheRoomForTheRelease_isUsed_andOneThatIsNotReadySaysSo() {
    Capacity exact = new Capacity(0.5, GIB / 4, GIB, 1_000);
    Capacity starting = new Capacity(0, 0, 0, 0);

    assertThat(chosen(Tasks.search(), fleet(starting, exact))).containsExactly(node(2));
    assertThat(Placement.of(Tasks.TASK, Tasks.search(), fleet(starting, starting), Set.of()))
        .asString()
        .contains("not ready");
  }

  @Test
  void node_withTheInputs_isWorthMoreOtherTasks_theLargerTheInputsAre() {
    assertThat(chosenForInput(2 * MIB, 4, USUAL)).containsExactly(node(1));
    assertThat(chosenForInput(2 * MIB, 5, USUAL)).containsExactly(node(2));
    assertThat(chosenForInput(100 * MIB, 7, USUAL)).containsExactly(node(1));
  }

  /** Node 1 has the item's input and these other tasks; node 2 is idle. Each has one processor. */
  private static NodeId chosenForItem(long bytes, long tasks) {
    Capacity roomy = new Capacity(0.5, GIB, 2 * GIB, 100 * GIB);
    Placement placement =
        Placement.of(
            new JobName("job").task(0),
            Tasks.reading(new TaskFile("input", bytes, Tasks.BOOK.digest())),
            fleet(roomy, roomy)
                .with(
                    (node, _, _) ->
                        node.equals(node(1))
                            ? new Usage(tasks, false, true).having(bytes)
                            : new Usage(0, false, true)),
            Set.of());
    return ((Placement.Here) placement).node();
  }

  @Test
  void item_waitsOneRoundForTheNodeWithItsInput_onlyIfThatIsLarge() {
    assertThat(chosenForItem(GIB - 1, 0)).isEqualTo(node(1));
    assertThat(chosenForItem(GIB - 1, 1)).isEqualTo(node(2));
    assertThat(chosenForItem(GIB, 1)).isEqualTo(node(1));
    assertThat(chosenForItem(50 * GIB, 2)).isEqualTo(node(2));
  }

  @Test
  void node_withTheInputs_needsNoDiskSpaceForThem() {
    assertThat(chosenForInput(100 * MIB, 0, new Capacity(0.5, GIB, 2 * GIB, MIB)))
        .containsExactly(node(1));
  }

  @Test
  void worker_getsNoVirtualMachine() {
    NodeFacts worker =
        new NodeFacts(
            node(1), 1, NodeKind.RHIZOMORPH, "north", USUAL, _ -> false, true, false, true);
    FleetView view =
        Tasks.fleet(
            List.of(worker), new ComponentId("vm-manager"), new ComponentId("distributed-ram"));

    assertThat(Placement.of(Tasks.TASK, Tasks.machine(), view, Set.of()))
        .asString()
        .contains("a worker runs no virtual machine");
  }

  @Test
  void waitingAttempt_movesOnlyToProcessorsThatNobodyHasClaimed() {
    TaskState.Running waiting = (TaskState.Running) TaskModel.running(Tasks.search()).state;
    FleetView view = Tasks.fleetOf(2);
    NodeDisk disk = new NodeDisk(GIB, 100 * GIB, 1_000);
    view.capabilities().putOffer(node(2), new NodeOffer(List.of(), 2_000, 1_500, disk, GIB));

    assertThat(RoomMoves.target(waiting, new Amount(0, 500), Map.of(), view)).isPresent();
    assertThat(RoomMoves.target(waiting, new Amount(0, 501), Map.of(), view)).isEmpty();
  }

  @Test
  void drainedNode_servesItsData_onlyToABoundTaskOrAsTheLastResort() {
    NetworkTask any = new NetworkTask.RunComponent(KEEPER, VersionRange.ANY, Tasks.work("read"));
    NetworkTask bound = any.with(Tasks.demanding(new Work.Requirements(0, null, node(1))));
    FleetView two = Tasks.fleet(List.of(facts(1, USUAL, true), facts(2, USUAL, false)), KEEPER);
    FleetView alone = Tasks.fleet(List.of(facts(1, USUAL, true)), KEEPER, SEARCH);

    assertThat(chosen(any, two)).containsExactly(node(2));
    assertThat(chosen(bound, two)).containsExactly(node(1));
    assertThat(chosen(any, alone)).containsExactly(node(1));
    assertThat(chosen(Tasks.search(), alone)).isEmpty();
  }

  @Test
  void operation_withItsOwnMemory_skipsNodesThatCouldNeverHoldIt() {
    FleetView.ReleaseFacts program =
        new FleetView.ReleaseFacts(
            SEARCH,
            Tasks.ONE,
            Tasks.rootOf(SEARCH),
            1,
            0,
            false,
            List.of(),
            false,
            Map.of("large", 4 * GIB, "huge", 9 * GIB),
            true);
    FleetView view =
        Tasks.fleetWith(List.of(Tasks.facts(node(1)), Tasks.facts(node(2))), Map.of(), program);
    view.capabilities().putOffer(node(1), new NodeOffer(List.of(), 1_000, 0).leavingForTasks(GIB));
    view.capabilities()
        .putOffer(node(2), new NodeOffer(List.of(), 1_000, 0).leavingForTasks(8 * GIB));
    NetworkTask body = new NetworkTask.RunComponent(SEARCH, VersionRange.ANY, Tasks.work("small"));

    assertThat(chosen(body, view)).containsExactlyInAnyOrder(node(1), node(2));
    assertThat(chosen(body.with(Tasks.work("large")), view)).containsExactly(node(2));
    assertThat(Placement.of(Tasks.TASK, body.with(Tasks.work("huge")), view, Set.of()))
        .isInstanceOf(Placement.Nowhere.class)
        .asString()
        .contains("has 8192 MiB", "needed are 9216", "total-memory");
  }

  @Test
  void program_placedBeforeItsNodeReportsThatItHasNoSandbox_waits_andLosesNoAttempt() {
    FleetView.ReleaseFacts program =
        new FleetView.ReleaseFacts(
            SEARCH, Tasks.ONE, Tasks.rootOf(SEARCH), 1, 0, false, List.of(), false, Map.of(), true);
    FleetView view = Tasks.fleetWith(List.of(Tasks.facts(node(1))), Map.of(), program);
    TaskState absent = new TaskState.Absent();
    var submission =
        (TaskDecisions.Submission.New)
            TaskDecisions.submit(absent, Tasks.TASK, Tasks.search(), Tasks.CAUSE, view);
    var placed = (TaskState.Placed) TaskDecisions.fold(absent, submission.events());
    String remedy = Sandbox.REQUIRED + "install bubblewrap";
    String reason =
        "search can't be loaded: "
            + new LoadException(LoadException.Reason.SANDBOX_MISSING, remedy).coded();

    assertThat(TaskDecisions.loadFailed(placed, reason, view)).isEmpty();

    view.capabilities().put(node(1), List.of(new Capability("sandbox", remedy)));
    assertThat(TaskDecisions.fold(placed, TaskDecisions.loadFailed(placed, reason, view)))
        .isInstanceOfSatisfying(
            TaskState.Waiting.class, waiting -> assertThat(waiting.losses().counted()).isZero());
  }

  @Test
  void program_waitsForANodeWhoseSandboxWorksOrIsWaived() {
    FleetView.ReleaseFacts program =
        new FleetView.ReleaseFacts(
            SEARCH, Tasks.ONE, Tasks.rootOf(SEARCH), 1, 0, false, List.of(), false, Map.of(), true);
    FleetView view =
        Tasks.fleetWith(List.of(Tasks.facts(node(1)), Tasks.facts(node(2))), Map.of(), program);
    String remedy = Sandbox.REQUIRED + "install bubblewrap";
    view.capabilities().put(node(1), List.of(new Capability("sandbox", remedy)));
    view.capabilities().put(node(2), List.of(new Capability("sandbox", remedy)));

    assertThat(Placement.of(Tasks.TASK, Tasks.search(), view, Set.of()))
        .isInstanceOf(Placement.Nowhere.class)
        .asString()
        .contains(remedy);
    ResidentRule rule =
        new ResidentRule(
            SEARCH, VersionRange.ANY, Tasks.work("run"), Residents.rule("all", "run").selector());
    assertThat(Target.of(rule, VersionRange.ANY, view, true).values())
        .containsOnly(new Target.Skipped(remedy));
    FleetView ofJava = Tasks.fleet(view.nodes(), SEARCH);
    ofJava.capabilities().put(node(1), List.of(new Capability("sandbox", remedy)));
    assertThat(chosen(Tasks.search(), ofJava)).contains(node(1));

    view.capabilities().put(node(1), List.of(new Capability("sandbox", "")));
    assertThat(chosen(Tasks.search(), view)).containsExactly(node(1));
    view.capabilities().put(node(2), List.of(new Capability("sandbox", "install bubblewrap")));
    assertThat(chosen(Tasks.search(), view)).containsExactlyInAnyOrder(node(1), node(2));
  }

  @Test
  void image_skipsNodesWithoutASandboxOrRoomInTheirCache() {
    FleetView.ReleaseFacts image =
        new FleetView.ReleaseFacts(
            new ComponentId("a.image"),
            Tasks.ONE,
            Digest.of(new byte[0]),
            GIB,
            0,
            false,
            List.of("sandbox"),
            false,
            Map.of(),
            true);
    FleetView view =
        Tasks.fleet(
            List.of(Tasks.facts(node(1)), Tasks.facts(node(2))),
            Map.of(Tasks.SEARCH, new FleetView.Besides.Found(List.of(image))),
            Tasks.SEARCH);
    view.capabilities().put(node(1), List.of(new Capability("sandbox", "install bubblewrap")));
    view.capabilities().put(node(2), List.of(new Capability("sandbox", "")));
    view.capabilities()
        .putOffer(
            node(2),
            new NodeOffer(List.of(), 1_000, 0, new NodeDisk(9 * GIB, 9 * GIB, 0, GIB), GIB));

    assertThat(Placement.of(Tasks.TASK, Tasks.search(), view, Set.of()))
        .isInstanceOf(Placement.Nowhere.class)
        .asString()
        .contains("install bubblewrap", "raise mycelium.cache.max-bytes");
  }
}
