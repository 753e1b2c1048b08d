package io.mycelium.runtime.confinement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.AttemptUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsageMeterTest {
  private static final long MIB = 1 << 20;

  @TempDir Path folder;

  /** A group whose files are in a plain folder. */
  private record Group(ControlGroup files) implements Confinement.Held {
    @Override
    public Confinement.Counts counts() {
      return files.counts();
    }

    @Override
    public Optional<Confinement.Shortage> shortage() {
      return files.shortage();
    }

    @Override
    public void kill() {}

    @Override
    public void close() {}
  }

  private UsageMeter meterAfter5Ms() {
    AtomicLong nanos = new AtomicLong();
    UsageMeter meter = new UsageMeter(new Group(new ControlGroup(folder)), 0, nanos::get);
    nanos.set(5_000_000);
    return meter;
  }

  private void count(long peakBytes, long fileBytes) throws IOException {
    Files.writeString(folder.resolve("cpu.stat"), "usage_usec 7000\nuser_usec 1\n");
    Files.writeString(folder.resolve("memory.peak"), peakBytes + "\n");
    Files.writeString(
        folder.resolve("memory.stat"), "anon 0\nfile %d\nshmem 0\n".formatted(fileBytes));
  }

  @Test
  void usage_withoutAGroupOrASample_hasOnlyTheDuration() {
    UsageMeter meter = meterAfter5Ms();
    meter.sample(List.of());

    assertThat(meter.usage(Optional.empty()))
        .isEqualTo(new AttemptUsage(5L, null, null, false, false, false));
  }

  @Test
  void usage_inAGroup_needsNoSample() throws IOException {
    count(100 * MIB, MIB);

    assertThat(meterAfter5Ms().usage(Optional.empty()))
        .isEqualTo(new AttemptUsage(5L, 7L, 100 * MIB, false, false, false));
  }

  @Test
  void peak_ofAGroupThatHadCachedFiles_isSampled_unlessTheKernelHasKilled() throws IOException {
    UsageMeter meter = meterAfter5Ms();
    count(100 * MIB, 90 * MIB);
    meter.sample(List.of());
    meter.saw(9 * MIB);
    count(100 * MIB, 0);
    assertThat(meter.usage(Optional.empty()))
        .isEqualTo(new AttemptUsage(5L, 7L, 9 * MIB, false, true, false));

    Files.writeString(folder.resolve("memory.events"), "oom 1\noom_kill 1\n");
    assertThat(meter.usage(Optional.empty()))
        .isEqualTo(new AttemptUsage(5L, 7L, 100 * MIB, false, false, false));
  }

  @Test
  void duration_endsWithTheWork_alsoOfAnAdoptedProgram() {
    UsageMeter meter = meterAfter5Ms();
    meter.endAt(2_000_000);
    meter.endAt(4_000_000);

    assertThat(meter.usage(Optional.empty()).durationMs()).isEqualTo(2);
    assertThat(meter.usage(Optional.of(Duration.ofSeconds(1))).durationMs()).isEqualTo(997);
  }

  @Test
  void usage_ofAnAdoptedProgram_hasItsWholeDuration_andNoPeak() throws IOException {
    count(100 * MIB, 0);
    UsageMeter meter = meterAfter5Ms();
    meter.saw(MIB);

    assertThat(meter.usage(Optional.of(Duration.ofMinutes(1))))
        .isEqualTo(new AttemptUsage(60_000L, 7L, null, false, false, true));
  }
}
