package io.mycelium.machine.source;

import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.VerifiedManifest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.regex.Pattern;

/** Bundle files that clients are sending, in a folder of their own inside the fleet's source. */
public final class Uploads {
  /** The most uploads that a machine keeps at once. */
  static final int MAX_UPLOADS = 16;

  /** An upload that has not grown for this long is deleted when another begins. */
  static final Duration ABANDONED = Duration.ofHours(1);

  private static final long MAX_BYTES =
      BundleLimits.MAX_CONTENT_BYTES + 2L * BundleLimits.MAX_ENVELOPE_BYTES;
  private static final Pattern ID = Pattern.compile("[a-z0-9-]{1,64}");

  private final FleetSource source;
  private final Path folder;
  private final InstantSource clock;

  /** The uploads into a source. */
  public Uploads(FleetSource source, InstantSource clock) {
    this.source = source;
    this.folder = source.folder().resolve(".uploads");
    this.clock = clock;
  }

  /** Writes a part at or before the upload's end, and returns the new size. */
  public long write(String upload, long offset, byte[] part) throws IOException {
    Path file = file(upload);
    long size = Files.exists(file) ? Files.size(file) : 0;
    if (offset > size || offset + part.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "upload %s has %d bytes on this node and may have %d; a part can't begin at %d"
              .formatted(upload, size, MAX_BYTES, offset));
    }
    if (Files.notExists(file)) {
      makeRoom();
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(offset);
      out.write(part);
      return out.length();
    }
  }

  private void makeRoom() throws IOException {
    Files.createDirectories(folder);
    Instant oldest = clock.instant().minus(ABANDONED);
    int open = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        if (file.toFile().lastModified() < oldest.toEpochMilli()) {
          Files.deleteIfExists(file);
        } else {
          open++;
        }
      }
    }
    if (open >= MAX_UPLOADS) {
      throw new IOException(
          "%s has %d unfinished uploads, which is the limit; they expire after %d minutes"
              .formatted(folder, open, ABANDONED.toMinutes()));
    }
  }

  /**
   * Checks every chunk against the release and stores the bundle. The upload is gone afterwards.
   */
  public void store(String upload, VerifiedManifest release) throws IOException {
    // Under a name that is no id, so that no later part changes the verified file.
    Path file = Files.move(file(upload), folder.resolve(upload + ".complete"));
    try (BundleReader bundle = BundleReader.open(file)) {
      bundle.verifyContent(release);
      var _ = source.put(file, release.manifest().root());
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Deletes an upload, if it is there. */
  public void discard(String upload) throws IOException {
    Files.deleteIfExists(file(upload));
  }

  private Path file(String upload) {
    if (!ID.matcher(upload).matches()) {
      throw new IllegalArgumentException(
          "upload id '%s' is not 1 to 64 characters of a-z, 0-9 and '-'".formatted(upload));
    }
    return folder.resolve(upload);
  }
}
