package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DigestCacheTest {
  private static final String DIGEST = "a".repeat(64);

  private final Path file;
  private final Optional<Path> folder;
  private final DigestCache later;

  DigestCacheTest(@TempDir Path temp) throws IOException {
    file = Files.writeString(temp.resolve("large"), "x".repeat(100_000));
    folder = Optional.of(temp.resolve("cache"));
    later =
        new DigestCache(folder, InstantSource.offset(InstantSource.system(), Duration.ofHours(1)));
  }

  private Optional<String> known() {
    return later.stamp(file).flatMap(stamp -> later.digest(file, stamp));
  }

  @Test
  void digest_isKnown_untilTheFileIsReplacedByOneOfItsSizeAndTime() throws IOException {
    later.remember(file, later.stamp(file).orElseThrow(), DIGEST);
    assertThat(known()).contains(DIGEST);

    Path other = Files.writeString(file.resolveSibling("other"), "y".repeat(100_000));
    AtomicFile.rename(Files.setLastModifiedTime(other, Files.getLastModifiedTime(file)), file);
    assertThat(known()).isEmpty();
  }

  @Test
  void digest_ofAFileThatChangedWhileItWasRead_isNotKept() throws IOException {
    String before = later.stamp(file).orElseThrow();
    Files.writeString(file, "y".repeat(100_001));
    later.remember(file, before, DIGEST);

    assertThat(later.digest(file, before)).isEmpty();
  }

  @Test
  void stamp_ofAFileThatWasJustWritten_isEmpty() throws IOException {
    InstantSource now = InstantSource.fixed(Files.getLastModifiedTime(file).toInstant());

    assertThat(new DigestCache(folder, now).stamp(file)).isEmpty();
  }
}
