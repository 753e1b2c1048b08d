package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One client for each node, which repeats a step whatever is wrong with that node. */
final class NodeClients implements AutoCloseable {
  private static final long PAUSE_MS = 2_000;

  private final ScheduledExecutorService threads;
  private final List<? extends Future<?>> clients;

  NodeClients(HostFleet fleet, Consumer<HostNode> step) {
    threads = Executors.newScheduledThreadPool(fleet.nodes().size());
    clients =
        fleet.nodes().stream()
            .map(
                node ->
                    threads.scheduleWithFixedDelay(
                        () -> step.accept(node), 0, PAUSE_MS, TimeUnit.MILLISECONDS))
            .toList();
  }

  /** Stops the clients, and fails if a step has thrown. */
  @Override
  public void close() {
    threads.close();
    assertThat(clients.stream().filter(client -> client.state() == Future.State.FAILED))
        .extracting(Future::exceptionNow)
        .isEmpty();
  }
}
