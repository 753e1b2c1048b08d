package io.mycelium.node.link;

import io.mycelium.actors.event.Added;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's answer during the upload of a file. The worker sends an {@link Offer}, is told where
 * to go on, sends the rest in chunks, and is answered again when the file is kept.
 *
 * @param offset how many bytes the member has
 * @param failure why it does not take the file; null if it does
 * @param missing in the first answer to a group, the files to send, each as one chunk; else null
 */
public record Upload(
    long offset,
    FileStoreException.@Nullable Reason failure,
    String reason,
    @Added @Nullable List<StoredFile> missing) {
  /** How long either end waits for the other's next chunk. */
  public static final Duration LIMIT = Duration.ofSeconds(30);

  /** Precedes a late answer about a file above 10 GiB, so that the worker goes on waiting. */
  public static final Upload WORKING = new Upload(-1, null, "", null);

  /**
   * A file to upload.
   *
   * @param group small files of which this is the first; null for a large file
   */
  public record Offer(Digest digest, long sizeBytes, @Added @Nullable List<StoredFile> group) {}
}
