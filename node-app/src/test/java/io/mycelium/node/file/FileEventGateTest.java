package io.mycelium.node.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FileEventGateTest {
  @Test
  void callers_thatComeTogether_shareOneListOfTheNodes() throws InterruptedException {
    AtomicInteger lists = new AtomicInteger();
    AtomicInteger passed = new AtomicInteger();
    CompletableFuture<List<Resource>> nodes = new CompletableFuture<>();
    FileEventGate gate = new FileEventGate("a worker", () -> false);
    gate.connect(
        new VersionGate(
            () -> {
              lists.incrementAndGet();
              return nodes.join();
            },
            () -> new NodeNames(Map.of())));
    Runnable call =
        () -> {
          gate.run();
          passed.incrementAndGet();
        };

    List<Thread> callers =
        Stream.generate(() -> Thread.startVirtualThread(call)).limit(20).toList();
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> callers.stream().allMatch(each -> each.getState() == Thread.State.WAITING));
    nodes.complete(List.of(new Resource("one", Map.of("version", "0.2.0"))));
    for (Thread caller : callers) {
      caller.join();
    }

    assertThat(lists).hasValue(1);
    assertThat(passed).hasValue(20);
  }
}
