package io.mycelium.node.agent;

import io.mycelium.actors.agent.LastEnd;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.agent.slot.RuntimeSlots;
import io.mycelium.actors.agent.slot.StorageQuotas;
import io.mycelium.actors.agent.slot.Tiers;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.problem.TaskProblems;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.confinement.CgroupConfinement;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.exec.ProgramTier;
import io.mycelium.runtime.exec.Sandbox;
import io.mycelium.runtime.exec.WritableImages;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.layer.ExitWitness;
import io.mycelium.runtime.leak.FullHeap;
import io.mycelium.runtime.leak.HeapDumps;
import io.mycelium.runtime.leak.LeakLimits;
import io.mycelium.runtime.leak.RetainedHeap;
import io.mycelium.runtime.program.Programs;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the component runtime: isolation tiers, external programs and the watch on memory. */
final class RuntimeWiring implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RuntimeWiring.class);

  private final NodeContext context;
  private final MemorySettings memorySettings;
  private final AtomicReference<MemoryReading> memory;
  private final EndedByFile endedBy;
  private final HeapDumps dumps;
  private final ComponentRuntime runtime;
  private final Programs programs;
  private final Confinement confinement;
  private final Sandbox sandbox;
  private final WritableImages writableImages;
  private final ProgramTier programTier;
  private final Tiers tiers;
  private volatile Supplier<List<Capability>> ofSlots = List::of;
  private @Nullable String storedRemedy;

  RuntimeWiring(NodeContext context) {
    this.context = context;
    NodeSettings settings = context.settings();
    NodeFolders folders = context.folders();
    this.memorySettings = MemorySettings.from(context.config());
    this.memory = new AtomicReference<>(MemoryReading.nothingHeld(memorySettings.limits()));
    this.endedBy = recordEnds(folders);
    this.dumps = new HeapDumps(folders.dumps(), LeakLimits.DEFAULTS, System::nanoTime);
    this.runtime =
        ComponentRuntime.create(
            RuntimeLimits.DEFAULTS.withCollectionInterval(settings.collectionInterval()), dumps);
    this.confinement = CgroupConfinement.ofThisProcess();
    String owner = new LeaseFiles(folders.processes()).owner(context.node().value());
    this.programs =
        new Programs(
            owner,
            Programs.Limits.DEFAULTS.within(settings.programs().maxRunning(), settings.processes()),
            confinement,
            (after, action) ->
                CompletableFuture.delayedExecutor(
                        after.toMillis(), TimeUnit.MILLISECONDS, context.blocking())
                    .execute(action),
            System::nanoTime);
    this.sandbox =
        new Sandbox(settings.programs(), folders.fleet(), System.getenv().getOrDefault("PATH", ""));
    this.writableImages = new WritableImages(sandbox, folders.overlayTest());
    settings.programs().offers().stream()
        .flatMap(offer -> offer.visibilityWarning(settings.programs().visiblePaths()).stream())
        .forEach(LOG::warn);
    this.programTier =
        new ProgramTier(
            new ProgramTier.Settings(
                owner,
                settings.programs(),
                settings.processes(),
                sandbox,
                confinement,
                System::nanoTime));
    context
        .live()
        .follow(config -> programTier.limit(NodeSettings.from(config).programs().maxRunning()));
    context
        .spores()
        .capabilities()
        .measureProgramsBy(
            programTier::freeBytes, () -> programTier.bytesLeftBy(TaskProblems::isEndless));
    SlotLeftovers.delete(folders, System.nanoTime());
    this.tiers = NodeTiers.of(context, runtime, confinement).with(Isolation.PROGRAM, programTier);
  }

  /** Records which component ends the JVM, by an exit or by filling the heap. */
  private static EndedByFile recordEnds(NodeFolders folders) {
    EndedByFile endedBy = new EndedByFile(folders.endedBy());
    ExitWitness.install(endedBy::write);
    FullHeap fullHeap =
        new FullHeap(
            folders.fullHeap(),
            Runtime.getRuntime().maxMemory(),
            LeakLimits.DEFAULTS.keepFreeBytes(),
            FullHeap.WALK_LIMIT);
    endedBy.write(fullHeap.last());
    fullHeap.arm().ifPresent(why -> LOG.warn("out-of-memory diagnosis is unavailable: {}", why));
    return endedBy;
  }

  /** Starts to measure the heap of components periodically, if that is turned on. */
  void start() {
    Duration interval = context.settings().heapInterval();
    if (!interval.isZero()) {
      // Not in step with the other nodes: each pauses while it writes its dump.
      Duration first = interval.plusMillis(new SecureRandom().nextLong(interval.toMillis() + 1));
      context.repeat(first, interval, new HeapMeasurements(this::memory, this::measureHeap)::look);
    }
  }

  /** Loads bundles of this cache into slots. */
  RuntimeSlots slots(ComponentDiskCache cache, Function<Manifest, NodeFacilities> facilities) {
    RuntimeSlots slots =
        new RuntimeSlots(
            context.node(),
            tiers,
            cache,
            context::manifest,
            facilities,
            context.folders().slots(StorageQuotas.from(context.config())));
    ofSlots = slots::capabilities;
    return slots;
  }

  /** The ports with which the agent keeps components within their memory limits. */
  MemoryPorts memoryPorts() {
    return new MemoryPorts(
        memorySettings,
        (component, generation, reason) ->
            context.instances().tell(component, new ComponentCommand.Evict(generation, reason)),
        memory::set);
  }

  /** The memory that components held when it was last measured. */
  MemoryReading memory() {
    return memory.get();
  }

  /** Measures the heap that each slot retains. */
  CompletableFuture<RetainedHeap.Answer> measureHeap() {
    return runtime.measureHeap(dumps);
  }

  /** The names of the slots whose unload was not proven in time. */
  List<String> leaked() {
    return runtime.leaked();
  }

  /** The component that ended the previous JVM of this node, if one did. */
  LastEnd lastEnd() {
    return endedBy;
  }

  /** The external programs of components. */
  Programs programs() {
    return programs;
  }

  /** See {@link ProgramTier#reserve}. */
  Runnable reserve(SupervisedFolder found) {
    return programTier.reserve(found);
  }

  /** Kills all programs; completes when they are gone, or their time is over. */
  CompletableFuture<Void> endPrograms() {
    return CompletableFuture.allOf(programs.end(), programTier.end());
  }

  /**
   * The node's capabilities for confining programs, and the JDK modules that it lacks. May block.
   */
  List<Capability> capabilities() {
    List<Capability> all = new ArrayList<>(ofSlots.get());
    all.add(new Capability(Sandbox.CAPABILITY, sandboxRemedy()));
    writableImages
        .remedy()
        .ifPresent(remedy -> all.add(new Capability(Sandbox.WRITABLE_IMAGES, remedy)));
    all.add(
        new Capability(
            Confinement.CAPABILITY, confinement.hasLimits() ? "" : confinement.describe()));
    sandbox
        .offerProblems()
        .forEach(
            (offer, problem) ->
                offer.capabilities().forEach(name -> all.add(new Capability(name, problem))));
    return all;
  }

  /** Also stores the remedy in a file for this machine's commands, since a worker has no API. */
  private synchronized String sandboxRemedy() {
    String remedy = sandbox.remedy();
    if (!remedy.equals(storedRemedy)) {
      try {
        AtomicFile.replace(
            context.folders().sandboxRemedy(), draft -> Files.writeString(draft, remedy));
        storedRemedy = remedy;
      } catch (IOException e) {
        LOG.warn("the state of the sandbox can't be stored: {}", e.toString());
      }
    }
    return remedy;
  }

  @Override
  public void close() {
    runtime.close();
    dumps.close();
  }
}
