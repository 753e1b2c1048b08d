package io.mycelium.actors.wording;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.exec.Sandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those that version 0.2.0 stores. */
final class StoredCodeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "IDLE | idle",
        "MEMORY | memory: 9 bytes used, soft limit 8, target 7 of the node",
        "RETENTION | unused, and its publisher's retention time has expired",
        "TURNED_OFF | turned off: set mycelium.kubernetes.mode to k3s or attach",
        "LEFT | it has left the fleet",
        "LACKS_MODULE | START_FAILED: no; the component needs the JDK module java.desktop"
      })
  void releasedText_hasItsCodeAndNoOther(StoredCode code, String stored) {
    assertThat(StoredCode.values()).filteredOn(each -> each.isIn(stored)).containsExactly(code);
  }

  @Test
  void releasedRemedy_ofARequiredSandbox_isRecognised() {
    assertThat(Sandbox.isUnconfined("mycelium.programs.sandbox is required, but no bwrap"))
        .isFalse();
    assertThat(Sandbox.isUnconfined("no bwrap")).isTrue();
  }
}
