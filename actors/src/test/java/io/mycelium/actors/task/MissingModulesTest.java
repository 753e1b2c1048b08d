package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskDecisions.fold;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.MissingModules;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.resident.Residents;
import io.mycelium.actors.resident.Target;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A component that needs a JDK module goes to the nodes that have it. */
final class MissingModulesTest {
  private static final String FAILURE =
      "MODULES_UNRESOLVABLE: s-1: FindException: Module jdk.compiler not found, required by s";
  private static final String REPORTED = new MissingModules().failed(Tasks.rootOf(SEARCH), FAILURE);
  private static final String REASON = "1.0.0 needs the JDK module jdk.compiler";
  private static final NodeFacts MEMBER = Tasks.facts(node(0));

  private static NodeFacts worker(int number) {
    return new NodeFacts(
        node(number), 1, MEMBER.kind(), "", MEMBER.capacity(), _ -> true, true, false, true);
  }

  private static FleetView whereWorkerOneFailed(FleetView view, Digest root) {
    MissingModules modules = new MissingModules();
    var _ = modules.failed(root, FAILURE);
    view.capabilities().put(node(0), List.of());
    view.capabilities().put(node(1), modules.capabilities());
    return view;
  }

  private static Placement placed(Digest failed, NodeFacts... nodes) {
    FleetView view = whereWorkerOneFailed(Tasks.fleet(List.of(nodes), SEARCH), failed);
    return Placement.of(TASK, Tasks.search(), view, Set.of());
  }

  private static TaskState.Placed submitted(FleetView view) {
    TaskState absent = new TaskState.Absent();
    var submission = TaskDecisions.submit(absent, TASK, Tasks.search(), Tasks.CAUSE, view);
    return (TaskState.Placed) fold(absent, ((TaskDecisions.Submission.New) submission).events());
  }

  @Test
  void task_skipsANodeThatReportsItsBundle_butNotOneThatReportsAnother() {
    assertThat(placed(Tasks.rootOf(SEARCH), MEMBER, worker(1)))
        .isEqualTo(new Placement.Here(node(0), 1, List.of()));
    assertThat(placed(Tasks.rootOf(Tasks.KEEPER), MEMBER, worker(1)))
        .isEqualTo(new Placement.Here(node(1), 1, List.of()));
  }

  @Test
  void task_thatNoNodeCanLoad_isRefusedWithTheModule() {
    assertThat(placed(Tasks.rootOf(SEARCH), worker(1)))
        .isInstanceOf(Placement.NoRelease.class)
        .asString()
        .contains(REASON);
  }

  @Test
  void firstLoad_onOneOfManyWorkers_doesNotCount_andAMemberComesNext() {
    Stream<NodeFacts> workers = IntStream.range(1, 20).mapToObj(MissingModulesTest::worker);
    FleetView view = Tasks.fleet(Stream.concat(Stream.of(MEMBER), workers).toList(), SEARCH);
    TaskState.Placed first = submitted(view);

    var second = (TaskState.Placed) fold(first, TaskDecisions.loadFailed(first, REPORTED, view));

    assertThat(first.node()).isNotEqualTo(MEMBER.node());
    assertThat(second.node()).isEqualTo(MEMBER.node());
    assertThat(second.losses().counted()).isZero();
  }

  @Test
  void firstLoad_withoutAnotherNode_failsTheTask() {
    FleetView view = Tasks.fleet(List.of(worker(1)), SEARCH);
    TaskState.Placed first = submitted(view);

    var ended = (TaskState.Ended) fold(first, TaskDecisions.loadFailed(first, REPORTED, view));

    assertThat(ended.reason()).startsWith(FAILURE).contains("needs the JDK module jdk.compiler");
  }

  @Test
  void runningTask_thatMissesADesktopClass_movesOnlyIfTheRuntimeLacksTheModule() {
    FleetView view = Tasks.fleet(List.of(MEMBER, worker(1)), SEARCH);
    TaskState placed = submitted(view);
    TaskState running =
        fold(placed, TaskDecisions.granted(placed, 1, List.of(Tasks.lease(1, node(1), SEARCH))));
    String failure = "java.lang.NoClassDefFoundError: java/beans/Introspector\n  at a.B.c";
    Function<Boolean, List<TaskEvent>> events =
        hasDesktop -> {
          String reason = new MissingModules(hasDesktop).failed(Tasks.rootOf(SEARCH), failure);
          return TaskDecisions.report(running, new RunnerReport.Failed(TASK, 1, reason), view);
        };

    assertThat(events.apply(false))
        .endsWith(new TaskEvent.Placed(2, node(0), 1, List.of()))
        .asString()
        .contains("Introspector; the component needs the JDK module java.desktop");
    assertThat(fold(running, events.apply(true))).isInstanceOf(TaskState.Ended.class);
  }

  @Test
  void resident_skipsTheNode_withTheModule() {
    FleetView view =
        whereWorkerOneFailed(
            new FleetView(List.of(MEMBER, worker(1)), new Residents.Log(7, Tasks.ONE)),
            Digest.of(new byte[0]));

    var targets = Target.of(Residents.rule("all", "run"), VersionRange.ANY, view, true);

    assertThat(targets).containsEntry(node(0), new Target.Wanted(Tasks.ONE));
    assertThat(targets.get(node(1))).isInstanceOf(Target.Skipped.class).asString().contains(REASON);
  }

  @Test
  void node_remembersOnlyModulesOfTheJdk_andOnlyTheLatestBundles() {
    MissingModules modules = new MissingModules();
    String other = FAILURE.replace("jdk.compiler", "org.acme");

    assertThat(modules.failed(Tasks.rootOf(SEARCH), other)).isEqualTo(other);
    assertThat(modules.capabilities()).isEmpty();
    IntStream.range(0, 40).forEach(i -> modules.failed(Digest.of(new byte[i]), FAILURE));
    assertThat(modules.capabilities()).hasSize(16);
  }
}
