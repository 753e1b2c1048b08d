package io.mycelium.node.offline;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.Lane;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.memory.SlotKey;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandingOrdersTest {
  private static final ComponentId SENSOR = new ComponentId("sensor");
  private static final Version ONE = Version.parse("1.0.0");
  private static final TaskId RESIDENT = new TaskId("resident.sensor.1");
  private static final TaskId OTHER = new TaskId("other");

  private final StandingOrders orders = new StandingOrders(StandingOrders.Saved.NONE);

  private void ensure(long generation) {
    assertThat(
            orders.admit(
                new AgentCommand.Ensure(
                    SENSOR,
                    ONE,
                    Digest.of(new byte[1]),
                    generation,
                    Isolation.LAYER,
                    1,
                    CallbackRef.nobody())))
        .isTrue();
  }

  private boolean start(TaskId task, long offlineMs) {
    Lease lease = new Lease(task, 1, new NodeId("aa".repeat(32)), SENSOR, ONE, 1, 1, 1);
    return orders.admit(
        new RunnerCommand.Start(
            lease,
            List.of(),
            "serve",
            new byte[0],
            CallbackRef.nobody(),
            0,
            List.of(),
            0,
            0,
            offlineMs,
            false,
            true,
            Lane.NONE,
            false,
            null,
            null,
            false,
            0),
        false);
  }

  @BeforeEach
  void runTheResident() {
    ensure(1);
    orders.loaded(new SlotKey(SENSOR, 1));
    assertThat(start(RESIDENT, 60_000)).isTrue();
  }

  @Test
  void goOffline_isRefusedWhileAnythingElseRunsOrLoads_andAdmitsNothingAfterwards() {
    assertThat(start(OTHER, 60_000)).isTrue();
    assertThat(orders.goOffline()).isFalse();
    orders.reported(new RunnerReport.Cancelled(OTHER, 1));
    ensure(2);
    assertThat(orders.goOffline()).isFalse();
    orders.gone(new SlotKey(SENSOR, 2));

    assertThat(orders.goOffline()).isTrue();
    assertThat(start(OTHER, 0)).isFalse();
  }

  @Test
  void cancel_dropsTheOrder_unlessTheWorkerShutsDown() {
    assertThat(orders.admit(new RunnerCommand.Cancel(RESIDENT, 1), true)).isTrue();
    assertThat(orders.isEmpty()).isFalse();

    assertThat(orders.admit(new RunnerCommand.Cancel(RESIDENT, 1), false)).isTrue();
    assertThat(orders.isEmpty()).isTrue();
  }

  @Test
  void newTask_withoutTheOption_dropsTheOrder() {
    assertThat(start(new TaskId("resident.sensor.2"), 0)).isTrue();

    assertThat(orders.isEmpty()).isTrue();
  }

  @Test
  void order_outlivesItsProcess_untilTheFleetHasHadTimeToRepeatIt(@TempDir Path folder) {
    assertThat(IntStream.range(0, 100).allMatch(_ -> orders.countLinkedSecond())).isTrue();
    assertThat(orders.nextRun(RESIDENT)).isEqualTo(1);
    new OfflineFolder(folder).save(orders);

    StandingOrders next = new StandingOrders(new OfflineFolder(folder).orders());
    assertThat(next.nextRun(RESIDENT)).isEqualTo(2);
    assertThat(IntStream.range(0, 30).noneMatch(_ -> next.countLinkedSecond()))
        .as("no renewal of its time")
        .isTrue();
    assertThat(next.isEmpty()).isFalse();
    assertThat(next.countLinkedSecond()).isTrue();
    assertThat(next.isEmpty()).isTrue();
  }

  @Test
  void order_isKeptForAsLongAsItsComponentLoads() {
    orders.gone(new SlotKey(SENSOR, 1));
    ensure(2);
    assertThat(IntStream.range(0, 100).allMatch(_ -> orders.countLinkedSecond())).isTrue();
    assertThat(orders.isEmpty()).isFalse();

    orders.loaded(new SlotKey(SENSOR, 2));
    assertThat(IntStream.range(0, 31).allMatch(_ -> orders.countLinkedSecond())).isTrue();
    assertThat(orders.isEmpty()).isTrue();
  }

  @Test
  void absence_isNotShortenedByAClockThatWasReset() {
    OfflineFolder.Absence absence = new OfflineFolder.Absence(1_000_000, 5_000);

    assertThat(absence.lengthMs(0)).isEqualTo(5_000);
    assertThat(absence.lengthMs(1_060_000)).isEqualTo(60_000);
  }
}
