package io.mycelium.node.link;

import io.mycelium.distribution.file.FileStoreException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A member's answer during the upload of a file. The worker sends the {@code StoredFile}, is told
 * where to go on, sends the rest in chunks, and is answered again when the file is kept.
 *
 * @param offset how many bytes the member has
 * @param failure why it does not take the file; null if it does
 */
public record Upload(long offset, FileStoreException.@Nullable Reason failure, String reason) {
  /** How long either end waits for the other's next chunk. */
  public static final Duration LIMIT = Duration.ofSeconds(30);
}
