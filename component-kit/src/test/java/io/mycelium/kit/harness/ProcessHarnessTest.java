package io.mycelium.kit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.kit.harness.sample.Sample;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.UnloadOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What only a component in a process of its own does on the node of a test. */
@Tag("slow")
class ProcessHarnessTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of(Sample.class.getName()).withIsolation(Isolation.PROCESS);

  @Test
  void memory_isTheHeapOfTheProcess() {
    ComponentHarness large =
        ComponentHarness.of(Sample.class.getName())
            .withIsolation(Isolation.PROCESS)
            .withMemory(100L << 20);
    large.open();
    try {
      ProcessHandle jvm = ProcessHandle.of(Long.parseLong(large.run("process", ""))).orElseThrow();
      assertThat(jvm.info().commandLine().orElseThrow()).contains("-Xmx" + (100L << 20));
    } finally {
      large.close();
    }
  }

  @Test
  void component_inAProcess_hasAJvmOfItsOwn_thatEndsWithTheUnload() {
    ProcessHandle process = ProcessHandle.of(Long.parseLong(node.run("process", ""))).orElseThrow();
    assertThat(process.parent()).contains(ProcessHandle.current());

    assertThat(node.unload(node.slot())).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(process.isAlive()).isFalse();
  }

  @Test
  void component_thatEndsItsJvm_harmsOnlyItself() {
    HarnessSlot neighbour = node.loadBeside("2.0.0");
    HarnessTask running = neighbour.submit("wait", "");
    running.awaitLog("waits");
    assertThat(node.run("keep", "")).isEqualTo("kept");

    assertThat(node.submit("halt", "").failure()).contains("its process ended with 3");
    assertThat(node.submit("echo", "").failure())
        .contains("component-under-test@1.0.0#1 is gone: its process ended with 3");

    assertThat(neighbour.run("echo", "here")).isEqualTo("here");
    running.cancel();
    assertThat(running.outcome()).isEqualTo(new TaskOutcome.Cancelled());
    assertThat(node.restart().run("kept", "")).isEqualTo("true");
  }
}
