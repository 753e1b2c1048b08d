package io.mycelium.runtime.process.child;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.process.protocol.Connection;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.process.protocol.ToNodeCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** The calls of a component to its node that wait for their answers; on the side of the child. */
final class Calls {
  private final Connection node;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final Semaphore permits = new Semaphore(ToNode.MAX_CALLS);
  private final Semaphore invocations = new Semaphore(ToNode.MAX_INVOCATIONS);
  private volatile boolean closed;

  private static final class Waiting {
    final List<KeyValueStore.Entry> entries = new ArrayList<>();
    final CompletableFuture<ToChild.Reply> reply = new CompletableFuture<>();
  }

  Calls(Connection node) {
    this.node = node;
  }

  /**
   * Asks and waits.
   *
   * @param what the call in words, for errors
   * @return the reply; a list that came in pages as one
   */
  ToChild.Reply ask(String what, ToNode.Ask ask) {
    return await(what, permits, call -> new ToNode.Call(call, ask));
  }

  /** Calls a method of a port and returns its encoded result. */
  byte[] invoke(Facility facility, String method, byte[] arguments) {
    if (arguments.length > ToNode.MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "the arguments of %s have %d bytes, the limit is %d"
              .formatted(method, arguments.length, ToNode.MAX_VALUE_BYTES));
    }
    if (await(method, invocations, call -> new ToNode.Invoke(call, facility, method, arguments))
        instanceof ToChild.Reply.Value(byte[] result)) {
      return result;
    }
    throw new IllegalStateException("'%s' got a reply of an unexpected type".formatted(method));
  }

  private ToChild.Reply await(String what, Semaphore limit, LongFunction<ToNode> frame) {
    long call = numbers.incrementAndGet();
    Waiting mine = new Waiting();
    try {
      limit.acquire();
    } catch (InterruptedException e) {
      throw interrupted(what, e);
    }
    try {
      send(call, mine, frame.apply(call));
      return checked(mine.reply.get());
    } catch (InterruptedException e) {
      throw interrupted(what, e);
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } finally {
      waiting.remove(call);
      limit.release();
    }
  }

  /** The same, be the thread interrupted or not: for answers that must not be lost. */
  ToChild.Reply askToTheEnd(ToNode.Ask ask) {
    long call = numbers.incrementAndGet();
    Waiting mine = new Waiting();
    permits.acquireUninterruptibly();
    try {
      send(call, mine, new ToNode.Call(call, ask));
      // Unlike get, join does not end when the thread is interrupted.
      return checked(mine.reply.join());
    } finally {
      waiting.remove(call);
      permits.release();
    }
  }

  private void send(long call, Waiting mine, ToNode frame) {
    waiting.put(call, mine);
    node.put(ToNodeCodec.encode(frame));
    if (closed) {
      close();
    }
  }

  private static ToChild.Reply checked(ToChild.Reply reply) {
    return reply instanceof ToChild.Reply.Failed(var kind, String text) ? fail(kind, text) : reply;
  }

  private static IllegalStateException interrupted(String what, InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("'%s' was interrupted".formatted(what), e);
  }

  private static ToChild.Reply fail(ToChild.Kind kind, String text) {
    throw switch (kind) {
      case ARGUMENT -> new IllegalArgumentException(text);
      case UNANSWERED -> new UncheckedIOException(new IOException(text));
      case STATE -> new IllegalStateException(text);
    };
  }

  /** Takes an answer; one that nobody waits for any more is dropped. */
  void answered(ToChild.Answer answer) {
    Waiting asked = waiting.get(answer.call());
    if (asked == null) {
      return;
    }
    if (answer.reply() instanceof ToChild.Reply.Entries(var page, boolean more)) {
      asked.entries.addAll(page);
      if (!more) {
        asked.reply.complete(new ToChild.Reply.Entries(asked.entries, false));
      }
    } else {
      asked.reply.complete(answer.reply());
    }
  }

  /** Fails all that wait, and all later calls: the node is gone. */
  void close() {
    closed = true;
    waiting
        .values()
        .forEach(
            asked ->
                asked.reply.complete(
                    new ToChild.Reply.Failed(
                        ToChild.Kind.UNANSWERED, "the connection to the node is lost")));
  }
}
