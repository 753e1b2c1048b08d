package io.mycelium.runtime.stream;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/** The streams that wait for a slot to accept them. */
final class StreamListener {
  private static final int MAX_WAITING = 256;

  record Incoming(TimedLink link, String from, String name) {}

  private final Queue<Incoming> waiting = new ArrayDeque<>();
  private boolean closed;

  synchronized void add(Incoming incoming) throws IOException {
    if (closed || waiting.size() >= MAX_WAITING) {
      incoming.link().close();
      throw new IOException("the component does not accept the connection; try again");
    }
    waiting.add(incoming);
    notifyAll();
  }

  /** Waits for a stream; empty once this is closed or the thread is interrupted. */
  synchronized Optional<Incoming> take() {
    try {
      while (!closed && waiting.isEmpty()) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    return Optional.ofNullable(waiting.poll());
  }

  synchronized void close() {
    closed = true;
    waiting.forEach(each -> each.link().close());
    waiting.clear();
    notifyAll();
  }
}
