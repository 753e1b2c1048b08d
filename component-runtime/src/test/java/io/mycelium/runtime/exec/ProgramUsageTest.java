package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.AttemptUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The sampled usage of real programs. */
@Tag("slow")
final class ProgramUsageTest {
  enum Way {
    PLAIN,
    SANDBOXED,
    SUPERVISED
  }

  @TempDir Path folder;

  private AttemptUsage usage(Way way, String script, String outcome) throws IOException {
    var mode = way == Way.PLAIN ? ProgramSettings.Mode.OFF : ProgramSettings.Mode.REQUIRED;
    try (ProgramFixture node = new ProgramFixture(folder, mode)) {
      if (way == Way.SUPERVISED) {
        node.supervise(Duration.ZERO, ProgramFixture.SOON);
      }
      ProgramFixture.Attempt attempt = node.run(script);
      assertThat(attempt.text()).contains(outcome);
      return Objects.requireNonNull(attempt.result().usage());
    }
  }

  @ParameterizedTest
  @EnumSource
  void processorTime_includesChildrenThatHaveExited(Way way) throws IOException {
    // The child reads its own ticks, since 'ulimit -t' is inexact on a busy machine.
    String second =
        "(while read -r x x x x x x x x x x x x x u s x </proc/self/stat; [ $((u + s)) -lt 100 ]; do :; done)";
    AttemptUsage usage = usage(way, second + "; sleep 3; echo done", "done");

    assertThat(usage.processorMs()).isBetween(900L, 1_400L);
    assertThat(usage.durationMs()).isGreaterThanOrEqualTo(3_900);
    assertThat(usage.peakMemoryBytes()).isBetween(1L, 16L << 20);
    assertThat(usage.processorSampled()).isTrue();
    assertThat(usage.memorySampled()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void duration_leavesOutTheWaitForAnIdleHelper(Way way) throws IOException {
    AttemptUsage usage =
        usage(way, "(while :; do sleep 0.2; done) >/dev/null 2>&1 & sleep 1; echo done", "done");

    assertThat(usage.durationMs()).isBetween(1_000L, 2_900L);
  }

  @Test
  void duration_includesWorkThatOutlastsTheProgram() throws IOException {
    String script = "echo done >$TMPDIR/f; tail -F $TMPDIR/f & (sleep 2; echo late) &";

    assertThat(usage(Way.SANDBOXED, script, "late").durationMs()).isGreaterThanOrEqualTo(2_000);
  }

  @ParameterizedTest
  @EnumSource
  void program_killedForItsMemory_hasAPeakAboveTheLimit(Way way) throws IOException {
    AttemptUsage usage = usage(way, "{ head -c 100M /dev/zero; sleep 20; } | tail", "memory-limit");

    assertThat(usage.peakMemoryBytes()).isBetween(ProgramFixture.MEMORY_BYTES, 128L << 20);
  }
}
