package io.mycelium.persistence.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupWaitTest {
  @Test
  void nanos_afterTheWritesOfOneTask_isZero() {
    assertThat(IntStream.rangeClosed(0, 3).mapToLong(writes -> GroupWait.nanos(writes, 1, 0)))
        .containsOnly(0L);
  }

  @Test
  void nanos_underLoad_growsWithTheGroupUpToALimit() {
    assertThat(GroupWait.nanos(4, 1, 0)).isPositive().isLessThan(GroupWait.nanos(10, 1, 0));
    assertThat(GroupWait.nanos(4_096, 1, 0)).isEqualTo(2_000_000);
  }

  @Test
  void nanos_whileWritesKeepComing_endsTheGroupInTime() {
    assertThat(GroupWait.nanos(256, 1, 14_500_000)).isEqualTo(500_000);
    assertThat(GroupWait.nanos(256, 1, 20_000_000)).isZero();
  }

  @Test
  void nanos_forALargeGroup_isZero() {
    assertThat(GroupWait.nanos(256, 15, 0)).isPositive();
    assertThat(GroupWait.nanos(256, 16, 0)).isZero();
  }
}
