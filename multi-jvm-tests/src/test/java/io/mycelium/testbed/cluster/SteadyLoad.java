package io.mycelium.testbed.cluster;

import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Submits tasks one after the other in the background, and notes those that are acknowledged. */
final class SteadyLoad implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final AtomicInteger refused = new AtomicInteger();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  SteadyLoad(Function<TaskOrder, NodeApi.Reply> offer, TaskOrder task) {
    Runnable submit =
        () -> {
          String id = "load-" + UUID.randomUUID();
          try {
            if (offer.apply(task.withId(id)).isDone()) {
              acknowledged.add(id);
              return;
            }
          } catch (RuntimeException noAnswer) {
            System.out.println(id + " got no answer: " + noAnswer);
          }
          refused.incrementAndGet();
        };
    var _ = thread.scheduleWithFixedDelay(submit, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Waits until so many more are acknowledged. */
  void awaitAcknowledged(int more) {
    int wanted = acknowledged.size() + more;
    Waiting.awaitTrue("acknowledged tasks", Waiting.LIMIT, () -> acknowledged.size() >= wanted);
  }

  /** Waits until one more is not acknowledged. */
  void awaitRefusal() {
    int before = refused.get();
    Waiting.awaitTrue("a refused task", Waiting.LIMIT, () -> refused.get() > before);
  }

  /** Stops, and returns the ids of the acknowledged tasks. */
  List<String> stop() {
    close();
    return List.copyOf(acknowledged);
  }

  @Override
  public void close() {
    thread.close();
  }
}
