package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of the stored files that a node may have deleted on purpose, by which a backup tells
 * them from lost ones. It consists of empty files in the folder {@code deleted}: the modification
 * time of {@code expired} is the latest start of a retention that has ended, and each other file
 * stands for one that was deleted earlier than that. A file {@code DIGEST.damaged} stands for a
 * damaged copy, and explains no absence. The time of {@code DIGEST.erased} is that of the file's
 * last erasure. That of {@code DIGEST.needed} is when open work last needed a file that no member
 * had, so that no earlier expiry explains its absence. Each of these files stays for one retention.
 *
 * <p>Only an erasure waits for its record. Without the others, a backup keeps a file for longer.
 *
 * @param root the root of the node's {@link FileFolder}
 */
public record FileDeletions(Path root) {
  private static final Logger LOG = LoggerFactory.getLogger(FileDeletions.class);
  private static final int NAME_DIGITS = 32;
  private static final String DAMAGED = ".damaged";
  private static final String ERASED = ".erased";
  private static final String NEEDED = ".needed";

  /** The time of the marker. It is no whole second, so that rounding changes it too. */
  private static final long MARKER_MS = 1_000_000_000_001L;

  private Path folder() {
    return root.resolve("deleted");
  }

  private Path expired() {
    return folder().resolve("expired");
  }

  /** An empty file with a fixed time, which shows whether the folder has kept its times. */
  private Path marker() {
    return root.resolve("times.marker");
  }

  private Path path(Digest digest) {
    return folder().resolve(digest.hex().substring(0, NAME_DIGITS));
  }

  /** Records that a file is deleted before its retention ends. */
  void note(Digest digest, long nowMs) {
    try {
      touch(path(digest), nowMs);
      forgetDamage(digest);
    } catch (IOException e) {
      LOG.warn("backups may keep the deleted file {} until it expires: {}", digest, e.toString());
    }
  }

  /** Records that a file is stored again. */
  void forget(Digest digest) throws IOException {
    Files.deleteIfExists(path(digest));
    forgetDamage(digest);
  }

  private Path erasure(Digest digest) {
    return folder().resolve(digest.hex() + ERASED);
  }

  /** Copies that were last stored up to this time are erased; far in the past if none is. */
  public long erasedUntilMs(Digest digest) {
    return modifiedMs(erasure(digest), Long.MIN_VALUE);
  }

  void noteErasure(Digest digest, long untilMs) throws IOException {
    touch(marker(), MARKER_MS);
    touch(erasure(digest), Math.max(untilMs, erasedUntilMs(digest)));
  }

  /** Lets the node take copies of an erased file again. */
  public void forgetErasure(Digest digest) {
    var _ = erasure(digest).toFile().delete();
  }

  /** Lets the node take copies of all erased files again. */
  public void forgetErasures() throws IOException {
    for (Digest digest : recorded(ERASED)) {
      Files.deleteIfExists(erasure(digest));
    }
  }

  /** In a folder that was copied without its times, erasures would also cover later files. */
  void forgetErasuresIfTimesChanged() throws IOException {
    if (modifiedMs(marker(), 0) != MARKER_MS) {
      forgetErasures();
    }
  }

  private Path damage(Digest digest) {
    return folder().resolve(digest.hex() + DAMAGED);
  }

  /** Records that a copy is damaged, until the file is stored again, is erased or expires. */
  public void noteDamage(Digest digest, long keptAtMs) {
    try {
      touch(damage(digest), keptAtMs);
    } catch (IOException e) {
      LOG.warn("the damage of file {} can't be recorded: {}", digest, e.toString());
    }
  }

  /** Drops the record of a damage. */
  public void forgetDamage(Digest digest) {
    var _ = damage(digest).toFile().delete();
  }

  /** The files whose copies were deleted for their damage. */
  public List<Digest> damaged() {
    return recorded(DAMAGED);
  }

  private Path need(Digest digest) {
    return folder().resolve(digest.hex() + NEEDED);
  }

  /** Starts the retention of a lost file anew, because open work needs it. */
  public void noteNeed(Digest digest, long nowMs) {
    try {
      touch(need(digest), nowMs);
    } catch (IOException e) {
      LOG.warn("backups may drop the lost file {}, which work needs: {}", digest, e.toString());
    }
  }

  private List<Digest> recorded(String suffix) {
    return Stream.ofNullable(folder().toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.endsWith(suffix))
        .map(name -> name.replace(suffix, ""))
        .filter(FileFolder.NAME.asMatchPredicate())
        .sorted()
        .map(Digest::new)
        .toList();
  }

  /** Records that the files which were last kept up to {@code oldestMs} may be deleted. */
  void expire(long oldestMs, long nowMs) {
    try {
      // A longer retention brings no file back, so the time only moves back if it can't be right.
      long beforeMs = modifiedMs(expired(), Long.MIN_VALUE);
      boolean isWrong = beforeMs > nowMs - FileLimits.MIN_RETENTION.toMillis();
      touch(expired(), isWrong ? oldestMs : Math.max(beforeMs, oldestMs));
      try (Stream<Path> notes = Files.list(folder())) {
        for (Path note : (Iterable<Path>) notes::iterator) {
          if (!note.equals(expired()) && modifiedMs(note, 0) <= oldestMs) {
            Files.deleteIfExists(note);
          }
        }
      }
    } catch (IOException | UncheckedIOException | FileStoreException e) {
      LOG.warn("backups may keep expired files: {}", e.toString());
    }
  }

  /** Whether the node may have deleted a file whose retention began at this time or later. */
  public boolean explains(Digest digest, long keptAtMs) throws IOException {
    long latestMs = Math.max(keptAtMs, modifiedMs(need(digest), keptAtMs));
    return Files.exists(path(digest))
        || FileDecisions.isExpired(latestMs, modifiedMs(expired(), Long.MIN_VALUE));
  }

  static void touch(Path file, long timeMs) throws IOException {
    if (Files.notExists(file)) {
      Files.createDirectories(file.resolveSibling(""));
      Files.write(file, new byte[0]);
    }
    Files.setLastModifiedTime(file, FileTime.fromMillis(Math.max(0, timeMs)));
  }

  static long modifiedMs(Path file, long ifAbsent) {
    return FileFolder.attributes(file)
        .map(found -> found.lastModifiedTime().toMillis())
        .orElse(ifAbsent);
  }
}
