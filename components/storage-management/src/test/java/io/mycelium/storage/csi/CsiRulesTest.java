package io.mycelium.storage.csi;

import static io.mycelium.storage.csi.CsiClient.mounted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Registration;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules that need no server. */
final class CsiRulesTest {
  @Test
  void mountTable_isReadWithEscapes_optionalFields_andBoundDevices() {
    assertThat(
            Mount.parse(
                """
                40 1 7:3 / /pods/a\\040b ro,noatime shared:5 master:1 - xfs /dev/loop3 rw,nouuid
                41 1 0:6 /loop12 /pods/disk rw - devtmpfs udev rw
                """))
        .containsExactly(
            new Mount(Path.of("/pods/a b"), "/dev/loop3", "xfs", false, true),
            new Mount(Path.of("/pods/disk"), "/dev/loop12", "devtmpfs", true, false));
  }

  @Test
  void missingProgram_namesItsPackage(@TempDir Path empty) {
    assertThatThrownBy(() -> Programs.find("mkfs.xfs", empty.toString()))
        .hasMessageContainingAll("FAILED_PRECONDITION", "install the package xfsprogs");
  }

  @Test
  void secondOperation_onOneVolume_isAborted() {
    Pending pending = new Pending();
    try (Registration _ = pending.begin("a")) {
      assertThatThrownBy(() -> pending.begin("a")).hasMessageStartingWith("ABORTED");
      assertThat(pending.tryBegin("b")).isPresent();
    }
    assertThat(pending.tryBegin("a")).isPresent();
  }

  @Test
  void mountFlag_withAPath_isRefusedWithoutItsValue() {
    assertThat(
            Access.problem(mounted("", Mode.SINGLE_NODE_WRITER, "noatime,logdev=/secret"))
                .orElseThrow())
        .contains("'logdev'")
        .doesNotContain("secret");
  }
}
