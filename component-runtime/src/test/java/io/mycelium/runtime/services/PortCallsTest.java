package io.mycelium.runtime.services;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.ChildJvm;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

final class PortCallsTest {
  /**
   * Calls a port until the call is compiled. Then the port parks and throws, for the first time.
   */
  public static final class FirstFailure {
    private FirstFailure() {}

    public static void main(String[] arguments) throws InterruptedException {
      // As in any node, ReflectiveOperationException is linked before the call is compiled.
      var _ = new ClassNotFoundException();
      IntConsumer target = FirstFailure::failIfNegative;
      IntConsumer port = PortCalls.guarded(IntConsumer.class, () -> target);
      for (int i = 0; i < 2_000; i++) {
        port.accept(i);
      }
      Thread.startVirtualThread(() -> port.accept(-1)).join();
    }

    private static void failIfNegative(int value) {
      if (value < 0) {
        LockSupport.parkNanos(50_000_000);
        throw new IllegalArgumentException("the port's own failure");
      }
    }
  }

  @Test
  void firstFailure_ofACompiledCallThatParked_isThePortsOwn() throws Exception {
    Process jvm = ChildJvm.start(List.of("-Xbatch", "-XX:TieredStopAtLevel=1"), FirstFailure.class);

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8))
        .contains("java.lang.IllegalArgumentException: the port's own failure")
        .doesNotContain("has failed");
    assertThat(jvm.waitFor()).isZero();
  }
}
