package io.mycelium.benchmarks.consensus;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The component {@code advanced-consensus} with one more operation, which calls another one many
 * times in the component's own process. The figures thus leave out the cost of a task.
 */
public final class ConsensusLoad implements Component {
  static final String LOAD = "load";
  static final String VALUE = "v".repeat(256);

  private static final Duration LENGTH = Duration.ofSeconds(3);

  private final Component consensus;
  private @Nullable ComponentContext context;

  /** For the node. */
  public ConsensusLoad() throws ReflectiveOperationException {
    consensus =
        Class.forName("io.mycelium.consensus.AdvancedConsensus")
            .asSubclass(Component.class)
            .getConstructor()
            .newInstance();
  }

  @Override
  public void start(ComponentContext given) throws Exception {
    context = given;
    consensus.start(given);
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    if (!task.operation().equals(LOAD)) {
      return consensus.run(task);
    }
    Map<String, @Nullable Object> input = Json.object(task.input());
    String operation = String.valueOf(input.get("operation"));
    byte[] fields = Json.bytes(input.get("input"));
    int clients = Integer.parseInt(String.valueOf(input.get("clients")));
    long start = System.nanoTime();
    Callable<List<Long>> client = () -> latencies(operation, fields, start + LENGTH.toNanos());
    List<Long> all = new ArrayList<>();
    for (Future<List<Long>> each :
        Objects.requireNonNull(context)
            .executor()
            .invokeAll(Collections.nCopies(clients, client))) {
      all.addAll(each.get());
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    Collections.sort(all);
    return Json.bytes(
        Map.of("rate", all.size() / seconds, "medianMs", all.get(all.size() / 2) / 1e6));
  }

  private List<Long> latencies(String operation, byte[] input, long end) throws Exception {
    List<Long> nanos = new ArrayList<>();
    do {
      long start = System.nanoTime();
      var _ = consensus.run(new Call(new TaskId("load-" + UUID.randomUUID()), operation, input));
      nanos.add(System.nanoTime() - start);
    } while (System.nanoTime() - end < 0);
    return nanos;
  }

  @Override
  public void stop() throws Exception {
    consensus.stop();
  }

  record Call(TaskId task, String operation, byte[] input) implements TaskContext {
    @Override
    public long attempt() {
      return 1;
    }

    @Override
    public void progress(double fraction, String message) {}

    @Override
    public void log(String line) {}

    @Override
    public boolean cancelled() {
      return false;
    }

    @Override
    public boolean awaitCancelled(Duration atMost) throws InterruptedException {
      Deadline.pause(atMost);
      return false;
    }
  }
}
