package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.memory.ComponentMemoryManager;
import io.mycelium.runtime.memory.LRUTracker;
import io.mycelium.runtime.memory.MemoryLimits;
import io.mycelium.runtime.memory.MemoryUsage;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** All components of a host, and their limit of memory. Its monitor guards every decision. */
final class Instances {
  static final String CLOSING = "the host is closing";

  /** The collaborators of an instance. */
  record Parts(
      HostSettings settings,
      HostDirectory directory,
      FollowedLog log,
      HostDisk disk,
      HostTiers tiers,
      HostEvents events) {}

  private final Parts parts;
  private final Map<ComponentId, Instance> instances = new TreeMap<>();
  private final LRUTracker tracker = new LRUTracker();
  private final ComponentMemoryManager memory;
  private volatile boolean closed;

  Instances(Parts parts) {
    long hard = parts.settings().limits().memoryBytes();
    this.parts = parts;
    this.memory =
        new ComponentMemoryManager(
            new MemoryLimits(hard / 4 * 3, hard / 5 * 4, hard, Duration.ZERO), tracker);
  }

  /** The instance of a component, which begins with the bundles that are on disk. */
  Instance of(ComponentId component) {
    synchronized (this) {
      Instance known = instances.get(component);
      if (known != null) {
        return known;
      }
    }
    List<CachedVersion> found = parts.disk().versions(component);
    synchronized (this) {
      return instances.computeIfAbsent(
          component,
          _ -> {
            Instance instance = new Instance(component, this, parts);
            instance.decide(
                draft ->
                    found.forEach(
                        each ->
                            draft.add(
                                new ComponentEvent.BundleFound(
                                    each.version(), each.root(), each.contentBytes()))));
            return instance;
          });
    }
  }

  /**
   * Creates the instances of all bundles on disk, so that those are described and their removal is
   * told.
   */
  void findOnDisk() {
    parts.disk().components().forEach(this::of);
  }

  /** Applies the yanks and revocations of the log. */
  synchronized void withdraw() {
    instances.forEach(
        (component, instance) ->
            instance.decide(
                draft -> LoadDecisions.withdraw(draft, component, parts.log().releases())));
  }

  synchronized void endOverdue() {
    instances.values().forEach(Instance::endOverdue);
  }

  synchronized void voidLeases() {
    instances.values().forEach(Instance::voidLeases);
  }

  synchronized void removed(Eviction eviction) {
    for (ContentRelease release : eviction.releases()) {
      Instance instance = instances.get(release.component());
      if (instance != null) {
        instance.decide(
            draft ->
                LoadDecisions.removed(
                    draft,
                    release.version(),
                    eviction.root(),
                    eviction.freedBytes(),
                    eviction.why()));
      }
    }
  }

  /** Counts the memory of a load, and evicts idle components for it. */
  synchronized void admit(HostedSlot slot, long bytes) {
    boolean fits = false;
    while (!fits) {
      Map<HostedSlot, List<Holder>> all = inMemory();
      fits =
          switch (memory.admit(usages(all), bytes, System.nanoTime())) {
            case ComponentMemoryManager.Admission.Admitted(List<SlotKey> first) ->
                evict(all, first, "memory: needed for " + slot);
            case ComponentMemoryManager.Admission.Refused(String why) ->
                throw new HostException(
                    Reason.MEMORY,
                    "%s can't be loaded: %s; close other leases, or raise memoryLimit"
                        .formatted(slot, why));
          };
    }
    slot.assume(bytes);
  }

  /** Evicts idle components while more than four fifths of the limit are used. */
  synchronized void evictExcess() {
    Map<HostedSlot, List<Holder>> all = inMemory();
    // Measuring pauses the JVM for a moment, so it is done only if it can lead to something.
    if (all.values().stream().anyMatch(Instances::isIdle)) {
      var _ =
          evict(all, memory.evictions(usages(all), System.nanoTime()), "memory: near the limit");
    }
  }

  private Map<HostedSlot, List<Holder>> inMemory() {
    Map<HostedSlot, List<Holder>> all = new LinkedHashMap<>();
    instances.values().forEach(instance -> all.putAll(instance.inMemory()));
    return all;
  }

  private static List<MemoryUsage> usages(Map<HostedSlot, List<Holder>> all) {
    return all.entrySet().stream()
        .map(
            each ->
                new MemoryUsage(
                    each.getKey().key(),
                    each.getKey().memoryBytes(),
                    isIdle(each.getValue()) ? 0 : 1))
        .toList();
  }

  /** A slot without any holder is loading or has leaked. */
  private static boolean isIdle(List<Holder> holders) {
    return !holders.isEmpty() && holders.stream().allMatch(holder -> holder.users() == 0);
  }

  /** False if one of the slots has got a new user meanwhile. */
  private static boolean evict(
      Map<HostedSlot, List<Holder>> all, List<SlotKey> chosen, String reason) {
    return all.entrySet().stream()
        .filter(each -> chosen.contains(each.getKey().key()))
        .flatMap(each -> each.getValue().stream())
        .allMatch(holder -> holder.giveUp(reason));
  }

  synchronized void loaded(HostedSlot slot, Duration took) {
    tracker.loaded(slot.key(), System.nanoTime(), took);
  }

  synchronized void used(HostedSlot slot) {
    if (!slot.stopped().isDone()) {
      tracker.used(slot.key(), System.nanoTime());
    }
  }

  synchronized void gone(HostedSlot slot) {
    tracker.removed(slot.key());
  }

  synchronized HostDescription describe() {
    return new HostDescription(
        parts.log().describe(),
        instances.values().stream().flatMap(Instance::describeSlots).toList(),
        instances.values().stream().flatMap(Instance::describeBundles).toList());
  }

  boolean isClosed() {
    return closed;
  }

  void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the component host is closed");
    }
  }

  /** Grants no more leases. Completes when all slots have stopped, after their holders let go. */
  synchronized CompletableFuture<?> close() {
    closed = true;
    return CompletableFuture.allOf(
        instances.values().stream().map(Instance::close).toArray(CompletableFuture<?>[]::new));
  }
}
