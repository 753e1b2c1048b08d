package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.JournalSpace;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CassandraHealthTest {
  @Test
  void judge_withAPeriodicCommitLog_saysWhatAPowerLossCosts() {
    JournalSpace.Health health =
        CassandraHealth.judge("ks", 3, Map.of("a", "batch", "b", "periodic"));

    assertThat(health.durable()).isFalse();
    assertThat(health.text()).contains("periodic on b", "power loss").doesNotContain("on a");
    assertThat(CassandraHealth.judge("ks", 3, Map.of("a", "batch", "b", "group")).durable())
        .isTrue();
  }
}
