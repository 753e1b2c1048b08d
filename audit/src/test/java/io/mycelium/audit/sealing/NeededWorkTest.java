package io.mycelium.audit.sealing;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.distribution.Digest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NeededWorkTest {
  /** Otherwise a result would be reused again after the rerun that has replaced it is sealed. */
  @Test
  void taskThatStays_keepsTheOtherTasksOfItsKey() {
    NeededWork needed = new NeededWork(_ -> Stream.empty());
    needed.addTask(TaskOrigin.Step.idOf(Envelope.GENESIS, 1).value());

    assertThat(needed.hasTask(TaskOrigin.Step.idOf(Envelope.GENESIS, 2).value())).isTrue();
    assertThat(needed.hasTask(TaskOrigin.Step.idOf(Digest.of(new byte[1]), 2).value())).isFalse();
  }
}
