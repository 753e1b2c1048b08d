package io.mycelium.runtime.layer;

import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.leak.LeakPaths;
import io.mycelium.runtime.leak.RetainedHeap;
import io.mycelium.runtime.memory.ClassMemory;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.services.ServiceExchange;
import io.mycelium.runtime.services.ServiceLimits;
import io.mycelium.runtime.unload.CarrierThreads;
import io.mycelium.runtime.unload.Collector;
import io.mycelium.runtime.unload.JvmDefaults;
import io.mycelium.runtime.unload.UnloadProof;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The tier {@code layer}: loads components into this JVM. */
public final class ComponentRuntime implements Tier, AutoCloseable {
  /** How often the timer checks whether a requested class count is due. */
  private static final Duration COUNT_CHECK = Duration.ofSeconds(1);

  private final Ports ports;

  private ComponentRuntime(Ports ports) {
    this.ports = ports;
  }

  /** Creates a runtime that reports a likely cause of a leak, but searches no heap dump for it. */
  public static ComponentRuntime create(RuntimeLimits limits) {
    return create(limits, LeakPaths.NONE);
  }

  /** Creates a runtime that uses the JVM's clock and garbage collector. */
  public static ComponentRuntime create(RuntimeLimits limits, LeakPaths leakPaths) {
    return create(limits, leakPaths, System::nanoTime, System::gc);
  }

  /** Creates a runtime with the given clock and garbage collector. */
  public static ComponentRuntime create(
      RuntimeLimits limits, LeakPaths leakPaths, LongSupplier nanos, Collector collector) {
    return create(limits, ServiceLimits.DEFAULTS, leakPaths, nanos, collector);
  }

  /** Creates a runtime with the given limits for service calls. */
  public static ComponentRuntime create(
      RuntimeLimits limits,
      ServiceLimits serviceLimits,
      LeakPaths leakPaths,
      LongSupplier nanos,
      Collector collector) {
    return create(limits, new ServiceExchange(serviceLimits), leakPaths, nanos, collector);
  }

  /**
   * Creates a runtime that uses the given service endpoint instead of an exchange of its own.
   *
   * @param services the endpoint through which slots offer and call services
   */
  public static ComponentRuntime create(
      RuntimeLimits limits,
      ServiceEndpoint services,
      LeakPaths leakPaths,
      LongSupplier nanos,
      Collector collector) {
    JvmDefaults.remember();
    // Load the classes that report failures now: later there may be no free file descriptor.
    var _ = FailureText.full(new IllegalStateException());
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, coreThreads());
    // A thread made later, by a component's call, would inherit the component's loader.
    timer.prestartAllCoreThreads();
    SlotMeasures measures = new SlotMeasures(ClassMemory.ofThisJvm(nanos), nanos);
    var _ =
        timer.scheduleWithFixedDelay(
            measures::countIfDue,
            COUNT_CHECK.toMillis(),
            COUNT_CHECK.toMillis(),
            TimeUnit.MILLISECONDS);
    return new ComponentRuntime(
        new Ports(
            limits,
            nanos,
            timer,
            new UnloadProof(onTurnedCarriers(collector), nanos, limits, leakPaths),
            services,
            measures));
  }

  private static Collector onTurnedCarriers(Collector collector) {
    return () -> {
      try {
        var _ = CarrierThreads.turn();
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
      }
      collector.collect();
    };
  }

  private static ThreadFactory coreThreads() {
    return body -> {
      Thread thread =
          Thread.ofPlatform()
              .daemon()
              .name("component-runtime-timer")
              .inheritInheritableThreadLocals(false)
              .unstarted(body);
      thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
      return thread;
    };
  }

  /**
   * Loads and starts a component. Blocks for at most the start limit plus the grace period of an
   * interrupted thread.
   *
   * @throws LoadException if the load is refused or fails; the component is then unloaded, and
   *     {@link LoadException#left} gives access to the outcome of that unload
   */
  @Override
  public LoadedComponent load(LoadRequest request) throws InterruptedException {
    return load(
        request, () -> SlotLayer.open(request.slotName(), request.jars(), request.mainClass()));
  }

  /**
   * Loads and starts a component from any kind of {@link SlotCode}, such as WebAssembly.
   *
   * @param code opens the component's code, or throws {@link LoadException}
   */
  public LoadedComponent load(LoadRequest request, Supplier<SlotCode> code)
      throws InterruptedException {
    String name = request.slotName();
    request.checkServices(ports.services());
    LoadedComponent loaded = new LoadedComponent(name, Slot.open(request, code, ports), ports);
    boolean started = false;
    try {
      loaded.start();
      started = true;
      return loaded;
    } catch (LoadException failure) {
      throw failure.leaves(loaded);
    } finally {
      if (!started) {
        var _ = loaded.unload(ports.limits().stop());
      }
    }
  }

  /**
   * Measures the retained heap of each slot, which then counts as that slot's memory. Does not
   * block. If nothing was measured, the answer gives the reason.
   */
  public CompletableFuture<RetainedHeap.Answer> measureHeap(RetainedHeap heap) {
    return heap.measure()
        .thenApply(
            answer -> {
              if (answer instanceof RetainedHeap.Answer.Sizes(Map<Long, Long> byLoader)) {
                ports.measures().heapMeasured(byLoader);
              }
              return answer;
            });
  }

  /** The service endpoint of this runtime, for use by the other tiers of the same node. */
  public ServiceEndpoint services() {
    return ports.services();
  }

  /** The names of the slots whose unload is not proven although its deadline has passed. */
  public List<String> leaked() {
    return ports.proof().leaked();
  }

  /** Stops the runtime's own threads. Unload all components first. */
  @Override
  public void close() {
    ports.timer().shutdownNow();
    ports.proof().close();
  }
}
