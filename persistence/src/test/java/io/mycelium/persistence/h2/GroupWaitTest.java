package io.mycelium.persistence.h2;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupWaitTest {
  @Test
  void nanos_afterTheWritesOfOneTask_isZero() {
    assertThat(IntStream.rangeClosed(0, 3).mapToLong(writes -> GroupWait.nanos(writes, 0)))
        .containsOnly(0L);
  }

  @Test
  void nanos_underLoad_growsWithTheGroupUpToALimit() {
    assertThat(GroupWait.nanos(4, 0)).isPositive().isLessThan(GroupWait.nanos(10, 0));
    assertThat(GroupWait.nanos(4_096, 0)).isEqualTo(2_000_000);
  }

  @Test
  void nanos_whileWritesKeepComing_endsTheGroupInTime() {
    assertThat(GroupWait.nanos(256, 14_500_000)).isEqualTo(500_000);
    assertThat(GroupWait.nanos(256, 20_000_000)).isZero();
  }
}
