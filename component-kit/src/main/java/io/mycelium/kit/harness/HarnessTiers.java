package io.mycelium.kit.harness;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NotAvailableException;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.leak.HeapDumps;
import io.mycelium.runtime.leak.LeakLimits;
import io.mycelium.runtime.process.host.ProcessTier;
import io.mycelium.runtime.program.Programs;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.wasm.WasmLimits;
import io.mycelium.runtime.wasm.WasmTier;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The isolation tiers and the child processes of one test's node. */
final class HarnessTiers {
  private static final Programs.Later LATER =
      (after, action) ->
          CompletableFuture.delayedExecutor(after.toMillis(), TimeUnit.MILLISECONDS)
              .execute(action);

  /** The facilities that a WebAssembly module can import, besides logging. */
  private static final Set<Facility> OF_MODULES =
      EnumSet.of(Facility.KEY_VALUE, Facility.CONFIGURATION);

  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private final HeapDumps dumps;
  private final ComponentRuntime layers;
  private final ProcessTier processes;
  private final WasmTier modules;
  private final Programs programs;

  /**
   * @param limits the timeouts for components
   * @param folder where processes have their sockets and working folders; heap dumps are made
   *     beside it
   */
  HarnessTiers(RuntimeLimits limits, Path folder) {
    String owner = "harness-" + UUID.randomUUID();
    Confinement confinement = Confinement.none("a test");
    dumps = new HeapDumps(folder.resolveSibling("dumps"), LeakLimits.DEFAULTS, System::nanoTime);
    layers = ComponentRuntime.create(limits, dumps);
    processes =
        new ProcessTier(
            new ProcessTier.Settings(
                folder,
                owner,
                ProcessLimits.DEFAULTS,
                limits,
                layers.services(),
                calls,
                confinement,
                System::nanoTime,
                () -> UUID.randomUUID().toString()));
    modules = new WasmTier(layers, WasmLimits.DEFAULTS, InstantSource.system());
    programs = new Programs(owner, Programs.Limits.DEFAULTS, confinement, LATER, System::nanoTime);
  }

  /**
   * Refuses a facility that the isolation tier does not provide.
   *
   * @throws NotAvailableException with the name of the tier
   */
  static void requireLent(Isolation isolation, Facility facility) {
    if (isolation == Isolation.WASM && !OF_MODULES.contains(facility)) {
      throw new NotAvailableException(
          facility,
          "the tier 'wasm' provides only %s; a component that needs more must be built as jars"
              .formatted(OF_MODULES));
    }
  }

  Tier tier(Isolation isolation) {
    return switch (isolation) {
      case LAYER -> layers;
      case PROCESS -> processes;
      case WASM -> modules;
      case PROGRAM -> throw new IllegalArgumentException("the harness runs no programs");
    };
  }

  /** The endpoint through which components of all tiers offer and call services. */
  ServiceEndpoint services() {
    return layers.services();
  }

  SlotPrograms programs(ComponentId component) {
    return programs.of(component);
  }

  /** The names of the slots in this JVM whose unload was not verified in time. */
  List<String> leaked() {
    return layers.leaked();
  }

  /** Stops all tiers and processes; returns the ids of the processes that survived. */
  List<Long> close() {
    layers.close();
    dumps.close();
    // Wait, since processes may write into the folder that is deleted next. Kills have a timeout.
    var _ = programs.end().join();
    List<Long> left = processes.endLeftovers(List.of()).join();
    calls.shutdownNow();
    return left;
  }
}
