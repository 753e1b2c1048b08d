package io.mycelium.distribution.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The queue of one client's requests. Its frames are read on a separate thread, so that the client
 * can withdraw a request while others are served.
 */
final class PeerRequests implements Runnable {
  /** The next action of the sending thread. */
  sealed interface Order {
    /** A request of the client, which it can withdraw. */
    sealed interface Ask extends Order {
      int chunk();
    }

    /** Send a chunk. */
    record Send(int chunk) implements Ask {}

    /** Send the piece list of a chunk. */
    record Describe(int chunk) implements Ask {}

    /** Send parts of a chunk, which are as the client wrote them. */
    record Pick(int chunk, ByteBuffer parts) implements Ask {}

    /** There may be more chunks than the client knows. */
    record Announce() implements Order {}

    /** Send the reason, and close the connection. */
    record Refuse(String reason) implements Order {}

    /** The client is gone. */
    record Leave() implements Order {}
  }

  /**
   * New chunks are announced in batches, after this time or once there are enough. Each frame costs
   * all its receivers, a short delay costs little, and on a fast network a batch fills quickly.
   */
  private static final long NEWS_EVERY_NANOS = Duration.ofMillis(25).toNanos();

  private static final int MANY_NEWS = 8;

  private final Wire wire;
  private final LongSupplier nanos;
  private final int maxAhead;
  private final BlockingDeque<Order> orders = new LinkedBlockingDeque<>();
  private final AtomicInteger news = new AtomicInteger();
  private long framesLeft;

  /** Whether announcements are pending, and until when; only for the thread that takes orders. */
  private boolean hasNews;

  private long newsDueAt;

  /**
   * @param maxAhead how many requests may wait
   * @param maxFrames the most frames that the client may send in all
   */
  PeerRequests(Wire wire, LongSupplier nanos, int maxAhead, long maxFrames) {
    this.wire = wire;
    this.nanos = nanos;
    this.newsDueAt = nanos.getAsLong();
    this.maxAhead = maxAhead;
    this.framesLeft = maxFrames;
  }

  /** Waits for the next order; one thread asks. */
  Order next() throws InterruptedException {
    while (true) {
      long wait = newsDueAt - nanos.getAsLong();
      if (hasNews && (wait <= 0 || news.get() >= MANY_NEWS)) {
        hasNews = false;
        newsDueAt += NEWS_EVERY_NANOS - wait;
        news.set(0);
        return new Order.Announce();
      }
      Order order = hasNews ? orders.poll(wait, TimeUnit.NANOSECONDS) : orders.take();
      if (order instanceof Order.Announce) {
        hasNews = true;
      } else if (order != null) {
        return order;
      }
    }
  }

  /** How many orders wait. */
  int waiting() {
    return orders.size();
  }

  /**
   * Queues the announcement of a new chunk, ahead of waiting requests, since other nodes wait for
   * it.
   */
  void announce() {
    int count = news.incrementAndGet();
    if (count == 1 || count == MANY_NEWS) {
      orders.addFirst(new Order.Announce());
    }
  }

  @Override
  public void run() {
    try {
      ByteBuffer frame = ByteBuffer.allocate(Frame.HEAD_BYTES);
      while (true) {
        take(frame);
      }
    } catch (ProtocolException e) {
      orders.add(new Order.Refuse(String.valueOf(e.getMessage())));
    } catch (IOException e) {
      orders.addFirst(new Order.Leave());
    }
  }

  private void take(ByteBuffer frame) throws IOException {
    Frame.readFully(wire, frame.clear());
    byte type = frame.get();
    int length = frame.getInt();
    if (!isRequest(type, length)) {
      throw new ProtocolException(
          "frame of type %d and %d bytes is not a request".formatted(type, length));
    }
    if (framesLeft-- == 0) {
      throw new ProtocolException("too many requests on one connection");
    }
    ByteBuffer body = Frame.readFully(wire, ByteBuffer.allocate(length));
    int chunk = body.getInt();
    if (type == Frame.CANCEL) {
      takeBack(chunk);
    } else if (orders.size() >= maxAhead) {
      throw new ProtocolException("more than %d outstanding requests".formatted(maxAhead));
    } else {
      orders.add(
          switch (type) {
            case Frame.DESCRIBE -> new Order.Describe(chunk);
            case Frame.PICK -> new Order.Pick(chunk, body.slice());
            default -> new Order.Send(chunk);
          });
    }
  }

  private static boolean isRequest(byte type, int length) {
    return switch (type) {
      case Frame.GET, Frame.CANCEL, Frame.DESCRIBE -> length == 4;
      case Frame.PICK ->
          length > 4
              && length <= 4 + Frame.MAX_PARTS * Frame.PART_BYTES
              && (length - 4) % Frame.PART_BYTES == 0;
      default -> false;
    };
  }

  /** Removes the first queued request for a chunk. */
  private void takeBack(int chunk) {
    for (Order order : orders) {
      if (order instanceof Order.Ask ask && ask.chunk() == chunk) {
        orders.removeFirstOccurrence(order);
        return;
      }
    }
  }
}
