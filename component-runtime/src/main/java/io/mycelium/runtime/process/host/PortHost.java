package io.mycelium.runtime.process.host;

import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToChild.Reply;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.services.PortCalls;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Answers a child's calls of ports, each on a virtual thread. */
final class PortHost implements AutoCloseable {
  private static final Duration SEND_LIMIT = Duration.ofSeconds(30);

  private final FacilityHost lent;
  private final Executor calls;
  private final ChildLink child;
  private final Semaphore permits = new Semaphore(ToNode.MAX_INVOCATIONS);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  PortHost(FacilityHost lent, Executor calls, ChildLink child) {
    this.lent = lent;
    this.calls = calls;
    this.child = child;
  }

  /** Answers a call on another thread. A one-way call runs here, and ends the child if it fails. */
  void invoke(ToNode.Invoke call) {
    if (call.call() == ToNode.ONE_WAY) {
      var _ = result(call);
      return;
    }
    if (!permits.tryAcquire()) {
      String text =
          "the slot has %d concurrent calls, which is the limit".formatted(ToNode.MAX_INVOCATIONS);
      child.tell(new ToChild.Answer(call.call(), new Reply.Failed(ToChild.Kind.STATE, text)));
      return;
    }
    // The child's end interrupts waits for streams, but not a write or a program's grace period.
    Executor executor = FacilityPorts.declares(call.facility()) ? calls : threads;
    executor.execute(
        () -> {
          try {
            answer(call);
          } catch (InterruptedException childHasEnded) {
            Thread.currentThread().interrupt();
          } finally {
            permits.release();
          }
        });
  }

  private void answer(ToNode.Invoke call) throws InterruptedException {
    ToChild answer = new ToChild.Answer(call.call(), reply(call));
    // Sent like a value, which waits for room: many streams may answer at once.
    if (!child.tell(new byte[0], _ -> answer, SEND_LIMIT) && !threads.isShutdown()) {
      child.end("its process does not accept frames");
    }
  }

  private byte[] result(ToNode.Invoke call) {
    return PortCalls.invoke(
        FacilityPorts.typeOf(call.facility()),
        lent.port(call.facility()),
        call.method(),
        call.arguments());
  }

  private Reply reply(ToNode.Invoke call) {
    try {
      byte[] result = result(call);
      if (result.length > FacilityPorts.maxValueBytes(call.facility())) {
        throw new IllegalStateException(
            "the result of %s has %d bytes, the limit is %d"
                .formatted(
                    call.method(), result.length, FacilityPorts.maxValueBytes(call.facility())));
      }
      return new Reply.Value(result);
    } catch (RuntimeException e) {
      ToChild.Kind kind =
          switch (e) {
            case IllegalArgumentException _ -> ToChild.Kind.ARGUMENT;
            case UncheckedIOException _ ->
                FailureText.isUnanswered(e) ? ToChild.Kind.UNANSWERED : ToChild.Kind.IO;
            default -> ToChild.Kind.STATE;
          };
      return new Reply.Failed(kind, FailureText.cut(String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void close() {
    lent.close();
    threads.shutdownNow();
  }
}
