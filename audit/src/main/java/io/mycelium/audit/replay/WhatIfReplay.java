package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.SimulatedNode.Held;
import io.mycelium.audit.replay.Tally.Measure;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi.WhatIf;
import io.mycelium.fleet.routes.AuditApi.WhatIfInstanceFacts;
import io.mycelium.fleet.routes.AuditApi.WhatIfTotalFacts;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Replays the recorded leases on {@link SimulatedNode}s. Where a limit is not given, the simulation
 * does what the log recorded, so without any limit both counts are equal.
 */
final class WhatIfReplay {
  private final AuditQuery.WhatIf query;
  private final Map<NodeId, SimulatedNode> nodes = new HashMap<>();
  private final Map<String, Instance> instances = new TreeMap<>();

  private WhatIfReplay(AuditQuery.WhatIf query) {
    this.query = query;
  }

  /** The totals as {@code items}, and each instance's counts as {@code instances}. */
  static WhatIf answer(History history, AuditQuery.WhatIf query, Set<String> notes) {
    WhatIfReplay replay = new WhatIfReplay(query);
    history.feed(Kind.INSTANCE.prefix(), replay::accept);
    replay.nodes.values().forEach(node -> node.advance(query.time().toEpochMilli()));
    notes.add("Each task is replayed on the node and for the time that the log recorded.");
    if (query.retention() != null) {
      notes.add(
          "Pins and the settings in cache.retain, such as min-copies, are not applied. They keep"
              + " bundles beyond their retention time, so the downloads are an upper bound.");
    }
    return new WhatIf(
        query.time(),
        Arrays.stream(Measure.values()).map(replay::total).toList(),
        replay.instances.values().stream().map(Instance::shown).toList(),
        List.copyOf(notes));
  }

  private void accept(Envelope envelope) {
    if (!envelope.time().wall().isAfter(query.time())) {
      String id = envelope.persistenceId().substring(Kind.INSTANCE.prefix().length());
      Instance instance = instances.computeIfAbsent(id, _ -> new Instance(InstanceId.parse(id)));
      instance.node.advance(envelope.time().wallMs());
      instance.accept(Kind.INSTANCE.events().decode(envelope.payload()));
    }
  }

  private Resource total(Measure measure) {
    return Resource.of(
        measure.text(),
        new WhatIfTotalFacts(
            measure.text(),
            instances.values().stream().mapToLong(is -> is.recorded.of(measure)).sum(),
            instances.values().stream().mapToLong(is -> is.simulated.of(measure)).sum()));
  }

  private final class Instance {
    final Tally recorded = new Tally();
    final Tally simulated = new Tally();
    final SimulatedNode node;

    private final InstanceId id;
    private final Map<Version, Held> releases = new HashMap<>();

    /** The versions that the recorded node had on its disk. */
    private final Set<Version> cached = new HashSet<>();

    /** The recorded slots that are loading or loaded, by generation. */
    private final Map<Long, Held> slots = new HashMap<>();

    Instance(InstanceId id) {
      this.id = id;
      this.node = nodes.computeIfAbsent(id.node(), _ -> new SimulatedNode(query));
    }

    void accept(ComponentEvent event) {
      switch (event) {
        case ComponentEvent.BundleCached e -> {
          held(e.version()).contentBytes = e.evidence().contentBytes();
          cached.add(e.version());
          recorded.download(e.evidence().contentBytes());
          node.fetch(held(e.version()));
        }
        case ComponentEvent.BundleFound e -> {
          held(e.version()).contentBytes = e.contentBytes();
          cached.add(e.version());
          node.found(held(e.version()));
        }
        case ComponentEvent.PreheatStarted e when cached.contains(e.version()) ->
            node.fetch(held(e.version()));
        case ComponentEvent.RemovalScheduled e -> node.retain(held(e.version()));
        case ComponentEvent.BundleRemoved e -> {
          cached.remove(e.version());
          recorded.add(Measure.DISK_EVICTIONS, 1);
          if (query.retention() == null || !StoredCode.RETENTION.isIn(e.why())) {
            node.delete(held(e.version()));
          }
        }
        case ComponentEvent.LoadStarted e -> slots.put(e.generation(), held(e.version()));
        case ComponentEvent.SlotActivated e -> activated(e);
        case ComponentEvent.LoadFailed e -> failed(e);
        case ComponentEvent.UnloadStarted e -> unloaded(e.generation(), e.reason());
        case ComponentEvent.SlotLost e -> unloaded(e.generation(), "");
        case ComponentEvent.SlotDied e -> unloaded(e.generation(), "");
        case ComponentEvent.NodeLost _, ComponentEvent.Incarnated _ ->
            node.unloadAll(id.component());
        case ComponentEvent.LeaseGranted(Lease lease) -> node.use(held(lease.version()), lease);
        case ComponentEvent.LeaseReleased e -> release(e.lease());
        case ComponentEvent.SharedLeaseReleased e -> release(e.lease());
        case ComponentEvent.LeaseSuperseded e -> release(e.lease());
        case ComponentEvent.LeaseExpired e -> release(e.lease());
        case ComponentEvent.LeaseVoided e -> release(e.lease());
        default -> {}
      }
    }

    private void activated(ComponentEvent.SlotActivated event) {
      Held held = slots.get(event.generation());
      if (held != null) {
        held.memoryBytes = event.memoryBytes();
        held.loadTime = Duration.ofMillis(event.durationMs());
        recorded.load(held.version);
        if (held.contentBytes == 0) {
          // The bundle was on the disk already, as the content of another release.
          node.found(held);
        }
        node.load(held);
      }
    }

    private void failed(ComponentEvent.LoadFailed event) {
      slots.remove(event.generation());
      node.retain(held(event.version()));
      if (event.stage() == LoadStage.MEMORY) {
        recorded.add(Measure.REFUSALS, 1);
        simulated.add(Measure.REFUSALS, query.memoryBytes() == null ? 1 : 0);
      }
    }

    private void unloaded(long generation, String reason) {
      Held held = slots.remove(generation);
      if (held == null) {
        return;
      }
      if (StoredCode.MEMORY.isIn(reason)) {
        recorded.add(Measure.MEMORY_EVICTIONS, 1);
        node.recordedEviction(held);
      } else if (query.idleGrace() == null || !StoredCode.IDLE.isIn(reason)) {
        node.unload(held);
      }
    }

    private void release(Lease lease) {
      node.release(held(lease.version()), lease);
    }

    private Held held(Version version) {
      return releases.computeIfAbsent(version, _ -> new Held(id.component(), version, simulated));
    }

    Resource shown() {
      return Resource.of(
          id.toString(),
          new WhatIfInstanceFacts(id.toString(), recorded.shown(), simulated.shown()));
    }
  }
}
