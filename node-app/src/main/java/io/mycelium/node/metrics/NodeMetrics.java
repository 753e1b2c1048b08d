package io.mycelium.node.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.spore.SporeDrops;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.CacheCounters;
import io.mycelium.distribution.cache.DiskUsage;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.SourceStanding;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.node.api.Metric;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;

/** The metrics of a node itself. */
public final class NodeMetrics {
  private final ClusterReach reach;
  private final SporeBoard spores;
  private final SporeDrops drops;
  private final WorkerBoard workers;
  private final ComponentRegistry registry;

  /** Reads the cluster, gossip and release log of this node. */
  public NodeMetrics(
      ActorSystem<?> system, SporeBoard spores, WorkerBoard workers, ComponentRegistry registry) {
    this.workers = workers;
    this.reach = new ClusterReach(system);
    this.spores = spores;
    this.drops = SporeDrops.ID.get(system.classicSystem());
    this.registry = registry;
  }

  /** The JVM, the cluster, gossip and the release log. */
  public List<Metric> all() {
    List<Metric> all = new ArrayList<>();
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    all.add(gauge("heap_used_bytes", "Java heap in use", heap.getUsed()));
    all.add(gauge("heap_max_bytes", "Maximum Java heap", heap.getMax()));
    all.add(
        gauge(
            "machine_memory_bytes",
            "Memory limit of the node's container, or else the machine's memory",
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize()));
    all.add(
        gauge("threads", "Platform threads", ManagementFactory.getThreadMXBean().getThreadCount()));
    var now = reach.get();
    all.add(gauge("members", "Members of the cluster", now.members().size()));
    all.add(
        gauge(
            "unreachable_members",
            "Members that are unreachable from this node",
            now.members().size() - now.reachable().size()));
    all.add(
        gauge(
            "connected_workers",
            "Workers that have a session with a reachable member",
            workers.connectedCards().count()));
    all.add(gauge("cards", "Nodes known from gossip", spores.current().cards().size()));
    all.add(counter("cards_refused_total", "Cards that failed verification", drops.refusedCards()));
    all.add(
        gauge(
            "release_log_index",
            "Index of the last release log statement in use on this node",
            registry.lastIndex()));
    all.add(
        gauge(
            "release_log_verified_index",
            "Index of the last release log statement verified on this node; those not yet"
                + " in use await witnesses",
            registry.verified().head().lastIndex()));
    return all;
  }

  /** The number of quarantined peers, and a series for each; there are normally few. */
  public static List<Metric> ofPeers(Reputation opinions) {
    List<Metric> all = new ArrayList<>();
    for (NodeId peer : opinions.known()) {
      if (opinions.of(peer).standing() == SourceStanding.QUARANTINED) {
        all.add(
            new Metric(
                "peer_quarantined",
                "Peers that are quarantined for sending corrupt chunks",
                Metric.Type.GAUGE,
                Map.of("peer", peer.value()),
                1));
      }
    }
    all.add(gauge("peers_quarantined", "Number of quarantined peers", all.size()));
    return all;
  }

  public static List<Metric> of(Swarms.Totals totals) {
    List<Metric> all = new ArrayList<>();
    for (SourceKind kind : SourceKind.values()) {
      all.add(
          new Metric(
              "downloaded_bytes_total",
              "Verified bytes downloaded, by kind of source",
              Metric.Type.COUNTER,
              Map.of("from", kind.name().toLowerCase(Locale.ROOT).replace('_', '-')),
              totals.bytesFrom().getOrDefault(kind, 0L)));
    }
    totals
        .bytesFromTrusted()
        .forEach(
            (source, bytes) ->
                all.add(
                    new Metric(
                        "source_bytes_total",
                        "Verified bytes downloaded from a trusted source",
                        Metric.Type.COUNTER,
                        Map.of("source", source.value()),
                        bytes)));
    all.add(
        counter(
            "reused_bytes_total",
            "Bytes of downloads that were reused from other bundles on this node",
            totals.reusedBytes()));
    all.add(
        counter(
            "downloaded_twice_bytes_total",
            "Bytes downloaded more than once",
            totals.duplicateBytes()));
    all.add(
        counter(
            "wrong_chunks_total",
            "Downloaded chunks whose digest differed from the signed one",
            totals.wrongChunks()));
    all.add(seconds("downloading_seconds_total", "Time spent downloading", totals.elapsedMs()));
    all.add(
        seconds(
            "downloading_bound_seconds_total",
            "Time that the downloads would have taken if no source had paused",
            totals.boundMs()));
    return all;
  }

