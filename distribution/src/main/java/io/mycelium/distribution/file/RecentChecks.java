package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Remembers the large copies that have passed a check recently, and that nobody has changed since
 * that check began. Callers hold the lock of the folder.
 *
 * <p>A writer can set a file's modification time back, but not its change time. New links and times
 * alter the change time too, so the node makes its own with {@link #changeMetadata}. Any other
 * change only costs another check.
 */
final class RecentChecks {
  private static final Duration VALID_FOR = Duration.ofSeconds(30);

  /** A check is valid a second longer for this many bytes, so most time is left for the work. */
  private static final long BYTES_PER_SECOND = 16 << 20;

  /** A check that has not passed by then is forgotten. */
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  /** One check of a copy. */
  static final class Check {
    private Map<String, Object> stamp = Map.of();
    private long untilMs;
    private boolean hasPassed;
  }

  /** Changes the links, times or permissions of a copy, and none of its bytes. */
  @FunctionalInterface
  interface Change {
    void make() throws IOException;
  }

  private final Function<Digest, Path> paths;
  private final LongSupplier nowMs;
  private final Map<Digest, Check> checks = new HashMap<>();

  RecentChecks(Function<Digest, Path> paths, LongSupplier nowMs) {
    this.paths = paths;
    this.nowMs = nowMs;
  }

  /** Call it before the first byte is read. Checks of an unchanged copy share their record. */
  Check begin(Digest digest) {
    long now = nowMs.getAsLong();
    checks.values().removeIf(each -> each.untilMs < now);
    Check known = checks.get(digest);
    if (known != null && isUnchanged(digest, known)) {
      return known;
    }
    Check check = new Check();
    check.stamp = stamp(digest);
    check.untilMs = now + MAX_DURATION.toMillis();
    checks.put(digest, check);
    return check;
  }

  /** Records that a check has found the bytes of this file. */
  void pass(Check check, StoredFile file) {
    check.hasPassed = true;
    check.untilMs =
        nowMs.getAsLong() + VALID_FOR.plusSeconds(file.sizeBytes() / BYTES_PER_SECOND).toMillis();
  }

  /** Whether a copy needs no check now. */
  boolean isFresh(Digest digest) {
    Check check = checks.get(digest);
    return check != null
        && check.hasPassed
        && nowMs.getAsLong() <= check.untilMs
        && isUnchanged(digest, check);
  }

  /** Makes a change that leaves the check of the copy valid. */
  void changeMetadata(Digest digest, Change change) throws IOException {
    Check check = checks.get(digest);
    boolean wasUnchanged = check != null && isUnchanged(digest, check);
    change.make();
    if (check != null && wasUnchanged) {
      check.stamp = stamp(digest);
    }
  }

  private boolean isUnchanged(Digest digest, Check check) {
    return !check.stamp.isEmpty() && check.stamp.equals(stamp(digest));
  }

  /** Empty if it can't be read; the check that follows reports why. */
  private Map<String, Object> stamp(Digest digest) {
    try {
      return Files.readAttributes(paths.apply(digest), "unix:fileKey,size,lastModifiedTime,ctime");
    } catch (IOException _) {
      return Map.of();
    }
  }
}
