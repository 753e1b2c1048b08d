package io.mycelium.node.link;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The requests of one end of a link that wait for replies. Thread-safe. */
public final class Replies {
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<byte[]>> waiting = new ConcurrentHashMap<>();

  /** A number that no other request has. */
  public long nextNumber() {
    return numbers.incrementAndGet();
  }

  /**
   * Sends a request. Completing the result in any way forgets the request.
   *
   * @param send queues a frame, and says whether there was room
   */
  public CompletableFuture<byte[]> ask(
      Recipient to, String id, Object request, Predicate<Frame> send) {
    long number = nextNumber();
    CompletableFuture<byte[]> reply = new CompletableFuture<>();
    waiting.put(number, reply);
    var _ = reply.whenComplete((_, _) -> waiting.remove(number));
    if (!send.test(new Frame.Request(number, to, id, LinkCodec.write(to.request(), request)))) {
      reply.completeExceptionally(Frame.Failure.UNANSWERED.exception("the link is full or closed"));
    }
    return reply;
  }

  /** Completes the request of a reply; a reply without a waiting request is dropped. */
  public void replied(Frame.Reply reply) {
    Optional.ofNullable(waiting.get(reply.number())).ifPresent(each -> each.complete(reply.body()));
  }

  /** Fails the request that a failure belongs to. */
  public void failed(Frame.Failed failed) {
    Optional.ofNullable(waiting.get(failed.number()))
        .ifPresent(each -> each.completeExceptionally(failed.failure().exception(failed.reason())));
  }

  /** Fails all waiting requests with a {@link SessionEndedException}. */
  public void sessionEnded() {
    List.copyOf(waiting.values())
        .forEach(each -> each.completeExceptionally(new SessionEndedException()));
  }

  /** The reply is lost, and the request may have taken effect. */
  public static final class SessionEndedException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    SessionEndedException() {
      super(
          "the worker's link was interrupted; the request may have taken effect",
          new EOFException());
    }
  }
}
