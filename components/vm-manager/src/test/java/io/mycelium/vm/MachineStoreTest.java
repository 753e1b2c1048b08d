package io.mycelium.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.KeyValueStore;
import io.mycelium.kit.harness.ComponentHarness;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class MachineStoreTest {
  @RegisterExtension
  final ComponentHarness harness =
      ComponentHarness.of("io.mycelium.vm.VirtualMachineManager").loadedByTheTest();

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void change_ofAKeyWhoseDeletionTheStoreHasForgotten_writesItAnew() {
    MachineStore machines = new MachineStore(harness.store());
    machines.learn(new KeyValueStore.Entry("web", new byte[0], 2, true));

    var _ = machines.change("web", _ -> Optional.of(new byte[] {'a'}));

    assertThat(harness.store().text("web")).contains("a");
  }
}
