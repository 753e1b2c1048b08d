package io.mycelium.consensus.bft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages to one member, sent by a thread of their own so that it delays no other member. */
final class Outbox implements AutoCloseable {
  /** Further messages are dropped; the protocol makes up for lost ones. */
  private static final int MAX_WAITING = 2048;

  private static final int MAX_FRAME_MESSAGES = 1024;
  private static final int MAX_FRAME_BYTES = Messaging.MAX_MESSAGE_BYTES - 64;
  private static final Duration RETRY_AFTER = Duration.ofMillis(250);

  private final BlockingQueue<Bytes> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Future<?> thread;

  Outbox(ComponentContext context, Epoch epoch, NodeId to) {
    this.thread = context.executor().submit(() -> drain(context, epoch, to));
  }

  /** The messages of a frame; none if it is of another epoch. */
  static List<Message> read(Epoch epoch, byte[] frame) {
    int length = Bytes.DIGEST_LENGTH;
    if (!new Bytes(Arrays.copyOf(frame, length)).equals(epoch.id())) {
      return List.of();
    }
    return Decoder.decode(
        Arrays.copyOfRange(frame, length, frame.length),
        in -> in.list(MAX_FRAME_MESSAGES, Message::read));
  }

  /** One frame with these tagged messages. */
  static byte[] frame(Epoch epoch, List<Bytes> messages) {
    Encoder frame = new Encoder().fixed(epoch.id()).small(messages.size());
    messages.forEach(frame::fixed);
    return frame.toBytes().array();
  }

  void add(Message message) {
    var _ = waiting.offer(Message.tagged(message).encoded());
  }

  private @Nullable Void drain(ComponentContext context, Epoch epoch, NodeId to)
      throws InterruptedException {
    while (closed.getCount() > 0) {
      try {
        context.messaging().send(to, frame(epoch, nextMessages()));
      } catch (IOException | RuntimeException e) {
        context.log().debug("BFT: no message reaches %s: %s".formatted(to.shortForm(), e));
        waiting.clear();
        var _ = closed.await(RETRY_AFTER.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
    return null;
  }

  private List<Bytes> nextMessages() throws InterruptedException {
    List<Bytes> messages = new ArrayList<>(List.of(waiting.take()));
    int bytes = messages.getFirst().length();
    while (messages.size() < MAX_FRAME_MESSAGES) {
      Bytes next = waiting.peek();
      if (next == null || bytes + next.length() > MAX_FRAME_BYTES) {
        break;
      }
      bytes += next.length();
      messages.add(waiting.take());
    }
    return messages;
  }

  @Override
  public void close() {
    closed.countDown();
    thread.cancel(true);
  }
}
