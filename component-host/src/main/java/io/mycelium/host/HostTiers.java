package io.mycelium.host;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.leak.HeapDumps;
import io.mycelium.runtime.leak.LeakLimits;
import io.mycelium.runtime.leak.LeakPaths;
import io.mycelium.runtime.process.host.ProcessTier;
import io.mycelium.runtime.services.ServiceExchange;
import io.mycelium.runtime.services.ServiceLimits;
import io.mycelium.runtime.wasm.WasmLimits;
import io.mycelium.runtime.wasm.WasmTier;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The isolation tiers of a host. Those beside {@code layer} cost nothing until they are used. */
final class HostTiers implements AutoCloseable {
  private static final Duration NEVER = Duration.ofDays(36_500);
  private static final String SOFT_REFERENCES = "SoftRefLRUPolicyMSPerMB";

  private final HostDirectory directory;
  private final RuntimeLimits limits;
  private final ServiceExchange services;
  private final @Nullable HeapDumps dumps;
  private final ComponentRuntime layers;
  private @Nullable Tier processes;
  private @Nullable Tier modules;
  private volatile boolean mayCollect;

  HostTiers(HostSettings settings, HostDirectory directory) {
    HostSettings.Times times = settings.times();
    RuntimeLimits usual = RuntimeLimits.DEFAULTS;
    this.directory = directory;
    this.mayCollect = times.collections() != null;
    // A leak that is reported must not keep pausing the application.
    this.limits =
        new RuntimeLimits(
            times.start(),
            usual.stop(),
            usual.interrupted(),
            usual.progressInterval(),
            Objects.requireNonNullElse(times.collections(), NEVER),
            NEVER);
    this.services =
        new ServiceExchange(new ServiceLimits(ServiceLimits.DEFAULTS.rebind(), times.call()));
    this.dumps =
        settings.takesHeapDumps()
            ? new HeapDumps(
                directory.work().resolve("dumps"), LeakLimits.DEFAULTS, System::nanoTime)
            : null;
    LeakPaths none =
        _ ->
            CompletableFuture.completedFuture(
                new LeakPaths.Answer.NoDump("heapDumpsForLeaks() allows one"));
    this.layers =
        ComponentRuntime.create(
            limits, services, dumps == null ? none : dumps, System::nanoTime, this::collect);
  }

  private void collect() {
    if (mayCollect) {
      System.gc();
    }
  }

  ServiceExchange services() {
    return services;
  }

  synchronized Tier of(Isolation isolation) {
    return switch (isolation) {
      case LAYER -> layers;
      case PROCESS -> {
        processes = Objects.requireNonNullElseGet(processes, this::processTier);
        yield processes;
      }
      case WASM -> {
        modules =
            Objects.requireNonNullElseGet(
                modules, () -> new WasmTier(layers, WasmLimits.DEFAULTS, InstantSource.system()));
        yield modules;
      }
      case PROGRAM -> throw new IllegalArgumentException("a host runs no programs");
    };
  }

  private Tier processTier() {
    return new ProcessTier(
        new ProcessTier.Settings(
            directory.work().resolve("process"),
            "host-" + UUID.randomUUID(),
            ProcessLimits.DEFAULTS,
            limits,
            services,
            Threads.EACH,
            Confinement.none("a host has no control groups"),
            System::nanoTime,
            () -> UUID.randomUUID().toString()));
  }

  /** The remedies for a leak in this JVM. */
  static String leakRemedy() {
    String remedy =
        "; release it in the component's stop(), or run the component in its own JVM with isolate(...)";
    try {
      String kept =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
              .getVMOption(SOFT_REFERENCES)
              .getValue();
      return Long.parseLong(kept) <= 1
          ? remedy
          : remedy
              + "; a cache of the JDK may also hold it until memory gets short, which -XX:%s=1 rules out"
                  .formatted(SOFT_REFERENCES);
    } catch (IllegalArgumentException anotherJvm) {
      return remedy;
    }
  }

  /** The last unloads need no proof. */
  void stopCollecting() {
    mayCollect = false;
  }

  @Override
  public void close() {
    layers.close();
    if (dumps != null) {
      dumps.close();
    }
  }
}
