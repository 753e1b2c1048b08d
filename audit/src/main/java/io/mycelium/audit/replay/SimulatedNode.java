package io.mycelium.audit.replay;

import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.Tally.Measure;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.memory.ComponentMemoryManager;
import io.mycelium.runtime.memory.LRUTracker;
import io.mycelium.runtime.memory.MemoryUsage;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The disk and memory of one node under other limits. The node's own {@link ComponentMemoryManager}
 * chooses what is evicted. Times are milliseconds since 1970 and never decrease.
 */
final class SimulatedNode {
  // The log does not record settings, so these are the defaults of a node.
  static final Duration IDLE_GRACE = Duration.ofSeconds(30);
  static final Duration MIN_RESIDENCY = Duration.ofSeconds(30);
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final long NEVER = Long.MAX_VALUE;

  private final AuditQuery.WhatIf limits;
  private final LRUTracker tracker = new LRUTracker();
  private final ComponentMemoryManager memory;
  private final Set<Held> onDisk = new LinkedHashSet<>();
  private final Map<SlotKey, Held> loaded = new TreeMap<>();
  private long generation;
  private long nowMs;
  private long nextCheckMs;

  /** One release on this node: its recorded costs and its simulated state. */
  static final class Held {
    final ComponentId component;
    final Version version;
    final Tally tally;
    long contentBytes;
    long memoryBytes;
    Duration loadTime = Duration.ZERO;

    private final Set<Lease> leases = new HashSet<>();
    private @Nullable SlotKey slot;
    private long unusedSinceMs = NEVER;

    /** How long the slot may be idle; null while the recorded unload is awaited. */
    private @Nullable Duration grace;

    Held(ComponentId component, Version version, Tally tally) {
      this.component = component;
      this.version = version;
      this.tally = tally;
    }
  }

  SimulatedNode(AuditQuery.WhatIf limits) {
    this.limits = limits;
    long bytes = Objects.requireNonNullElse(limits.memoryBytes(), Long.MAX_VALUE / 2);
    this.memory = new ComponentMemoryManager(MemorySettings.quota(bytes, MIN_RESIDENCY), tracker);
  }

  /** Lets time pass: idle slots are unloaded or evicted, and unused bundles expire. */
  void advance(long toMs) {
    while (nextCheckMs <= toMs) {
      expire(nextCheckMs);
      evict(memory.evictions(usages(), nanos()));
      // Once every idle slot has had its minimum residency, further checks change nothing.
      boolean settled =
          loaded.values().stream()
              .noneMatch(
                  held ->
                      held.leases.isEmpty()
                          && nowMs - held.unusedSinceMs < MIN_RESIDENCY.toMillis());
      nextCheckMs = (settled ? toMs : nextCheckMs) + CHECK_INTERVAL.toMillis();
    }
    expire(toMs);
  }

  /** The bundle is needed on the disk. */
  void fetch(Held held) {
    if (onDisk.add(held)) {
      held.tally.download(held.contentBytes);
    }
    held.unusedSinceMs = held.slot == null ? NEVER : held.unusedSinceMs;
  }

  /** The bundle is on the disk without a download. */
  void found(Held held) {
    onDisk.add(held);
    retain(held);
  }

  /** The bundle's retention time begins, unless it is loaded or the time has begun. */
  void retain(Held held) {
    held.unusedSinceMs = Math.min(held.unusedSinceMs, nowMs);
  }

  /** The bundle is deleted, unless it is loaded. */
  void delete(Held held) {
    if (held.slot == null && onDisk.remove(held)) {
      held.tally.add(Measure.DISK_EVICTIONS, 1);
    }
  }

  /** The release is needed in memory; it stays out if it does not fit. */
  void load(Held held) {
    held.grace = limits.idleGrace();
    if (held.slot != null) {
      return;
    }
    fetch(held);
    held.unusedSinceMs = nowMs;
    if (memory.admit(usages(), held.memoryBytes, nanos())
        instanceof ComponentMemoryManager.Admission.Admitted(List<SlotKey> first)) {
      evict(first);
      SlotKey slot = new SlotKey(held.component, ++generation);
      held.slot = slot;
      loaded.put(slot, held);
      tracker.loaded(slot, nanos(), held.loadTime);
      held.tally.load(held.version);
    }
  }

  void use(Held held, Lease lease) {
    load(held);
    SlotKey slot = held.slot;
    if (slot == null) {
      held.tally.add(Measure.REFUSALS, 1);
    } else {
      held.leases.add(lease);
      tracker.used(slot, nanos());
    }
  }

  void release(Held held, Lease lease) {
    SlotKey slot = held.slot;
    if (held.leases.remove(lease) && slot != null) {
      held.unusedSinceMs = nowMs;
      tracker.released(slot, nanos());
    }
  }

  /** The recorded slot was evicted; under another limit this one stays until it is idle. */
  void recordedEviction(Held held) {
    if (limits.memoryBytes() != null) {
      held.grace = Objects.requireNonNullElse(limits.idleGrace(), IDLE_GRACE);
    } else if (held.slot != null) {
      evict(List.of(held.slot));
    }
  }

  void unload(Held held) {
    SlotKey slot = held.slot;
    if (slot != null) {
      loaded.remove(slot);
      tracker.removed(slot);
      held.slot = null;
      held.leases.clear();
      held.unusedSinceMs = nowMs;
    }
  }

  /** The node's process has ended with all slots of a component. */
  void unloadAll(ComponentId component) {
    List.copyOf(loaded.values()).stream()
        .filter(held -> held.component.equals(component))
        .forEach(this::unload);
  }

  private void expire(long toMs) {
    nowMs = Math.max(nowMs, toMs);
    for (Held held : List.copyOf(loaded.values())) {
      Duration grace = held.grace;
      if (grace != null && held.leases.isEmpty() && isUnusedFor(held, grace)) {
        long unloadedAtMs = held.unusedSinceMs + grace.toMillis();
        unload(held);
        held.unusedSinceMs = unloadedAtMs;
      }
    }
    Duration retention = limits.retention();
    if (retention != null) {
      onDisk.stream().filter(held -> isUnusedFor(held, retention)).toList().forEach(this::delete);
    }
  }

  /** Strictly longer, so that a lease in the millisecond of its load finds the slot. */
  private boolean isUnusedFor(Held held, Duration duration) {
    return nowMs - held.unusedSinceMs > duration.toMillis();
  }

  private void evict(List<SlotKey> slots) {
    for (SlotKey slot : slots) {
      Held held = Objects.requireNonNull(loaded.get(slot));
      held.tally.add(Measure.MEMORY_EVICTIONS, 1);
      unload(held);
    }
  }

  private List<MemoryUsage> usages() {
    return loaded.entrySet().stream()
        .map(
            is ->
                new MemoryUsage(
                    is.getKey(), is.getValue().memoryBytes, is.getValue().leases.size()))
        .toList();
  }

  private long nanos() {
    return nowMs * 1_000_000;
  }
}
