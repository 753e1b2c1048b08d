package io.mycelium.fleet.client;

import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.FileTransfers.Listener;
import io.mycelium.fleet.client.FileTransfers.Step;
import io.mycelium.fleet.client.FileTransfers.Stored;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.FilesApi;
import io.mycelium.fleet.routes.FilesApi.FileUploadFacts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The upload of one file in parts. On a fast link, several parts are under way at once, until one
 * fails or is ignored.
 */
final class PartUpload {
  private static final int PARTS_AT_ONCE = 4;

  /** On a slower link, further parts would only bring each request nearer to its time limit. */
  private static final Duration FAST_PART = Duration.ofSeconds(1);

  private final ApiClient fleet;
  private final FileChannel in;
  private final FileStamp stamp;
  private final Stored file;
  private final AtomicLong reached;
  private final Listener listener;
  private boolean hasSentAhead;

  PartUpload(
      ApiClient fleet,
      FileChannel in,
      FileStamp stamp,
      Stored file,
      AtomicLong reached,
      Listener listener) {
    this.fleet = fleet;
    this.in = in;
    this.stamp = stamp;
    this.file = file;
    this.reached = reached;
    this.listener = listener;
  }

  /** May be repeated. After a change to another node, that node names the offset to continue at. */
  void send() throws IOException {
    FileUploadFacts state = store();
    boolean isFast = false;
    while (!state.done()) {
      long offset = state.receivedBytes();
      progress(offset);
      if (offset >= file.sizeBytes()) {
        state = store();
      } else if (isFast && !hasSentAhead) {
        hasSentAhead = true;
        state = sendAhead(offset);
      } else {
        long begun = System.nanoTime();
        state = fleet.send(part(offset)).as(FileUploadFacts.class);
        isFast =
            System.nanoTime() - begun < FAST_PART.toNanos()
                && state.receivedBytes() == offset + Protocol.MAX_PART_BYTES;
      }
    }
  }

  /** Sends the remaining parts, and returns the answer to the last or to the first ignored one. */
  private FileUploadFacts sendAhead(long from) throws IOException {
    Deque<CompletableFuture<Resource>> underWay = new ArrayDeque<>();
    long next = from;
    try {
      for (long oldest = from; ; oldest += Protocol.MAX_PART_BYTES) {
        for (;
            next < file.sizeBytes() && underWay.size() < PARTS_AT_ONCE;
            next += Protocol.MAX_PART_BYTES) {
          Call<?, Resource> part = part(next).query("ahead", true);
          underWay.add(
              CompletableFuture.supplyAsync(() -> fleet.send(part), Thread::startVirtualThread));
        }
        FileUploadFacts state = underWay.remove().get().as(FileUploadFacts.class);
        if (state.receivedBytes() != oldest + Protocol.MAX_PART_BYTES
            || state.receivedBytes() >= file.sizeBytes()) {
          return state;
        }
        progress(state.receivedBytes());
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UndecidedException("interrupted", e);
    }
  }

  private FileUploadFacts store() {
    return fleet
        .send(FilesApi.STORE_FILE.at(file.digest(), file.sizeBytes()))
        .as(FileUploadFacts.class);
  }

  private void progress(long offset) {
    reached.accumulateAndGet(offset, Math::max);
    listener.progress(
        offset < file.sizeBytes() ? Step.UPLOADING : Step.COPYING, offset, file.sizeBytes());
  }

  private Call<?, Resource> part(long offset) throws IOException {
    ByteBuffer part =
        ByteBuffer.allocate((int) Math.min(Protocol.MAX_PART_BYTES, file.sizeBytes() - offset));
    int read = 0;
    while (part.hasRemaining() && read >= 0) {
      read = in.read(part, offset + part.position());
    }
    // A job that was submitted early would start on the file as soon as its last part has arrived.
    stamp.requireUnchanged();
    return FilesApi.UPLOAD_FILE_PART.at(file.digest(), file.sizeBytes(), offset).body(part.array());
  }
}
