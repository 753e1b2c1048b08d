package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the bundles that this process has just hashed completely, so that the load after a
 * download need not hash them again. An entry is valid for a short time, and only while no file is
 * written.
 */
public final class FreshlyVerified {
  /** How long an entry is valid. */
  static final Duration HOLDS = Duration.ofSeconds(30);

  private record Stamp(@Nullable Object file, long bytes, FileTime written) {}

  private record Verified(List<Stamp> files, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<Digest, Verified> bundles = new ConcurrentHashMap<>();

  /** Remembers nothing yet; {@code nanos} is a monotonic clock. */
  public FreshlyVerified(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Records that all of these files were hashed. */
  public void note(Digest root, List<Path> files) throws IOException {
    long now = nanos.getAsLong();
    bundles.values().removeIf(each -> now - each.atNanos() > HOLDS.toNanos());
    bundles.put(root, new Verified(stamps(files), now));
  }

  /** The caller has changed the times of these files, but not their bytes. */
  public void restamp(Digest root, List<Path> files) throws IOException {
    List<Stamp> now = stamps(files);
    bundles.computeIfPresent(root, (_, known) -> new Verified(now, known.atNanos()));
  }

  /** Whether these files were hashed recently and have not changed since. */
  public boolean holds(Digest root, List<Path> files) throws IOException {
    Verified known = bundles.get(root);
    return known != null
        && nanos.getAsLong() - known.atNanos() <= HOLDS.toNanos()
        && known.files().equals(stamps(files));
  }

  private static List<Stamp> stamps(List<Path> files) throws IOException {
    List<Stamp> stamps = new ArrayList<>(files.size());
    for (Path file : files) {
      var found = Files.readAttributes(file, BasicFileAttributes.class);
      stamps.add(new Stamp(found.fileKey(), found.size(), found.lastModifiedTime()));
    }
    return stamps;
  }
}
