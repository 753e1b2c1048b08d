package io.mycelium.persistence.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;
import scala.jdk.javaapi.FutureConverters;

final class BlockingCallsTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private final BlockingCalls calls =
      new BlockingCalls(
          new JournalSettings(Path.of("unused"), LIMIT, 1, 4, 1), ExecutionContext.global());

  @AfterEach
  void close() {
    calls.close();
  }

  private void replay(BooleanSupplier step) {
    FutureConverters.asJava(calls.inSteps("replay", step)).toCompletableFuture().join();
  }

  @Test
  void inSteps_thatTogetherPassTheTimeLimit_runToTheirEnd() {
    long end = System.nanoTime() + LIMIT.plusMillis(100).toNanos();

    replay(() -> System.nanoTime() - end < 0);

    assertThat(System.nanoTime() - end).isNotNegative();
  }

  @Test
  void inSteps_afterOneThatPassedTheLimit_runsNoOther() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    AtomicInteger steps = new AtomicInteger();

    assertThatThrownBy(() -> replay(() -> steps.incrementAndGet() > 0 && answer.join()))
        .hasMessageContaining("took longer than");
    answer.complete(true);

    assertThat(calls.submit("count", steps::get).join()).isEqualTo(1);
  }
}
