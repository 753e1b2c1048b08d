package io.mycelium.runtime.process.protocol;

import io.mycelium.runtime.services.ServiceAnswer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls of services that one end has made and the other has not answered. */
public final class OutgoingCalls {
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Consumer<ServiceAnswer>> waiting = new ConcurrentHashMap<>();
  private volatile @Nullable ServiceAnswer closed;

  /**
   * Registers a call.
   *
   * @param end receives its answer, at most once
   * @return its number
   */
  public long open(Consumer<ServiceAnswer> end) {
    long call = numbers.incrementAndGet();
    waiting.put(call, end);
    // Checked after the call is registered: either the close sees the call, or the call the close.
    ServiceAnswer answer = closed;
    if (answer != null) {
      answered(call, answer);
    }
    return call;
  }

  /** Whether a call is still unanswered. */
  public boolean waits(long call) {
    return waiting.containsKey(call);
  }

  /** Takes a call back; false when it is answered already. */
  public boolean forget(long call) {
    return waiting.remove(call) != null;
  }

  /**
   * Passes an answer on. One that is late is dropped.
   *
   * @throws IllegalArgumentException when no such call was made
   */
  public void answered(long call, ServiceAnswer answer) {
    if (call < 1 || call > numbers.get()) {
      throw new IllegalArgumentException(
          "it answers service call %d, which was never made".formatted(call));
    }
    Consumer<ServiceAnswer> end = waiting.remove(call);
    if (end != null) {
      end.accept(answer);
    }
  }

  /** Fails all pending and later calls: the other end is gone. */
  public void close(String why) {
    ServiceAnswer answer = new ServiceAnswer.Failed(why);
    closed = answer;
    List.copyOf(waiting.keySet()).forEach(call -> answered(call, answer));
  }
}
