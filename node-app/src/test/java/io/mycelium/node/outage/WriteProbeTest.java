package io.mycelium.node.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.MemoryRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WriteProbeTest {
  private final MemoryRecords store = new MemoryRecords();
  private final OutageRecord record = new OutageRecord(store);
  private long seconds;
  private long clockStep;
  private int events;
  private Runnable writeEvent = () -> events++;
  private final WriteProbe probe = member();

  private WriteProbe member() {
    return new WriteProbe(
        new WriteProbe.Ports(
            () -> {},
            record,
            () -> writeEvent.run(),
            () -> Instant.ofEpochSecond(seconds + clockStep),
            () -> Duration.ofSeconds(seconds).toNanos()));
  }

  private void run(int time, WriteProbe... members) {
    for (int passed = 0; passed < time; passed++) {
      Stream.of(members).forEach(WriteProbe::run);
      seconds++;
    }
  }

  private List<Long> outages() {
    List<OutageRecord.Outage> all = new ArrayList<>();
    record.drain(all::addAll);
    return all.stream().map(OutageRecord.Outage::seconds).toList();
  }

  @Test
  void readOnlyStore_ofAnIdleFleet_isNoticedWithoutEvents() {
    run(101, probe);
    store.setReadOnly(true);
    run(11, probe);
    assertThat(probe.failure()).contains("the store is read-only");
    assertThatThrownBy(probe::check).hasMessageContaining("read-only");

    run(88, probe);
    store.setReadOnly(false);
    run(1, probe);
    probe.check();
    assertThat(probe.failure()).isEmpty();
    assertThat(outages()).containsExactly(100L);
    assertThat(events).isZero();
  }

  @Test
  void store_thatRefusesOnlyEvents_failsUntilItTakesOne() {
    run(1, probe);
    writeEvent =
        () -> {
          throw new JournalUnavailableException("no room for events");
        };
    probe.written(false);
    run(59, probe);
    assertThat(probe.failure()).contains("no room for events");

    writeEvent = () -> events++;
    run(60, probe);
    assertThat(probe.failure()).isEmpty();
    assertThat(events).isOne();
    assertThat(outages()).containsExactly(60L);
  }

  @Test
  void write_thatHangs_isAFailure() {
    List<String> seen = new ArrayList<>();
    writeEvent =
        () -> {
          seconds += 15;
          probe.failure().ifPresent(seen::add);
        };
    probe.written(false);
    probe.run();
    assertThat(seen).containsExactly("a test write gets no answer");
  }

  @Test
  void outage_isATimeWithoutAnyMember_andNoStepOfAClock() {
    WriteProbe other = member();
    run(60, probe, other);
    run(60, other);
    clockStep = 7_200;
    run(60, other);
    run(61, probe, other);
    assertThat(outages()).isEmpty();

    seconds += 599;
    run(60, member(), member());
    assertThat(outages()).containsExactly(600L);
    assertThat(outages()).isEmpty();
  }
}
