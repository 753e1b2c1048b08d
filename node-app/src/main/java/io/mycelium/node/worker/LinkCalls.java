package io.mycelium.node.worker;

import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValuePush;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.link.Replies;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/** A worker's requests to the fleet. Thread-safe. */
public final class LinkCalls {
  private final Predicate<Frame> send;
  private final Replies replies = new Replies();
  private final Map<ActorRef<KeyValuePush>, Long> watchNumbers = new ConcurrentHashMap<>();
  private final Map<Long, ActorRef<KeyValuePush>> watchers = new ConcurrentHashMap<>();

  private volatile boolean offline;

  /** Calls through {@code send}, which queues a frame and says whether there was room. */
  public LinkCalls(Predicate<Frame> send) {
    this.send = frame -> !offline && send.test(frame);
  }

  /** Sends a message that has no reply; delivery is at most once. */
  public void tell(Recipient to, String id, Object message) {
    send(0, to, id, message);
  }

  private void send(long number, Recipient to, String id, Object message) {
    boolean _ =
        send.test(new Frame.Request(number, to, id, LinkCodec.write(to.request(), message)));
  }

  /** Sends a request; the result fails with a {@code TimeoutException} after the limit. */
  public CompletableFuture<Object> ask(Recipient to, String id, Object request, Duration limit) {
    return replies
        .ask(to, id, request, send)
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(reply -> LinkCodec.read(reply, to.reply()));
  }

  /**
   * Sends a request and waits. The gateway always answers, unless the session ends.
   *
   * @param repeatable whether the request is sent again in the next session
   */
  public Object call(Recipient to, String id, Object request, boolean repeatable) {
    while (true) {
      if (offline) {
        throw Frame.Failure.UNANSWERED.exception("the worker is offline");
      }
      CompletableFuture<byte[]> reply = replies.ask(to, id, request, send);
      try {
        return LinkCodec.read(reply.get(), to.reply());
      } catch (ExecutionException e) {
        if (!repeatable || !(e.getCause() instanceof Replies.SessionEndedException)) {
          throw e.getCause() instanceof RuntimeException thrown
              ? thrown
              : new IllegalStateException(e);
        }
      } catch (InterruptedException e) {
        reply.cancel(false);
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the call was interrupted", e);
      }
    }
  }

  /** Sends or repeats a watch, whose pushes all come under one number. */
  void watch(String store, KeyValueCommand.Watch watch) {
    long number = watchNumbers.computeIfAbsent(watch.watcher(), _ -> replies.nextNumber());
    watchers.put(number, watch.watcher());
    send(number, Recipient.STORE, store, watch);
  }

  void unwatch(String store, KeyValueCommand.Unwatch unwatch) {
    Long number = watchNumbers.remove(unwatch.watcher());
    if (number != null) {
      watchers.remove(number);
      send(number, Recipient.STORE, store, unwatch);
    }
  }

  /** Delivers a reply to its request or watch. */
  public void replied(Frame.Reply reply) {
    ActorRef<KeyValuePush> watcher = watchers.get(reply.number());
    if (watcher == null) {
      replies.replied(reply);
    } else {
      watcher.tell(LinkCodec.read(reply.body(), KeyValuePush.class));
    }
  }

  /** Fails the request that a failure belongs to. */
  public void failed(Frame.Failed failed) {
    replies.failed(failed);
  }

  /** Fails all requests, now and from now on. */
  public void goOffline() {
    offline = true;
    sessionEnded();
  }

  /** Whether this process has given up its link. */
  public boolean isOffline() {
    return offline;
  }

  /** Fails the requests that wait; watches are repeated by their owners. */
  public void sessionEnded() {
    replies.sessionEnded();
  }
}
