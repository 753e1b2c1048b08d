package io.mycelium.actors.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.registry.Published;
import io.mycelium.api.Version;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComponentVersionRegistryTest {
  private static final Version HELLO = Version.parse("1.5.0");

  @TempDir private Path temp;

  /** A node that was away uses an old log until it has heard the witnesses. */
  @Test
  void version_thatIsAllowedByNow_wasNotTakenBack() {
    Published fleet = new Published(temp);
    fleet.publish(Published.HELLO, "1.5.0");
    fleet.bound("[1.0.0,1.5.0)");
    ReleaseLog used = fleet.log();
    assertThat(isTakenBack(used, used)).isTrue();

    fleet.bound("*");

    assertThat(isTakenBack(used, fleet.log())).isFalse();
    assertThat(isTakenBack(fleet.log(), fleet.log())).isFalse();
  }

  private static boolean isTakenBack(ReleaseLog used, ReleaseLog verified) {
    return ComponentVersionRegistry.of(used, verified).isTakenBack(Published.HELLO, HELLO);
  }
}
