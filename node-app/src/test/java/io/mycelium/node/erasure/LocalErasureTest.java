package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that hears of an erasure after it has handed over the output of a killed attempt. */
final class LocalErasureTest {
  private static final LeaseHolder ATTEMPT = new LeaseHolder(new TaskId("t"), 1);
  private static final Duration DAY = Duration.ofDays(1);

  private Instant now = Instant.parse("2027-01-01T00:00:00Z");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void output_thatEqualsAnErasedInput_isNamedForAnotherErasure(boolean worker, @TempDir Path root)
      throws IOException {
    FileLimits limits = new FileLimits(1 << 30, 0, DAY, Duration.ZERO);
    FileFolder files = new FileFolder(root.resolve("files"), limits, _ -> 1L << 40, () -> now);
    LogFolder logs =
        new LogFolder(root.resolve("logs"), new LogSettings(1 << 20, 1 << 20, DAY), () -> now);
    LocalErasure node = new LocalErasure(files, logs, root);
    Digest file = files.add(Files.writeString(root.resolve("input"), "Ada")).digest();
    Erasure missed = erasureOf(file);

    // The worker's clock is behind.
    now = now.plusSeconds(worker ? -60 : 60);
    logs.digests()
        .add(ATTEMPT, files.add(Files.writeString(root.resolve("stdout"), "Ada")).digest());
    if (worker) {
      // After its upload, any erasure covers a worker's copy.
      files.update(file, own -> FileCopy.of(own.file(), own.keptAtMs(), 0));
    }

    assertThat(node.applyLate(missed)).containsExactly(file);
    assertThat(node.applyLate(missed)).as("after a lost answer").containsExactly(file);
    now = now.plusSeconds(120);
    assertThat(node.apply(erasureOf(file))).isEmpty();
    assertThat(node.applyLate(missed)).isEmpty();
    assertThat(files.find(file)).isEmpty();
  }

  private Erasure erasureOf(Digest file) {
    return new Erasure(ATTEMPT.task(), true, 1, List.of(), List.of(file), now.toEpochMilli());
  }
}
