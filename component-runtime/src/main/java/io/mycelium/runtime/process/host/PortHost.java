package io.mycelium.runtime.process.host;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToChild.Reply;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.services.PortCalls;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Answers a child's calls of ports, each on a virtual thread that ends with the child. */
final class PortHost implements AutoCloseable {
  private static final Duration SEND_LIMIT = Duration.ofSeconds(30);

  private final SlotPorts ports;
  private final ChildLink child;
  private final Semaphore permits = new Semaphore(ToNode.MAX_INVOCATIONS);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  PortHost(SlotPorts ports, ChildLink child) {
    this.ports = ports;
    this.child = child;
  }

  /** Answers a call, not on the calling thread. */
  void invoke(ToNode.Invoke call) {
    if (!permits.tryAcquire()) {
      String text =
          "the slot has %d concurrent calls, which is the limit".formatted(ToNode.MAX_INVOCATIONS);
      child.tell(new ToChild.Answer(call.call(), new Reply.Failed(ToChild.Kind.STATE, text)));
      return;
    }
    threads.execute(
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
    if (!child.tell(new byte[0], _ -> answer, SEND_LIMIT)) {
      child.end("its process does not accept frames");
    }
  }

  private Reply reply(ToNode.Invoke call) {
    try {
      Facility facility = call.facility();
      byte[] result =
          PortCalls.invoke(
              SlotPorts.typeOf(facility), ports.port(facility), call.method(), call.arguments());
      if (result.length > ToNode.MAX_VALUE_BYTES) {
        throw new IllegalStateException(
            "the result of %s has %d bytes, the limit is %d"
                .formatted(call.method(), result.length, ToNode.MAX_VALUE_BYTES));
      }
      return new Reply.Value(result);
    } catch (RuntimeException e) {
      ToChild.Kind kind =
          switch (e) {
            case IllegalArgumentException _ -> ToChild.Kind.ARGUMENT;
            case UncheckedIOException _ -> ToChild.Kind.UNANSWERED;
            default -> ToChild.Kind.STATE;
          };
      return new Reply.Failed(kind, FailureText.cut(String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void close() {
    ports.close();
    threads.shutdownNow();
  }
}
