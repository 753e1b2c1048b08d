package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** An NBD client of one copy, with many requests in flight. Every request gets a reply. */
final class Link {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  private record Pending(int readBytes, Deadline due, CompletableFuture<Reply> reply) {}

  private final ByteChannel channel;
  private final Object writing = new Object();
  private final AtomicLong cookies = new AtomicLong();
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicReference<String> whyClosed = new AtomicReference<>("");
  private final CountDownLatch closed = new CountDownLatch(1);

  private Link(ByteChannel channel) {
    this.channel = channel;
  }

  /** Takes over a channel that is past its negotiation. */
  static Link over(ByteChannel channel, Executor executor) {
    Link link = new Link(channel);
    executor.execute(link::readReplies);
    return link;
  }

  CompletableFuture<Reply> send(Request request) {
    long cookie = cookies.incrementAndGet();
    Pending sent =
        new Pending(request.replyBytes(), Deadline.after(ANSWER_LIMIT), new CompletableFuture<>());
    pending.put(cookie, sent);
    try {
      synchronized (writing) {
        Wire.write(channel, request.header(cookie), request.payload().duplicate());
      }
    } catch (IOException e) {
      close("the connection was lost");
    }
    return sent.reply();
  }

  /** Sends a request, and waits for its reply. */
  Reply execute(Request request) {
    return send(request).join();
  }

  private void readReplies() {
    try {
      while (true) {
        ByteBuffer header = Wire.read(channel, Nbd.REPLY_BYTES);
        Pending answered = pending.get(header.getLong(8));
        if (header.getInt(0) != Nbd.REPLY_MAGIC || answered == null) {
          return;
        }
        int error = header.getInt(4);
        Reply reply = new Reply(error, Wire.read(channel, error == 0 ? answered.readBytes() : 0));
        pending.remove(header.getLong(8));
        answered.reply().complete(reply);
      }
    } catch (IOException e) {
      // The reason below is all that the caller can act on.
    } finally {
      close("the connection was lost");
    }
  }

  void closeIfSilent() {
    if (pending.values().stream().anyMatch(request -> request.due().isOver())) {
      close("it has not answered for %d s".formatted(ANSWER_LIMIT.toSeconds()));
    }
  }

  /** The first reason stays. */
  void close(String reason) {
    var _ = whyClosed.compareAndSet("", reason);
    Wire.close(channel);
    pending.forEach(
        (cookie, request) -> {
          pending.remove(cookie);
          request.reply().complete(Reply.of(Reply.LOST));
        });
    closed.countDown();
  }

  boolean isOpen() {
    return whyClosed().isEmpty();
  }

  String whyClosed() {
    return String.valueOf(whyClosed.get());
  }

  void awaitClosed() throws InterruptedException {
    closed.await();
  }
}
