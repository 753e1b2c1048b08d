package io.mycelium.runtime.context;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a directory exceeds its quota. A walk before each task would take longer than a
 * small task. So a directory within its quota is walked again only when an entry was added or
 * removed, and at least once a second for files that have grown or lie deeper.
 */
public final class QuotaWatch {
  /** How long a directory may be above its quota unseen. */
  static final Duration EVERY = Duration.ofSeconds(1);

  private final SlotDirectory directory;
  private final LongSupplier nanos;
  private final @Nullable QuotaWatch other;
  private volatile @Nullable Within last;

  /** The directory was within its quota then. */
  private record Within(long atNanos, FileTime changed) {}

  /** Watches a directory by a monotonic clock. */
  public QuotaWatch(SlotDirectory directory, LongSupplier nanos) {
    this(directory, nanos, null);
  }

  private QuotaWatch(SlotDirectory directory, LongSupplier nanos, @Nullable QuotaWatch other) {
    this.directory = directory;
    this.nanos = nanos;
    this.other = other;
  }

  /** Also watches a further directory, which has a quota of the same size to itself. */
  public QuotaWatch and(Path further) {
    return new QuotaWatch(new SlotDirectory(further, directory.quotaBytes()), nanos, this);
  }

  /** The quota that is used up, as text, or null. */
  public @Nullable String overQuota() {
    String ofOther = other == null ? null : other.overQuota();
    if (ofOther != null) {
      return ofOther;
    }
    long now = nanos.getAsLong();
    FileTime changed = changed();
    Within before = last;
    if (before != null
        && now - before.atNanos() < EVERY.toNanos()
        && before.changed().equals(changed)) {
      return null;
    }
    long used = directory.usedBytes();
    if (used > directory.quotaBytes()) {
      last = null;
      return "%s holds %d bytes, quota %d: delete files or raise the quota in mycelium.storage.components"
          .formatted(directory.path(), used, directory.quotaBytes());
    }
    last = new Within(now, changed);
    return null;
  }

  private FileTime changed() {
    try {
      return Files.getLastModifiedTime(directory.path());
    } catch (NoSuchFileException e) {
      return FileTime.fromMillis(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
