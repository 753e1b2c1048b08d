package io.mycelium.node.api.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Step;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.node.api.ListFilter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeDrainsTest {
  private static final NodeId NODE = new NodeId("a".repeat(64));
  private static final Principal WHO = new Principal("test", Role.OPERATOR);
  private static final DrainOrder MOVE =
      new DrainOrder(NODE, true, "1", true, Duration.ofSeconds(30), false);

  private static final DrainOrder WAIT =
      new DrainOrder(NODE, true, "1", false, Duration.ofSeconds(2), true);

  private final Fleet fleet = new Fleet();
  private final NodeDrains drains = fleet.anotherNode();

  @Test
  void drain_tellsTheComponents_andNotesLastCopies() {
    fleet.last = "\"volume a\"";

    DrainWork work = finish(drains, DrainOrder.of(NODE, true, ""));

    assertThat(fleet.done).containsExactly("drained true", "drain");
    assertThat(work.state()).isEqualTo("done");
    assertThat(work.notes()).singleElement().asString().endsWith("last copy of volume a");
  }

  @Test
  void wait_withALastCopy_isRefused_andChangesNothing() {
    fleet.last = "\"volume a\"";

    DrainWork work = finish(drains, WAIT);

    assertThat(work.state()).isEqualTo("failed");
    assertThat(work.reason()).contains("last copy of volume a", "Nothing was changed", "--force");
    assertThat(fleet.done).containsExactly("check");
  }

  @Test
  void wait_movesNothing_andNamesTheTasksThatOutlastIt() {
    fleet.run("row", "plain", "resident.store.1");

    DrainWork work = finish(drains, WAIT);

    assertThat(work.state()).isEqualTo("failed");
    assertThat(work.tasks()).containsExactlyInAnyOrder("row", "plain");
    assertThat(work.lines().getLast().text()).isEqualTo("waiting for 2 tasks: plain, row");
    assertThat(fleet.done).containsExactly("check", "drained true", "drain");
  }

  @ParameterizedTest
  @CsvSource({
    "false, FORCED,     done,   'drained true,drain'",
    "true,  FORCED,     done,   'drained true,drain,move'",
    "true,  ENFORCED,   failed, 'drained true,drain,move'",
    "true,  CHECK_ONLY, failed, check"
  })
  void lastCopy_thatStays_isNamed_andFailsTheWorkUnlessForced(
      boolean move, DrainOrder.Guard guard, String state, String steps) {
    fleet.last = "\"volume a\"";

    DrainWork work =
        finish(drains, new DrainOrder(NODE, true, "", move, Duration.ofSeconds(30), true, guard));

    assertThat(work.state()).isEqualTo(state);
    assertThat(work.notes()).singleElement().asString().endsWith("last copy of volume a");
    assertThat(String.join(",", fleet.done)).isEqualTo(steps);
  }

  @Test
  void move_takesATaskWhoseIdOnlyLooksLikeAResidents() {
    fleet.submittedBy = "submit";
    fleet.run("resident.store.1");

    var _ = finish(drains, new DrainOrder(NODE, true, "1", true, Duration.ofSeconds(2), false));

    assertThat(fleet.done).contains("restart resident.store.1");
  }

  @Test
  void move_leavesResidentsAlone_andDoesNotBlameThem_whileAnotherTaskStays() {
    fleet.run("row");
    fleet.runOf("cache", "resident.cache.1");
    fleet.migration = "failed";

    assertThat(finish(drains, MOVE).tasks()).containsExactly("row");
    assertThat(fleet.done).doesNotContain("restart resident.cache.1");
  }

  @Test
  void move_waitsForResidentsUntilItsTimeout_sinceTheyStopLast() {
    fleet.run("plain");
    fleet.runOf("cache", "resident.cache.1");
    Duration begun = fleet.now();

    assertThat(
            finish(drains, new DrainOrder(NODE, true, "1", true, Duration.ofSeconds(150), false))
                .tasks())
        .containsExactly("resident.cache.1");
    assertThat(fleet.done).contains("restart plain");
    assertThat(fleet.lastRestart.minus(begun)).isGreaterThan(Duration.ofSeconds(75));
  }

  @Test
  void move_withPodsThatStay_failsAndNamesThem() {
    fleet.pods =
        new DrainedFleet.Pods(List.of("pod a/held"), List.of("pod a/bare has no controller"));

    DrainWork work =
        finish(drains, new DrainOrder(NODE, true, "1", true, Duration.ofSeconds(2), false));

    assertThat(work.state()).isEqualTo("failed");
    assertThat(work.notes())
        .containsExactly(
            "pod a/bare has no controller", "the time is over for evicting pod a/held");
  }

  @Test
  void move_runsDeclaredMovesFirst_andRestartsTheOthers() {
    fleet.run("row", "plain", "resident.store.1");

    assertThat(finish(drains, MOVE).state()).isEqualTo("done");
    assertThat(finish(drains, MOVE).state()).isEqualTo("done");

    assertThat(fleet.done)
        .containsExactly("migrate", "drained true", "drain", "move", "restart plain");
  }

  @Test
  void move_whoseStepFails_leavesTheTask() {
    fleet.run("row");
    fleet.migration = "failed";

    DrainWork work = finish(drains, MOVE);

    assertThat(work.state()).isEqualTo("failed");
    assertThat(work.tasks()).containsExactly("row");
    assertThat(work.lines()).contains(new DrainWork.DrainLine("machine m stays: too slow", null));
    assertThat(drains.move(new TaskId("row"), NODE, WHO))
        .isEqualTo(new Outcome.Refused(Outcome.Reason.CONFLICT, "machine m stays: too slow"));
    assertThat(fleet.done).doesNotContain("restart row");
  }

  @Test
  void move_repeatedElsewhere_sharesTheStep_andAResumeOnAThirdNodeEndsBoth() {
    fleet.run("row");
    fleet.migration = "running";
    NodeDrains second = fleet.anotherNode();
    await().atMost(Duration.ofSeconds(20)).until(() -> work(drains, MOVE).lines().size() > 1);
    await().atMost(Duration.ofSeconds(20)).until(() -> work(second, MOVE).lines().size() > 1);

    var _ = finish(fleet.anotherNode(), DrainOrder.of(NODE, false, ""));

    assertThat(finish(drains, MOVE).state()).isEqualTo("cancelled");
    assertThat(finish(second, MOVE).state()).isEqualTo("cancelled");
    assertThat(fleet.done).containsExactly("migrate", "drained false", "resume");
  }

  @Test
  void manyOrders_forOneNode_areLimited_butItsResumeIsNot() {
    fleet.run("row");
    fleet.migration = "running";

    List<ApiException> refusals = new CopyOnWriteArrayList<>();
    for (int id = 0; id <= NodeDrains.MAX_RUNNING_FOR_NODE; id++) {
      try {
        var _ =
            work(drains, new DrainOrder(NODE, true, "n" + id, true, Duration.ofHours(1), false));
      } catch (ApiException e) {
        refusals.add(e);
      }
    }

    assertThat(refusals).singleElement().asString().contains("8 drains of this node");
    assertThat(finish(drains, DrainOrder.of(NODE, false, "")).state()).isEqualTo("done");
  }

  @Test
  void move_repeatedWithALongerTimeout_keepsItsStep() {
    fleet.run("row");
    fleet.migration = "running";
    DrainOrder longer = new DrainOrder(NODE, true, "2", true, Duration.ofDays(9), false);
    await().atMost(Duration.ofSeconds(20)).until(() -> work(drains, MOVE).lines().size() > 1);
    await().atMost(Duration.ofSeconds(20)).until(() -> work(drains, longer).lines().size() > 1);

    fleet.skipped = Duration.ofHours(1);
    await().atMost(Duration.ofSeconds(20)).until(() -> fleet.done.contains("drain"));

    assertThat(fleet.tasks.values()).noneMatch(task -> task.text("state").equals("cancelled"));
    assertThat(work(drains, longer).state()).isEqualTo("running");
    var _ = finish(drains, DrainOrder.of(NODE, false, ""));
  }

  @Test
  void move_withoutAnId_afterAResumeElsewhere_drainsAgain() {
    DrainOrder unnamed = new DrainOrder(NODE, true, "", true, Duration.ofHours(1), false);
    fleet.run("row");
    fleet.migration = "running";
    assertThat(work(drains, unnamed).isRunning()).isTrue();
    await().atMost(Duration.ofSeconds(20)).until(() -> fleet.tasks.size() == 2);
    fleet.tasks.remove("row");
    fleet.tasks.replaceAll((id, _) -> new Resource(id, Map.of("state", "succeeded")));
    await().atMost(Duration.ofSeconds(20)).until(() -> fleet.done.contains("move"));
    Polling.pause(Duration.ofMillis(500));
    var _ = finish(fleet.anotherNode(), DrainOrder.of(NODE, false, ""));

    assertThat(finish(drains, unnamed).state()).isEqualTo("done");
    assertThat(fleet.drained).isTrue();
  }

  private static DrainWork work(NodeDrains on, DrainOrder order) {
    return Objects.requireNonNull(
        on.order(order, WHO).orThrow().as(NodesApi.DrainFacts.class).work());
  }

  private static DrainWork finish(NodeDrains on, DrainOrder order) {
    return await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> work(on, order), work -> !work.isRunning());
  }

  /** A node whose task {@code row} has a declared move. Its time passes faster. */
  static final class Fleet implements DrainedFleet.Nodes, DrainedFleet.Tasks, DrainedFleet.Clock {
    private static final Outcome DONE = Outcome.done("done", Map.of());
    final List<String> done = new CopyOnWriteArrayList<>();
    final Map<String, Resource> tasks = new ConcurrentHashMap<>();
    volatile String migration = "succeeded";
    volatile String last = "";
    volatile String submittedBy = TaskOrigin.Endless.COMMAND;
    volatile DrainedFleet.Pods pods = DrainedFleet.Pods.NONE;
    volatile Duration skipped = Duration.ZERO;
    volatile Duration lastRestart = Duration.ZERO;
    private volatile boolean drained;

    NodeDrains anotherNode() {
      return new NodeDrains(new DrainedFleet(this, this, this));
    }

    void run(String... names) {
      runOf("store", names);
    }

    void runOf(String component, String... names) {
      for (String name : names) {
        tasks.put(
            name,
            new Resource(
                name, Map.of("state", "running", "node", NODE.value(), "component", component)));
      }
    }

    @Override
    public Optional<Boolean> isDrained(NodeId node) {
      return Optional.of(drained);
    }

    @Override
    public Outcome setDrained(NodeId node, boolean now, Principal who) {
      drained = now;
      done.add("drained " + now);
      return DONE;
    }

    @Override
    public DrainedFleet.Pods evictPods(NodeId node) {
      return pods;
    }

    @Override
    public TaskOrigin originOf(TaskId task) {
      return TaskOrigin.of(task, Cause.of("ann", submittedBy));
    }

    @Override
    public List<String> keepersOfData() {
      return List.of("store");
    }

    @Override
    public List<String> possibleKeepersOfData() {
      return keepersOfData();
    }

    @Override
    public Optional<DeclaredMove> moveOf(Resource task, Duration timeout) {
      Step.Run run =
          new Step.Run("migrate", Extension.USUAL_KIND, Map.of(), Map.of(), "", false, false);
      var source = new Table.Tasks("host", "", Optional.of(new Step("{row.task} == row", run, "")));
      return DeclaredMove.of(
          new ComponentId("hosts"),
          new Table("machines", "", "machine", source, List.of(), ""),
          new Resource("m", Map.of("machine", "m", "task", task.name())),
          Duration.ofDays(1));
    }

    @Override
    public Outcome restart(TaskId task, NodeId from, Principal who) {
      done.add("restart " + task);
      lastRestart = now();
      // A resident's task is bound to its node.
      if (!(originOf(task) instanceof TaskOrigin.Resident)) {
        tasks.remove(task.value());
      }
      return DONE;
    }

    @Override
    public List<Resource> list(ListQuery query) {
      return ListFilter.page(ResourceKind.TASKS, List.copyOf(tasks.values()), query).items();
    }

    @Override
    public Optional<Resource> await(TaskId task, Duration limit) {
      pause(limit);
      return Optional.ofNullable(tasks.get(task.value()));
    }

    @Override
    public Outcome submit(TaskSubmission task, Principal who) {
      boolean migrates = task.operation().equals("migrate");
      String state = migrates ? migration : "succeeded";
      done.add(migrates ? "migrate" : Json.readObject(task.input(), "input").path("step").asText());
      if (migrates && state.equals("succeeded")) {
        tasks.remove("row");
      }
      tasks.put(
          task.id().value(),
          new Resource(
              task.id().value(),
              Map.of(
                  "state",
                  state,
                  "reason",
                  "a.SlowException: too slow",
                  "result",
                  "{\"last\": [%s]}".formatted(last))));
      return DONE;
    }

    @Override
    public Outcome cancel(TaskId task, Principal who) {
      tasks.put(task.value(), new Resource(task.value(), Map.of("state", "cancelled")));
      return DONE;
    }

    @Override
    public Duration now() {
      return Duration.ofNanos(System.nanoTime())
          .multipliedBy(migration.equals("running") ? 5 : 100)
          .plus(skipped);
    }

    @Override
    public void pause(Duration time) {
      Polling.pause(time.dividedBy(100));
    }
  }
}
