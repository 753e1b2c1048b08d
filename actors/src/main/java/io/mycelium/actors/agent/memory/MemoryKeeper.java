package io.mycelium.actors.agent.memory;

import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.memory.ComponentMemoryManager;
import io.mycelium.runtime.memory.LRUTracker;
import io.mycelium.runtime.memory.MemoryLimits;
import io.mycelium.runtime.memory.MemoryUsage;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the slots of a node within their memory limits: it is asked before each load, and
 * periodically checks for excess. It only chooses slots to evict; the caller requests the unload,
 * and the instance checks again that the slot is idle. Not thread-safe.
 */
public final class MemoryKeeper {
  /** A reload this soon after an unload counts the unload as a mistake. */
  static final Duration REGRET = Duration.ofSeconds(60);

  /** The most bundles whose measured memory is remembered. */
  static final int MAX_REMEMBERED = 1_024;

  private final MemoryLimits limits;
  private final LRUTracker tracker = new LRUTracker();

  /** The first scope covers all components. */
  private final List<Scope> scopes = new ArrayList<>();

  private final Map<SlotKey, Slots.Demand> loading = new LinkedHashMap<>();
  private final Map<SlotKey, String> publisherOf = new HashMap<>();
  private final Set<SlotKey> asked = new HashSet<>();
  private final Map<Digest, Left> left = new HashMap<>();

  /** The slots that have left the table but are still in memory. */
  private final Map<SlotKey, Leak> leaks = new TreeMap<>();

  private record Leak(Version version, String publisher, long bytes) {}

  private record Left(long atNanos, boolean evicted) {}

