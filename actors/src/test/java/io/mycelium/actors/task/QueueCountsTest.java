package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.task.TaskQueue.Demand;
import io.mycelium.actors.task.TaskQueue.PoolId;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Lane;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The input, the tasks and the processors that a queue counts against its limits. */
final class QueueCountsTest {
  private static final TaskId A = new TaskId("a");
  private static final TaskId B = new TaskId("b");

  private final TaskQueue queue =
      new TaskQueue(new QueueLimits(100, 400), () -> 0.5, Tasks.node(1), () -> 0);

  private static Demand instanceOn(int node) {
    return new Demand(new PoolId(node(node), SEARCH), 0, 0);
  }

  private static Demand ofTwoCpus(int milliCpus) {
    return new Demand(new PoolId(node(1), null), milliCpus, 2_000);
  }

  private void waits(TaskId task, int inputBytes, String options) {
    Scheduling scheduling = Tasks.with(options).work().options();
    queue.waits(
        task, new TaskQueue.Waiter(inputBytes, scheduling, Lane.NONE, 0, List.of(), () -> {}));
  }

  private long tasksOn(int node) {
    return queue.usage(B, instanceOn(node)).tasks();
  }

  @Test
  void input_ofATaskThatWaitsAgain_countsOnce_andDeferredTasksGetHalfOfTheLimit() {
    waits(A, 150, "priority=0");
    waits(A, 150, "priority=0");

    assertThat(queue.refusal(Lane.NONE, 250, false)).isEmpty();
    assertThat(queue.refusal(Lane.NONE, 251, false)).isPresent();
    assertThat(queue.refusal(Lane.NONE, 50, true)).isEmpty();
    assertThat(queue.refusal(Lane.NONE, 51, true)).isPresent();
  }

  @Test
  void items_getAQuarterOfTheInput_butTheFirstMayBeLarger() {
    Lane job = new Lane("ann", "job.a");
    assertThat(queue.refusal(job, 300, false)).isEmpty();

    queue.waits(A, new TaskQueue.Waiter(60, Scheduling.NONE, job, 0, List.of(), () -> {}));
    assertThat(queue.refusal(job, 40, false)).isEmpty();
    assertThat(queue.refusal(job, 41, false)).isPresent();
  }

  @Test
  void task_thatMovesOrWaitsAgain_leavesItsNode() {
    queue.placed(A, instanceOn(1));
    queue.placed(A, instanceOn(2));
    assertThat(List.of(tasksOn(1), tasksOn(2))).containsExactly(0L, 1L);

    waits(A, 0, "priority=0");
    assertThat(tasksOn(2)).isZero();
  }

  @Test
  void load_onAQueueWithHalfOfTheShards_countsFurtherTasksTwice() {
    List.of("x", "y", "z").forEach(task -> queue.placed(new TaskId(task), instanceOn(1)));

    assertThat(tasksOn(1)).isEqualTo(5);
  }

  @Test
  void processors_canBeReservedExactlyUpToTheOffer() {
    queue.placed(A, ofTwoCpus(1_500));

    assertThat(queue.usage(B, ofTwoCpus(500)).hasRoom()).isTrue();
    assertThat(queue.usage(B, ofTwoCpus(501)).hasRoom()).isFalse();
  }

  @Test
  void order_mattersOnlyWhileATaskHasAPriorityOrReservesProcessors() {
    waits(A, 0, "priority=1");
    assertThat(queue.isOrderSensitive()).isTrue();
    waits(A, 0, "cpus=1");
    assertThat(queue.isOrderSensitive()).isTrue();
    waits(A, 0, "priority=0");
    assertThat(queue.isOrderSensitive()).isFalse();
  }
}
