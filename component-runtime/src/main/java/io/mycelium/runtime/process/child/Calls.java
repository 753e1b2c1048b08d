package io.mycelium.runtime.process.child;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.UnansweredException;
import io.mycelium.runtime.process.protocol.Connection;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.process.protocol.ToNodeCodec;
import io.mycelium.runtime.services.PortCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** The child's pending calls from its component to the node. */
final class Calls {
  private final Connection node;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<ToChild.Reply>> waiting = new ConcurrentHashMap<>();
  private final Semaphore invocations = new Semaphore(ToNode.MAX_INVOCATIONS);
  private volatile boolean closed;

  Calls(Connection node) {
    this.node = node;
  }

  /** A port whose calls wait for their answers, or until the thread is interrupted. */
  <P> P port(Facility facility, Class<P> type) {
    return PortCalls.proxy(type, (method, arguments) -> invoke(facility, method, arguments, true));
  }

  /** A port whose calls ignore interrupts, for answers that must not be lost. */
  <P> P uninterruptible(Facility facility, Class<P> type) {
    return PortCalls.proxy(type, (method, arguments) -> invoke(facility, method, arguments, false));
  }

  /** A port whose calls don't wait, for methods that have no result and never block. */
  <P> P oneWay(Facility facility, Class<P> type) {
    return PortCalls.oneWay(
        type,
        (method, arguments) ->
            node.put(
                ToNodeCodec.encode(
                    new ToNode.Invoke(ToNode.ONE_WAY, facility, method, arguments))));
  }

  private byte[] invoke(Facility facility, String method, byte[] arguments, boolean interruptible) {
    int limit = FacilityPorts.maxValueBytes(facility);
    if (arguments.length > limit) {
      throw new IllegalArgumentException(
          "the arguments of %s have %d bytes, the limit is %d"
              .formatted(method, arguments.length, limit));
    }
    acquire(method, interruptible);
    long call = numbers.incrementAndGet();
    CompletableFuture<ToChild.Reply> reply = new CompletableFuture<>();
    try {
      waiting.put(call, reply);
      node.put(ToNodeCodec.encode(new ToNode.Invoke(call, facility, method, arguments)));
      if (closed) {
        close();
      }
      return switch (interruptible ? reply.get() : reply.join()) {
        case ToChild.Reply.Value(byte[] result) -> result;
        case ToChild.Reply.Failed(var kind, String text) -> throw failure(kind, text);
      };
    } catch (InterruptedException e) {
      throw interrupted(method, e);
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } finally {
      waiting.remove(call);
      invocations.release();
    }
  }

  private void acquire(String method, boolean interruptible) {
    try {
      if (interruptible) {
        invocations.acquire();
      } else {
        invocations.acquireUninterruptibly();
      }
    } catch (InterruptedException e) {
      throw interrupted(method, e);
    }
  }

  private static IllegalStateException interrupted(String what, InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("'%s' was interrupted".formatted(what), e);
  }

  private static RuntimeException failure(ToChild.Kind kind, String text) {
    return switch (kind) {
      case ARGUMENT -> new IllegalArgumentException(text);
      case UNANSWERED -> new UncheckedIOException(new UnansweredException(text, null));
      case IO -> new UncheckedIOException(new IOException(text));
      case STATE -> new IllegalStateException(text);
    };
  }

  /** Takes an answer; one that nobody waits for any more is dropped. */
  void answered(ToChild.Answer answer) {
    CompletableFuture<ToChild.Reply> asked = waiting.get(answer.call());
    if (asked != null) {
      asked.complete(answer.reply());
    }
  }

  /** Fails all pending and later calls: the node is gone. */
  void close() {
    closed = true;
    waiting
        .values()
        .forEach(
            asked ->
                asked.complete(
                    new ToChild.Reply.Failed(
                        ToChild.Kind.UNANSWERED, "the connection to the node is lost")));
  }
}
