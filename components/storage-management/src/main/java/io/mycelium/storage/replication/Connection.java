package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** The server's side of one client's NBD requests, each of which runs on its own thread. */
final class Connection {
  private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;
  private static final int MIN_REQUEST_COST = 64 << 10;

  private final Client client;
  private final ByteChannel channel;
  private final Primary primary;
  private final Executor executor;
  private final Semaphore budget = new Semaphore(MAX_BYTES_IN_FLIGHT);
  private final CountDownLatch drained = new CountDownLatch(1);
  private volatile boolean dropped;

  /** Tells the client that it is admitted. */
  interface Greeting {
    void send(long sizeBytes) throws IOException;
  }

  Connection(Client client, ByteChannel channel, Primary primary, Executor executor) {
    this.client = client;
    this.channel = channel;
    this.primary = primary;
    this.executor = executor;
  }

  Client client() {
    return client;
  }

  /**
   * Returns when no request is under way any more.
   *
   * @param isLocal whether the channel is the client's own socket, which fails only with it
   * @return whether the client has left, rather than lost the connection
   */
  boolean serve(Greeting greeting, boolean isLocal) throws InterruptedException {
    try {
      greeting.send(primary.volume().sizeBytes());
      for (boolean more = true; more; ) {
        more = dispatch();
      }
      return !dropped;
    } catch (IOException e) {
      Wire.close(channel);
      return !dropped && (isLocal || e instanceof EOFException);
    } finally {
      try {
        budget.acquire(MAX_BYTES_IN_FLIGHT);
      } finally {
        drained.countDown();
      }
    }
  }

  /** Starts the next request; false after the last one. */
  private boolean dispatch() throws IOException, InterruptedException {
    ByteBuffer header = Wire.read(channel, Nbd.REQUEST_BYTES);
    if (header.getInt() != Nbd.REQUEST_MAGIC) {
      throw new IOException("the client does not speak NBD");
    }
    int flags = header.getShort();
    int type = header.getShort();
    long cookie = header.getLong();
    long offset = header.getLong();
    long length = Integer.toUnsignedLong(header.getInt());
    if (type == Nbd.DISCONNECT) {
      return false;
    }
    ByteBuffer payload =
        ByteBuffer.wrap(Wire.bytes(channel, type == Nbd.WRITE ? length : 0, Nbd.MAX_REQUEST_BYTES));
    Request request = new Request(type, flags, offset, length, payload);
    int cost = Math.clamp(length, MIN_REQUEST_COST, MAX_BYTES_IN_FLIGHT);
    budget.acquire(cost);
    executor.execute(() -> answer(cookie, request, cost));
    return true;
  }

  private void answer(long cookie, Request request, int cost) {
    try {
      Reply reply;
      try {
        reply = execute(request);
      } catch (IOException | InterruptedException | RuntimeException e) {
        // The copies may differ now, and the next epoch compares them.
        primary.close(Wire.textOf(e));
        drop();
        return;
      }
      synchronized (this) {
        Wire.write(channel, reply.header(cookie), reply.payload());
      }
    } catch (IOException e) {
      Wire.close(channel);
    } finally {
      budget.release(cost);
    }
  }

  private Reply execute(Request request) throws IOException, InterruptedException {
    long offset = request.offset();
    long length = request.length();
    if (request.type() == Nbd.FLUSH) {
      return primary.execute(Request.of(Nbd.FLUSH, 0, 0, 0));
    }
    if (offset < 0 || offset > primary.volume().sizeBytes() - length) {
      return Reply.of(request.type() == Nbd.READ ? Nbd.EINVAL : Nbd.ENOSPC);
    }
    int fua = request.flags() & Nbd.FUA;
    return switch (request.type()) {
      case Nbd.READ ->
          length > Nbd.MAX_REQUEST_BYTES
              ? Reply.of(Nbd.EINVAL)
              : primary.execute(Request.of(Nbd.READ, 0, offset, length));
      case Nbd.WRITE ->
          primary.execute(new Request(Nbd.WRITE, fua, offset, length, request.payload()));
      // A trim may leave any content, which could then differ between the copies.
      case Nbd.TRIM, Nbd.WRITE_ZEROES ->
          primary.execute(
              Request.of(Nbd.WRITE_ZEROES, fua | (request.flags() & Nbd.NO_HOLE), offset, length));
      default -> Reply.of(Nbd.EINVAL);
    };
  }

  /** Closes the connection without ending the client's claim. */
  void drop() {
    dropped = true;
    Wire.close(channel);
  }

  void awaitDrained() throws InterruptedException {
    drained.await();
  }
}
