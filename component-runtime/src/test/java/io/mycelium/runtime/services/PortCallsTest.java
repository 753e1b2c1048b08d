package io.mycelium.runtime.services;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.runtime.ChildJvm;
import java.util.ArrayList;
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

  /** A port of the runtime, which shares its unnamed module with the whole class path. */
  public interface Taker {
    void take(Object value);
  }

  @Test
  void invoke_withARecordOfNeitherTheApiNorTheRuntime_makesNone() {
    List<Object> taken = new ArrayList<>();
    Taker port = taken::add;
    byte[] own = ValueWriter.arguments(Taker.class, "take", new Object[] {new TaskId("t")});
    byte[] foreign = ValueWriter.arguments(Deadline.class, "take", new Object[] {new Deadline(1)});

    var _ = PortCalls.invoke(Taker.class, port, "take", own);

    assertThatThrownBy(() -> PortCalls.invoke(Taker.class, port, "take", foreign))
        .hasMessageContaining("io.mycelium.distribution.Deadline is not known");
    assertThat(taken).containsExactly(new TaskId("t"));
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
