package io.mycelium.audit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.proof.ArchiveLog;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Items under two shared leases, of which the second is lost with its node. */
class UnrecordedLeasesTest {
  private final WrittenLog log = new WrittenLog();
  private final Lease lost;

  UnrecordedLeasesTest() {
    log.download("tool", "first");
    log.load("tool", "first");
    Lease released = log.grant("tool", LeaseHolder.shared("1"));
    Lease recorded = run("job.a.1", released);
    log.instance(
        "tool", new ComponentEvent.SharedLeaseReleased(released, List.of(recorded.holder())));
    var _ = log.grant("tool", "job.a.2");
    lost = log.grant("tool", LeaseHolder.shared("2"));
    var _ = run("job.a.2", lost);
    var _ = run("job.a.3", lost);
    log.instance("tool", new ComponentEvent.LeaseGranted(run("job.a.4", lost)));
    log.at(10);
    var _ = run("job.a.5", lost);
    log.instance("tool", new ComponentEvent.LeaseVoided(lost, "node was lost"));
  }

  private Lease run(String task, Lease shared) {
    Lease own = shared.of(new LeaseHolder(new TaskId(task), 1));
    log.submit(task, "tool");
    log.task(task, new TaskEvent.Running(1, List.of(own)));
    return own;
  }

  private List<String> unrecordedAt(Instant time) {
    History history = new History(log, null, _ -> {});
    UnrecordedLeases leases = new UnrecordedLeases();
    var _ = history.replay(History.Kind.INSTANCE, WrittenLog.NODE + "/tool", time, leases::add);
    List<String> tasks = new ArrayList<>();
    leases.forEach(history, time, lease -> tasks.add(lease.task().value()));
    return tasks;
  }

  private String why(String task) {
    return log.ask(new AuditQuery.WhyTask(new TaskId(task), WrittenLog.second(20), false))
        .toString();
  }

  @Test
  void leases_thatTheInstanceLacks_comeFromTheirTasks() {
    assertThat(unrecordedAt(WrittenLog.second(20))).containsExactly("job.a.3", "job.a.5");
    assertThat(unrecordedAt(WrittenLog.second(5))).containsExactly("job.a.3");
  }

  @Test
  void leases_atAPastTime_areSoughtOnlyUntilTheSharedOneEnds() {
    log.at(30);
    for (int task = 0; task < 1_000; task++) {
      log.submit("later-" + task, "tool");
    }
    var _ = log.rowsRead();

    assertThat(unrecordedAt(WrittenLog.second(5))).containsExactly("job.a.3");
    assertThat(log.rowsRead()).isLessThan(500);
  }

  @ParameterizedTest
  @ValueSource(strings = {ArchiveLog.ID, SealLog.ID})
  void lostLease_onceTasksMayHaveLeftTheJournal_isIncomplete(String record) {
    History history = new History(log, null, _ -> {});
    UnrecordedLeases leases = new UnrecordedLeases();
    Instant time = WrittenLog.second(20);
    var _ = history.replay(History.Kind.INSTANCE, WrittenLog.NODE + "/tool", time, leases::add);
    assertThat(leases.incomplete(history)).isEmpty();

    Envelope any = log.eventsAfter(0, 1).getFirst().envelope();
    log.append(record, time, any.cause(), any.payload());

    assertThat(leases.incomplete(history)).containsExactly(lost);
  }

  @Test
  void whyTask_underASharedLease_namesTheLoadWhetherItWasRecordedOrNot() {
    assertThat(why("job.a.1"))
        .contains("component.bundle-cached", "under which 1 attempt had begun and ended");
    assertThat(why("job.a.3")).contains("component.bundle-cached", "component.slot-activated");
  }
}
