package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JobOwnersTest {
  @Test
  void principalWithoutAToken_runsSteps_onlyIfNoLimitedTokenCanStandBehindIt() {
    assertThat(JobOwners.withoutToken("machine:node-1").role()).isEqualTo(Role.ADMIN);
    assertThat(JobOwners.withoutToken("component:backup").role()).isEqualTo(Role.OPERATOR);
    for (String name : List.of("resident:a", "service:a", "core:fleet")) {
      assertThatThrownBy(() -> JobOwners.withoutToken(name))
          .hasMessageContaining("may not run steps");
    }
  }
}
