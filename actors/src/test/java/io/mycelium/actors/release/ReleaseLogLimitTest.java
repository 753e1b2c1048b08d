package io.mycelium.actors.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.distribution.release.ReleaseLog;
import org.junit.jupiter.api.Test;

final class ReleaseLogLimitTest {
  @Test
  void from_theDefaults_isTheReleasedLimit() {
    assertThat(ReleaseLogLimit.from(ConfigFactory.defaultReference())).isEqualTo(64 << 20);
  }

  @Test
  void checked_aLimitThatTheHeapCannotHold_namesTheHeapThatCan() {
    assertThat(ReleaseLogLimit.checked(320 << 20, 320 << 20)).isEqualTo(320 << 20);
    assertThatThrownBy(() -> ReleaseLogLimit.checked(320 << 20, ReleaseLog.MAX_BYTES))
        .hasMessageContainingAll("is 320 MiB", "a log of 64 MiB", "MYCELIUM_HEAP=2880m");
  }

  @Test
  void checked_outsideOfTheRange_isRefused() {
    for (long bytes : new long[] {-1, ReleaseLog.MAX_BYTES - 1, ReleaseLog.CEILING_BYTES + 1}) {
      assertThatThrownBy(() -> ReleaseLogLimit.checked(bytes, Long.MAX_VALUE))
          .hasMessageContainingAll(bytes + " bytes", "between 64 and 1024 MiB");
    }
  }
}
