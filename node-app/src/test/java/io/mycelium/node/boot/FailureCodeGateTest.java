package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailureCodeGateTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<Resource> nodes = new ArrayList<>(List.of(node("0.3.0")));
  private final FailureCodeGate gate = new FailureCodeGate(nanos::get, Runnable::run);

  private static Resource node(String version) {
    return new Resource("n", Map.of("version", version));
  }

  @Test
  void gate_isOpenOnlyWhileNoNodeIsOlder_andAsksOncePerPeriod() {
    assertThat(gate.getAsBoolean()).isFalse();

    gate.connect(new VersionGate(() -> nodes, () -> NodeNames.NONE));
    assertThat(gate.getAsBoolean()).isTrue();

    nodes.add(node("0.2.0"));
    nanos.addAndGet(FailureCodeGate.RENEW_AFTER.toNanos() - 1);
    assertThat(gate.getAsBoolean()).isTrue();
    nanos.incrementAndGet();
    assertThat(gate.getAsBoolean()).isFalse();
  }
}
