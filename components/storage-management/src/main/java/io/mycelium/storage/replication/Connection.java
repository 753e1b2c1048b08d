package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** The server's side of one client's NBD requests, each of which runs on its own thread. */
final class Connection {
  private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;
  private static final int MIN_REQUEST_COST = 64 << 10;

  private final ByteChannel channel;
  private final Session session;
  private final Executor executor;
  private final boolean isPrimary;
  private final Semaphore budget = new Semaphore(MAX_BYTES_IN_FLIGHT);

  /** Tells the client that it is admitted. */
  interface Greeting {
    void send(long sizeBytes) throws IOException;
  }

  Connection(ByteChannel channel, Session session, Executor executor) {
    this(channel, session, executor, false);
  }

  /**
   * A primary's requests are passed on as they are, since they also concern label and checksums.
   */
  static Connection ofPrimary(ByteChannel channel, Session copy, Executor executor) {
    return new Connection(channel, copy, executor, true);
  }

  private Connection(ByteChannel channel, Session session, Executor executor, boolean isPrimary) {
    this.isPrimary = isPrimary;
    this.channel = channel;
    this.session = session;
    this.executor = executor;
  }

  /**
   * Returns when no request is under way any more, and closes the session.
   *
   * @param meansLeft whether a failure of the channel means that the client has left
   */
  void serve(Greeting greeting, Predicate<IOException> meansLeft) throws InterruptedException {
    boolean hasLeft = false;
    try {
      greeting.send(session.sizeBytes());
      for (boolean more = true; more; ) {
        more = dispatch();
      }
      hasLeft = true;
    } catch (IOException e) {
      Wire.close(channel);
      session.abandon();
      hasLeft = meansLeft.test(e);
    } finally {
      try {
        budget.acquire(MAX_BYTES_IN_FLIGHT);
      } finally {
        session.close(hasLeft);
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
      Reply reply = isPrimary ? session.execute(request) : execute(request);
      synchronized (this) {
        Wire.write(channel, reply.header(cookie), reply.payload());
      }
    } catch (IOException | InterruptedException e) {
      Wire.close(channel);
    } finally {
      budget.release(cost);
    }
  }

  private Reply execute(Request request) throws IOException, InterruptedException {
    long offset = request.offset();
    long length = request.length();
    if (request.type() == Nbd.FLUSH) {
      return session.execute(Request.of(Nbd.FLUSH, 0, 0, 0));
    }
    if (offset < 0 || offset > session.sizeBytes() - length) {
      return Reply.of(request.type() == Nbd.READ ? Nbd.EINVAL : Nbd.ENOSPC);
    }
    int fua = request.flags() & Nbd.FUA;
    return switch (request.type()) {
      case Nbd.READ ->
          length > Nbd.MAX_REQUEST_BYTES
              ? Reply.of(Nbd.EINVAL)
              : session.execute(Request.of(Nbd.READ, 0, offset, length));
      case Nbd.WRITE ->
          session.execute(new Request(Nbd.WRITE, fua, offset, length, request.payload()));
      // A trim may leave any content, which could then differ between the copies.
      case Nbd.TRIM, Nbd.WRITE_ZEROES ->
          session.execute(
              Request.of(Nbd.WRITE_ZEROES, fua | (request.flags() & Nbd.NO_HOLE), offset, length));
      default -> Reply.of(Nbd.EINVAL);
    };
  }
}
