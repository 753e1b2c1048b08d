package io.mycelium.node.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.stream.Link;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations on links that both ends of a forwarded connection use. */
public final class Links {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  private Links() {}

  /** Closes the link after the limit, unless the caller completes the result first. */
  static CompletableFuture<Boolean> closeAfter(Link link, Duration limit) {
    CompletableFuture<Boolean> kept = new CompletableFuture<>();
    closeUnless(kept, link, limit);
    return kept;
  }

  private static void closeUnless(CompletableFuture<Boolean> kept, Link link, Duration limit) {
    var _ =
        kept.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(
                inTime -> {
                  if (!inTime) {
                    link.close();
                  }
                });
  }

  /** The next chunk as text; closes the link if none comes within the limit. */
  public static String readText(Link link, Duration limit) throws IOException {
    return new String(read(link, limit), UTF_8);
  }

  /** The next chunk; closes the link if none comes within the limit. */
  public static byte[] read(Link link, Duration limit) throws IOException {
    return read(link, limit, CompletableFuture.completedFuture(true));
  }

  /**
   * The next chunk as text, with a limit that counts from {@code start}; returns no earlier than
   * that.
   */
  static String readText(Link link, Duration limit, CompletableFuture<?> start) throws IOException {
    return new String(read(link, limit, start), UTF_8);
  }

  private static byte[] read(Link link, Duration limit, CompletableFuture<?> start)
      throws IOException {
    CompletableFuture<Boolean> kept = new CompletableFuture<>();
    var _ = start.thenRun(() -> closeUnless(kept, link, limit));
    try {
      byte[] chunk = link.read().orElseThrow(EOFException::new);
      var _ = start.join();
      if (!kept.complete(true)) {
        throw new IOException("no answer within " + limit);
      }
      return chunk;
    } finally {
      kept.complete(true);
    }
  }

  /**
   * Writes a chunk, or finishes if there is none. False if that fails, after which an answer may
   * still be readable.
   */
  static boolean pass(Optional<byte[]> chunk, Link to) {
    try {
      if (chunk.isPresent()) {
        to.write(chunk.get());
      } else {
        to.finish();
      }
      return true;
    } catch (IOException e) {
      LOG.debug("a connection takes no more bytes: {}", e.toString());
      return false;
    }
  }
}
