package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;

/**
 * Computes the digest of a file and the lists of its chunks in one pass. For one thread at a time.
 */
final class FileHash {
  private static final int BUFFER_BYTES = 1 << 20;

  private final MessageDigest whole = Digest.sha256();
  private final ChunkHash chunks;
  private final boolean withDigests;
  private long hashedBytes;

  /** Takes the bytes of a file in order. */
  @FunctionalInterface
  interface Sink {
    void accept(byte[] bytes, int length) throws IOException;
  }

  /** Only {@code withDigests} of the chunks does it hash each byte twice. */
  FileHash(long sizeBytes, boolean withDigests) {
    this.withDigests = withDigests;
    this.chunks = new ChunkHash(sizeBytes, withDigests);
  }

  /** Reads a file in constant memory, and follows no symbolic link. */
  static void read(Path file, Sink sink, Progress progress) throws IOException {
    read(file, 0, Long.MAX_VALUE, sink, progress);
  }

  /** The same from a position, until the file ends or at least {@code end} is reached. */
  @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted.
  static void read(Path file, long start, long end, Sink sink, Progress progress)
      throws IOException {
    long sizeBytes = Files.size(file);
    byte[] buffer = new byte[Math.clamp(sizeBytes, 1, BUFFER_BYTES)];
    try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
      InputStream in = Channels.newInputStream(channel.position(start));
      long position = start;
      for (int read = in.read(buffer); read >= 0 && position < end; read = in.read(buffer)) {
        sink.accept(buffer, read);
        position += read;
        progress.verified(position, sizeBytes);
        if (read == BUFFER_BYTES) {
          Thread.yield();
        }
      }
    }
  }

  void update(byte[] bytes, int length) {
    if (withDigests) {
      CompletableFuture<Void> beside =
          CompletableFuture.runAsync(() -> chunks.update(bytes, length));
      whole.update(bytes, 0, length);
      beside.join();
    } else {
      whole.update(bytes, 0, length);
      chunks.update(bytes, length);
    }
    hashedBytes += length;
  }

  long hashedBytes() {
    return hashedBytes;
  }

  /** Ends the pass, and returns the file's digest and size. */
  StoredFile finish() {
    return new StoredFile(Digest.ofRaw(whole.digest()), hashedBytes);
  }

  ChunkHash.Lists lists() {
    return chunks.lists();
  }
}
