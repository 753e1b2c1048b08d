package io.mycelium.machine.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parsed content of a small file, read again only after the file has changed. Each call looks
 * at the file's attributes, so a change counts at once. Thread-safe.
 */
public final class CachedFile<T> implements Supplier<T> {
  /** File times are coarse, so a younger file could change again and keep its attributes. */
  private static final Duration SETTLED = Duration.ofSeconds(2);

  private final Path file;
  private final Supplier<T> reader;
  private final InstantSource clock;
  private volatile @Nullable Read<T> last;

  private record Stamp(@Nullable Object key, long size, Instant modified) {}

  private record Read<T>(Stamp stamp, T value) {}

  /** Caches the result of {@code reader} for the file. */
  public CachedFile(Path file, Supplier<T> reader, InstantSource clock) {
    this.file = file;
    this.reader = reader;
    this.clock = clock;
  }

  @Override
  public T get() {
    Stamp stamp = stamp();
    Read<T> known = last;
    if (known != null && known.stamp().equals(stamp)) {
      return known.value();
    }
    Instant settled = clock.instant().minus(SETTLED);
    T value = reader.get();
    last = stamp != null && stamp.modified().isBefore(settled) ? new Read<>(stamp, value) : null;
    return value;
  }

  private @Nullable Stamp stamp() {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(now.fileKey(), now.size(), now.lastModifiedTime().toInstant());
    } catch (IOException e) {
      // The reader knows what a missing or unreadable file means.
      return null;
    }
  }
}
