package io.mycelium.actors.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.distribution.release.ReleaseLog;
import org.junit.jupiter.api.Test;

final class ReleaseLogLimitTest {
  @Test
  void from_theDefaults_isTwoGibibytes() {
    assertThat(ReleaseLogLimit.from(ConfigFactory.defaultReference())).isEqualTo(2L << 30);
  }

  @Test
  void checked_outsideOfTheRange_isRefused() {
    for (long bytes : new long[] {-1, ReleaseLog.MIN_BYTES - 1, ReleaseLog.CEILING_BYTES + 1}) {
      assertThatThrownBy(() -> ReleaseLogLimit.checked(bytes))
          .hasMessageContainingAll(bytes + " bytes", "between 64 MiB and 1024 GiB");
    }
  }
}
