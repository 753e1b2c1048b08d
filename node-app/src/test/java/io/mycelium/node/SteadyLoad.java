package io.mycelium.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Submits tasks of two seconds to several machines in turn. As a client would, it repeats a
 * submission that was not acknowledged on the next machine.
 */
final class SteadyLoad implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final List<Surface> machines;
  private final String token;
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private int turn;

  SteadyLoad(List<Surface> machines, String token) {
    this.machines = machines;
    this.token = token;
    var _ = timer.scheduleWithFixedDelay(this::submit, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void submit() {
    String id = "load-" + acknowledged.size();
    String submission =
        """
        POST /v1/tasks {"id":"%s","component":"load","operation":"report",\
        "input-json":{"line":"2"}}\
        """
            .formatted(id);
    Surface machine = machines.get(turn++ % machines.size());
    try {
      if (machine.http(submission, token).statusCode() / 100 == 2) {
        acknowledged.add(id);
      }
    } catch (IOException _) {
      // The machine is down.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** The ids of the tasks that the fleet has accepted so far. */
  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  @Override
  public void close() {
    timer.close();
  }
}
