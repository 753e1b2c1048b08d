package io.mycelium.kit.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NotAvailableException;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.kit.harness.sample.Greeter;
import io.mycelium.runtime.UnloadOutcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A module of WebAssembly on the node of a test. */
class WasmHarnessTest {
  private static final Path PREPARED = Path.of("../components/word-count-wasm/bundle");

  @RegisterExtension final ComponentHarness node = ComponentHarness.ofPrepared(PREPARED);

  @Test
  void module_ofWebAssembly_runsInTheTierOfItsManifest() {
    assertThat(node.slot().isolation()).isEqualTo(Isolation.WASM);
    HarnessTask task = node.submit("count", "one two one");
    assertThat(task.result()).contains("words 3", "most-frequent one 2");
    assertThat(task.progress()).contains(new HarnessTask.Report(1, "counted"));
    assertThat(node.submit("dance", "").failure()).contains("the operations are count");
    assertThat(node.restart().name()).isEqualTo("word-count-wasm@1.0.0#2");
    assertThat(node.unload(node.slot())).isInstanceOf(UnloadOutcome.Unloaded.class);
  }

  @Test
  void module_ofWebAssembly_isRefusedByNameWhatItsTierDoesNotLend() {
    assertThatThrownBy(node::metrics)
        .isInstanceOf(NotAvailableException.class)
        .hasMessage(
            "facility METRICS is not available: the tier 'wasm' provides only [KEY_VALUE,"
                + " CONFIGURATION]; a component that needs more must be built as jars");
    assertThatThrownBy(node::members).hasMessageContaining("facility MEMBERS");

    ComponentHarness greeter =
        ComponentHarness.ofPrepared(PREPARED).providing(Greeter.class, "1.0.0").loadedByTheTest();
    greeter.open();
    try {
      assertThatThrownBy(greeter::load).hasMessageContaining("facility SERVICES");
    } finally {
      greeter.close();
    }
    assertThatThrownBy(() -> greeter.withIsolation(Isolation.WASM))
        .hasMessageContaining("use ofPrepared");
  }
}
