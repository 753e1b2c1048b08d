package io.mycelium.runtime.layer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptSpec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TaskRunTest {
  private final CountDownLatch running = new CountDownLatch(1);
  private final CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();

  /** Gets its interrupt only when it has gone as far as it can without one. */
  private final class LateThread extends Thread {
    LateThread(Runnable work) {
      super(work);
    }

    @Override
    public void interrupt() {
      await().until(() -> wasInterrupted.isDone() || getState() == State.BLOCKED);
      super.interrupt();
    }
  }

  private Component observing(boolean waits) {
    return new Component() {
      @Override
      public void start(ComponentContext context) {}

      @Override
      public byte[] run(TaskContext task) {
        running.countDown();
        try {
          while (!(waits ? task.awaitCancelled(Duration.ofMinutes(1)) : task.cancelled())) {
            Thread.onSpinWait();
          }
          wasInterrupted.complete(Thread.interrupted());
        } catch (InterruptedException _) {
          wasInterrupted.complete(true);
        }
        return new byte[0];
      }
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancellation_isSeenOnlyAfterItsInterrupt_soNoneHitsTheCleanUp(boolean waits)
      throws InterruptedException {
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      TaskRun run =
          new TaskRun(
              AttemptSpec.of(new TaskId("task"), 1, "run", new byte[0]),
              new ProgressThinner(AttemptListener.NONE, timer, () -> 0, Duration.ofSeconds(1)));
      Thread thread = new LateThread(() -> run.execute(observing(waits)));
      thread.start();
      running.await();

      run.cancel();
      thread.join();
    }

    assertThat(wasInterrupted).isCompletedWithValue(true);
  }
}
