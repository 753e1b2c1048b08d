package io.mycelium.testbed.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.support.Ticks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Ten times as many submissions as the fleet can run. */
@Tag("faults")
final class OverloadEndToEnd {
  private static final int NODES = 2;
  private static final Duration TASK_TIME = Duration.ofSeconds(10);

  /** A node runs 256 tasks of one component at once. */
  private static final long SUSTAINABLE_PER_SECOND = NODES * 256 / TASK_TIME.toSeconds();

  private static final long PER_SECOND = 10 * SUSTAINABLE_PER_SECOND;
  private static final int MAX_CONNECTIONS = 200;

  /** Ended tasks stay in memory for a minute, which this allows for. */
  private static final long MAX_GROWTH_BYTES = 12L << 20;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(NODES).withSetting("mycelium.tasks.max-waiting", "200"));

  private final Fleet fleet = FLEET.fleet();
  private final Ticks ticks = Ticks.publish(fleet);
  private final Map<Integer, Integer> answers = new ConcurrentHashMap<>();
  private final Map<String, Integer> reasons = new ConcurrentHashMap<>();
  private int submitted;

  private void submitFor(int seconds) throws InterruptedException {
    List<NodeApi> apis = fleet.nodes().stream().map(FleetNode::api).toList();
    Semaphore connections = new Semaphore(MAX_CONNECTIONS);
    long begun = System.nanoTime();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (long i = 0; i < seconds * PER_SECOND; i++) {
        LockSupport.parkNanos(begun + i * 1_000_000_000 / PER_SECOND - System.nanoTime());
        connections.acquire();
        NodeApi api = apis.get(submitted % NODES);
        TaskOrder task = ticks.idle("task-" + submitted++, TASK_TIME);
        clients.execute(
            () -> {
              NodeApi.Reply reply = api.post("/v1/tasks", Internals.body(task));
              answers.merge(reply.status(), 1, Integer::sum);
              reasons.merge(reply.message().replaceAll("task-\\d+", "ID"), 1, Integer::sum);
              connections.release();
            });
      }
    }
    System.out.printf(
        "%d submissions a second; answers so far: %s%n",
        seconds * PER_SECOND * 1_000_000_000 / (System.nanoTime() - begun), reasons);
  }

  /** The size of the live objects, after a full collection. */
  private static long heapBytes(long pid) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process histogram = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram").start();
    String output = new String(histogram.getInputStream().readAllBytes(), UTF_8).strip();
    long bytes = Long.parseLong(output.substring(output.lastIndexOf(' ') + 1));
    System.out.printf("process %d holds %d MB%n", pid, bytes >> 20);
    return bytes;
  }

  @Test
  void tenTimesTheSustainableRate_isRefused_withFlatMemoryAndNoLostNode() throws Exception {
    fleet.nodes().forEach(node -> fleet.tasks().run(ticks.idle("" + node, Duration.ZERO).on(node)));
    List<Long> pids = fleet.pids();
    submitFor(15);
    long before = heapBytes(pids.getFirst());

    submitFor(30);

    assertThat(heapBytes(pids.getFirst()) - before).isLessThan(MAX_GROWTH_BYTES);
    // An entity that is too busy to answer in time gives 503, which also asks for another try.
    assertThat(answers.keySet()).contains(200, 429).isSubsetOf(200, 429, 503);
    assertThat(fleet.pids()).isEqualTo(pids);
    try (EventLog log = fleet.openLog()) {
      assertThat(log.events(""))
          .extracting(LoggedEvent::type)
          .doesNotContain("fleet.node-lost", "task.attempt-lost");
    }
  }
}
