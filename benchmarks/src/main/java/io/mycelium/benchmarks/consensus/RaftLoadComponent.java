package io.mycelium.benchmarks.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Writes through the service of {@code advanced-consensus}, and answers with the writes a second.
 * Its jar holds this one class, and this module does not depend on the contract.
 */
public final class RaftLoadComponent implements Component {
  static final String CONTRACT = "io.mycelium.consensus.api.Coordination";
  static final int WRITERS = 32;
  static final int VALUE_BYTES = 256;
  static final int SECONDS = 3;

  @SuppressWarnings("NullAway.Init")
  private volatile ComponentContext context;

  /** For the node. */
  public RaftLoadComponent() {}

  @Override
  public void start(ComponentContext given) {
    context = given;
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    Class<?> contract = Class.forName(CONTRACT);
    Object store = context.services().require(contract);
    Method put = contract.getMethod("put", String.class, String.class);
    String value = "x".repeat(VALUE_BYTES);
    double rate = rate(context.executor(), () -> put.invoke(store, "bench", value));
    return Double.toString(rate).getBytes(UTF_8);
  }

  /** The writes a second of all writers, each of which waits for one write before the next. */
  static double rate(ExecutorService threads, Callable<?> write)
      throws InterruptedException, ExecutionException {
    long begun = System.nanoTime();
    List<Future<Long>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      writers.add(
          threads.submit(
              () -> {
                long count = 0;
                for (; System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(SECONDS); count++) {
                  var _ = write.call();
                }
                return count;
              }));
    }
    long total = 0;
    for (Future<Long> writer : writers) {
      total += writer.get();
    }
    return total * 1e9 / (System.nanoTime() - begun);
  }
}