  public static List<Metric> of(MemoryReading memory) {
    return List.of(
        gauge("component_memory_bytes", "Memory used by components", memory.usedBytes()),
        gauge("component_memory_idle_bytes", "Component memory in idle slots", memory.idleBytes()),
        gauge(
            "component_memory_leaked_bytes",
            "Component memory in slots that should have been unloaded but are still held",
            memory.leakedBytes()),
        gauge(
            "component_memory_limit_bytes",
            "Limit of component memory",
            memory.limits().hardBytes()),
        counter("evictions_total", "Slots evicted to free memory", memory.evictions()),
        counter(
            "evictions_regretted_total",
            "Evictions followed by a load of the component within 60 s",
            memory.regretted()),
        counter(
            "idle_unloads_regretted_total",
            "Idle slots that were unloaded and loaded again within 60 s",
            memory.idleRegretted()),
        counter(
            "loads_refused_total",
            "Loads refused because all memory is in use",
            memory.refusals()));
  }

  /**
   * The memory of each component, summed over its slots: a label for the generation would add a
   * series at each load.
   */
  public static List<Metric> ofSlots(List<MemoryReading.SlotMemory> slots) {
    Map<String, Long> bytes = new TreeMap<>();
    slots.forEach(slot -> bytes.merge(slot.slot().component().value(), slot.bytes(), Long::sum));
    return bytes.entrySet().stream()
        .map(
            each ->
                new Metric(
                    "slot_memory_bytes",
                    "Memory used by the slots of a component",
                    Metric.Type.GAUGE,
                    Map.of("component", each.getKey()),
                    each.getValue()))
        .toList();
  }

  /** The number of slots whose unload was not verified in time; 0 on a healthy node. */
  public static Metric leakedLoaders(List<String> slots) {
    return gauge(
        "leaked_loaders", "Slots whose unload was not verified within the deadline", slots.size());
  }

  /** The state of the disk cache. */
  public static List<Metric> ofCache(DiskUsage usage, CacheCounters done) {
    return List.of(
        gauge("cached_bundles", "Complete bundles on disk", usage.bundles()),
        gauge(
            "cached_bytes",
            "Bundle content on disk, including incomplete bundles",
            usage.diskBytes() + usage.setAsideBytes()),
        gauge("cache_limit_bytes", "Limit of bundle content on disk", usage.limitBytes()),
        gauge(
            "cache_shared_bytes",
            "Content shared by several bundles and stored once",
            usage.sharedBytes()),
        gauge(
            "cache_duplicate_bytes",
            "Content stored more than once, in several bundles",
            usage.duplicateBytes()),
        counter("cache_evictions_total", "Bundles evicted to free space", done.evictions()),
        counter("cache_evicted_bytes_total", "Bytes freed by evictions", done.evictedBytes()),
        counter(
            "cache_scrubbed_bytes_total",
            "Bytes re-read and hashed by the scrubber",
            done.scrubbedBytes()),
        counter("cache_rotten_chunks_total", "Chunks found corrupt on disk", done.rottenChunks()),
        counter(
            "cache_repaired_chunks_total",
            "Corrupt chunks that were downloaded again",
            done.repairedChunks()));
  }

  private static Metric seconds(String name, String help, long valueMs) {
    return new Metric(name, help, Metric.Type.COUNTER, Map.of(), valueMs / 1_000.0);
  }

  private static Metric gauge(String name, String help, long value) {
    return new Metric(name, help, Metric.Type.GAUGE, Map.of(), (double) value);
  }

  private static Metric counter(String name, String help, long value) {
    return new Metric(name, help, Metric.Type.COUNTER, Map.of(), (double) value);
  }
}