  private final Map<Digest, Long> measured =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Digest, Long> eldest) {
          return size() > MAX_REMEMBERED;
        }
      };
  private long evictions;
  private long regretted;
  private long idleRegretted;
  private long refusals;

  /** The decision on a load. */
  sealed interface Verdict {
    /** The load fits; its memory is counted from now on. */
    record Fits() implements Verdict {}

    /** The load fits once these slots, and those already unloading, are gone. */
    record Waits(Map<SlotKey, String> evict) implements Verdict {}

    /** The load would not fit even if all idle slots were evicted. */
    record Refused(String reason) implements Verdict {}
  }

  public MemoryKeeper(MemorySettings settings) {
    limits = settings.limits();
    scopes.add(scope("all components", "", limits));
    settings
        .publishers()
        .forEach(
            (publisher, bytes) ->
                scopes.add(
                    scope(
                        "publisher " + publisher,
                        publisher,
                        MemorySettings.quota(bytes, limits.minResidency()))));
  }

  private Scope scope(String name, String publisher, MemoryLimits of) {
    return new Scope(name, publisher, of, new ComponentMemoryManager(of, tracker));
  }

  /** Whether a slot may be loaded now. */
  Verdict ask(SlotKey key, HeldSlot slot, SlotTable slots, Slots.Demand demand, long nowNanos) {
    long bytes = Math.max(demand.bytes(), measured.getOrDefault(slot.wanted.root(), 0L));
    publisherOf.put(key, demand.publisher());
    Map<SlotKey, String> evict = new LinkedHashMap<>();
    boolean waits = false;
    for (Scope scope : scopes) {
      if (!scope.has(demand.publisher())
          || fits(scope, usages(slots, scope, true), bytes, nowNanos)) {
        continue;
      }
      // Unloading slots still take memory, but are no reason to refuse.
      switch (scope.manager().admit(usages(slots, scope, false), bytes, nowNanos)) {
        case ComponentMemoryManager.Admission.Refused(String reason) -> {
          refusals++;
          publisherOf.remove(key);
          return new Verdict.Refused(
              "%s %s takes %d bytes of memory: %s of %s"
                  .formatted(key.component(), slot.wanted.version(), bytes, reason, scope.name()));
        }
        case ComponentMemoryManager.Admission.Admitted(List<SlotKey> first) -> {
          waits = true;
          first.forEach(
              each ->
                  evict.putIfAbsent(
                      each,
                      StoredCode.MEMORY.text()
                          + ": needed for %s %s, hard limit %d bytes of %s"
                              .formatted(
                                  key.component(),
                                  slot.wanted.version(),
                                  scope.limits().hardBytes(),
                                  scope.name())));
        }
      }
    }
    if (waits) {
      asked.addAll(evict.keySet());
      return new Verdict.Waits(evict);
    }
    loading.put(key, new Slots.Demand(bytes, demand.publisher()));
    return new Verdict.Fits();
  }

  private static boolean fits(
      Scope scope, Collection<MemoryUsage> usages, long bytes, long nowNanos) {
    return scope.manager().admit(usages, bytes, nowNanos)
            instanceof ComponentMemoryManager.Admission.Admitted(List<SlotKey> first)
        && first.isEmpty();
  }

  /** The slots to evict now, each with its reason. */
  Map<SlotKey, String> excess(SlotTable slots, long nowNanos) {
    Map<SlotKey, String> evict = new LinkedHashMap<>();
    for (Scope scope : scopes) {
      List<MemoryUsage> usages = usages(slots, scope, false);
      long used = usages.stream().mapToLong(MemoryUsage::bytes).sum();
      scope
          .manager()
          .evictions(usages, nowNanos)
          .forEach(
              each ->
                  evict.putIfAbsent(
                      each,
                      StoredCode.MEMORY.text()
                          + ": %d bytes used, soft limit %d, target %d of %s"
                              .formatted(
                                  used,
                                  scope.limits().softBytes(),
                                  scope.limits().targetBytes(),
                                  scope.name())));
    }
    asked.addAll(evict.keySet());
    return evict;
  }

  /** Records that a loaded slot starts to unload; counts an eviction if it was chosen for one. */
  public void leaves(SlotKey key, HeldSlot slot, long nowNanos) {
    boolean evicted = asked.remove(key);
    if (evicted) {
      evictions++;
    }
    left.values().removeIf(each -> nowNanos - each.atNanos() > REGRET.toNanos());
    left.put(slot.wanted.root(), new Left(nowNanos, evicted));
  }

  /** A slot is in memory now. */
  public void loaded(SlotKey key, HeldSlot slot, Slots.Loaded loaded, long nowNanos) {
    loading.remove(key);
    measured.put(slot.wanted.root(), loaded.ownBytes());
    tracker.loaded(key, nowNanos, Duration.ofNanos(nowNanos - slot.loadNanos));
    Left before = left.remove(slot.wanted.root());
    if (before != null && nowNanos - before.atNanos() <= REGRET.toNanos()) {
      if (before.evicted()) {
        regretted++;
      } else {
        idleRegretted++;
      }
    }
  }

  /** Records a slot's number of leases; each new lease is a use that lasts until it ends. */
  public void held(SlotKey key, HeldSlot slot, int leases, long nowNanos) {
    for (int more = slot.leases; more < leases; more++) {
      tracker.used(key, nowNanos);
    }
    if (leases < slot.leases) {
      tracker.released(key, nowNanos);
    }
    slot.leases = leases;
    if (leases > 0) {
      // A leased slot is not evicted, so a pending request to evict it is void.
      asked.remove(key);
    }
  }

  /** Records a leaked slot, whose memory stays counted until it is collected. */
  public void leaked(SlotKey key, HeldSlot slot) {
    Leak leak = new Leak(slot.wanted.version(), publisherOf.getOrDefault(key, ""), slot.heldBytes);
    gone(key);
    leaks.put(key, leak);
  }

  /** Records that a leaked slot was collected. */
  public void collected(SlotKey key) {
    leaks.remove(key);
  }

  /** Forgets a slot that was unloaded or never loaded. */
  public void gone(SlotKey key) {
    loading.remove(key);
    publisherOf.remove(key);
    asked.remove(key);
    tracker.removed(key);
  }

  /** The current memory use. */
  MemoryReading reading(SlotTable slots) {
    List<MemoryUsage> all = usages(slots, scopes.getFirst(), true);
    long used = all.stream().mapToLong(MemoryUsage::bytes).sum();
    long idle = all.stream().filter(MemoryUsage::idle).mapToLong(MemoryUsage::bytes).sum();
    long leaked = leaks.values().stream().mapToLong(Leak::bytes).sum();
    return new MemoryReading(
        limits,
        used,
        idle,
        leaked,
        evictions,
        regretted,
        idleRegretted,
        refusals,
        slotMemory(slots));
  }

  private List<MemoryReading.SlotMemory> slotMemory(SlotTable slots) {
    List<MemoryReading.SlotMemory> all = new ArrayList<>();
    slots.forEach(
        (key, slot) -> {
          if (slot.loaded != null) {
            all.add(
                new MemoryReading.SlotMemory(
                    key,
                    slot.wanted.version(),
                    slot.unload == null ? "loaded" : "leaving",
                    slot.leases,
                    held(slot, slot.loaded),
                    slot.loaded.memory()));
          }
        });
    leaks.forEach(
        (key, leak) ->
            all.add(
                new MemoryReading.SlotMemory(
                    key, leak.version(), "leaked", 0, leak.bytes(), List.of())));
    return all;
  }

  /** An unloading slot reports 0 at once, but takes its memory until it is gone. */
  private static long held(HeldSlot slot, Slots.Loaded loaded) {
    return slot.unloading ? slot.heldBytes : loaded.memoryBytes();
  }

  /** A group of slots that share one memory limit. */
  private record Scope(
      String name, String publisher, MemoryLimits limits, ComponentMemoryManager manager) {
    boolean has(String of) {
      return publisher.isEmpty() || publisher.equals(of);
    }
  }

  /** Slots that are being loaded or unloaded, or leak, can't be evicted, so they count as used. */
  private List<MemoryUsage> usages(SlotTable slots, Scope scope, boolean leaving) {
    List<MemoryUsage> usages = new ArrayList<>();
    Set<SlotKey> counted = loading.keySet();
    loading.forEach(
        (key, demand) -> {
          if (scope.has(demand.publisher())) {
            usages.add(new MemoryUsage(key, demand.bytes(), 1));
          }
        });
    slots.forEach(
        (key, slot) -> {
          if (slot.loaded != null
              && !counted.contains(key)
              && scope.has(publisherOf.getOrDefault(key, ""))) {
            boolean goes = slot.unload != null;
            if (!goes || leaving) {
              long all = held(slot, slot.loaded);
              long own = slot.unloading ? all : slot.loaded.ownBytes();
              usages.add(new MemoryUsage(key, own, goes ? 1 : slot.leases));
              // Programs have a limit of their own, so only a publisher's quota counts them.
              if (all > own && !scope.publisher().isEmpty()) {
                // Its programs outlive the slot, so unloading it does not free their memory.
                usages.add(new MemoryUsage(key, all - own, 1));
              }
            }
          }
        });
    leaks.forEach(
        (key, leak) -> {
          if (scope.has(leak.publisher())) {
            usages.add(new MemoryUsage(key, leak.bytes(), 1));
          }
        });
    return usages;
  }
}
