package io.mycelium.audit.replay;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Joins the SBOMs of bundles with the events of their instances. */
final class Exposure {
  private static final int MAX_TASKS = 1_000;
  private static final int MAX_ROWS = 10_000;

  private final History history;
  private final ReleaseLog releases;
  private final BundleLibraries known;
  private final Set<String> notes;

  /** One stay of a bundle on a node's disk, or of a slot in its memory. */
  private static final class Stay {
    private final Digest root;
    private final String place;
    private final Instant from;
    private final Set<String> tasks = new LinkedHashSet<>();
    private long attempts;
    private boolean incomplete;
    private @Nullable Instant to;
    private String end;

    Stay(Digest root, String place, Instant from, String end) {
      this.root = root;
      this.place = place;
      this.from = from;
      this.end = end;
    }
  }

  Exposure(History history, ReleaseLog releases, Sboms sboms, Set<String> notes) {
    this.history = history;
    this.releases = releases;
    this.known = new BundleLibraries(bundles().toList(), sboms);
    this.notes = notes;
  }

  /** All libraries, and the bundles that may have more. */
  AuditApi.Libraries libraries() {
    return new AuditApi.Libraries(
        bundles().flatMap(known::of).distinct().sorted().toList(),
        bundles()
            .flatMap(bundle -> known.unknown(bundle).stream())
            .map(facts -> Resource.of(facts.bundle(), facts))
            .toList(),
        List.copyOf(notes),
        Sboms.SEARCHED);
  }

  private Stream<Manifest> bundles() {
    return releases.bundles().map(release -> release.verified().manifest());
  }

  /** The stays of the bundles that have one of these libraries, up to a time. */
  AuditApi.ExposureList of(List<String> purls, Instant time) {
    Map<ComponentId, List<Manifest>> affected =
        bundles()
            .filter(bundle -> !among(bundle, purls).isEmpty())
            .collect(Collectors.groupingBy(Manifest::component, TreeMap::new, Collectors.toList()));
    List<Resource> rows = new ArrayList<>();
    for (String node : history.ids(History.Kind.NODE, "", JournalReader.MAX_LIMIT)) {
      affected.forEach(
          (component, bundles) -> {
            InstanceId instance = new InstanceId(new NodeId(node), component);
            for (Stay stay : stays(instance, time)) {
              // Two releases may have the same content; an instance holds it once.
              bundles.stream()
                  .filter(bundle -> bundle.root().equals(stay.root))
                  .limit(1)
                  .forEach(bundle -> add(rows, row(node, bundle, among(bundle, purls), stay)));
            }
          });
    }
    notes.add(
        "Sources of bundles, backups and the runs of a worker without a link are not covered.");
    return new AuditApi.ExposureList(
        time,
        affected.values().stream().flatMap(List::stream).map(BundleLibraries::name).toList(),
        rows,
        List.copyOf(notes));
  }

  private void add(List<Resource> rows, Resource row) {
    if (rows.size() == MAX_ROWS) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "the answer would have more than %d rows; ask for fewer versions, or an earlier time"
              .formatted(MAX_ROWS));
    }
    rows.add(row);
  }

  private List<String> among(Manifest bundle, List<String> purls) {
    return known.of(bundle).filter(purls::contains).toList();
  }

  private Resource row(String node, Manifest bundle, List<String> libraries, Stay stay) {
    if (stay.tasks.size() == MAX_TASKS) {
      notes.add("A row names its first %d tasks, and counts all attempts.".formatted(MAX_TASKS));
    }
    if (stay.incomplete) {
      notes.add(
          "An incomplete row may omit items and steps: only their own events name them, and events have been archived or sealed since.");
    }
    return Resource.of(
        node + "/" + BundleLibraries.name(bundle),
        new AuditApi.ExposureFacts(
            node,
            BundleLibraries.name(bundle),
            libraries,
            stay.place,
            stay.from,
            stay.to,
            stay.end,
            stay.attempts,
            List.copyOf(stay.tasks),
            stay.incomplete));
  }

  private List<Stay> stays(InstanceId instance, Instant time) {
    Stays stays = new Stays();
    UnrecordedLeases unrecorded = new UnrecordedLeases();
    var _ =
        history.replay(
            History.Kind.INSTANCE,
            instance.toString(),
            time,
            recorded -> {
              stays.add(recorded.event(), recorded.time(), recorded.before());
              unrecorded.add(recorded);
            });
    unrecorded.forEach(
        history, time, lease -> Stays.used(stays.shared.get(lease.generation()), lease.task()));
    unrecorded.incomplete(history).stream()
        .flatMap(lease -> Stream.ofNullable(stays.shared.get(lease.generation())))
        .forEach(stay -> stay.incomplete = true);
    return stays.all;
  }

  /** The stays of one instance, folded from its events. */
  private static final class Stays {
    private final List<Stay> all = new ArrayList<>();
    private final Map<Digest, Stay> onDisk = new HashMap<>();
    private final Map<Long, Stay> inMemory = new HashMap<>();

    /** The slots that have had a shared lease, also those that have ended. */
    private final Map<Long, @Nullable Stay> shared = new HashMap<>();

    void add(ComponentEvent event, Instant at, ComponentState before) {
      switch (event) {
        case ComponentEvent.DownloadStarted e ->
            before.bundle(e.version()).ifPresent(bundle -> stored(bundle.root(), at));
        case ComponentEvent.BundleCached e -> stored(e.evidence().root(), at);
        case ComponentEvent.BundleFound e -> stored(e.root(), at);
        case ComponentEvent.BundleRemoved e -> end(onDisk.remove(e.root()), at, "deleted");
        case ComponentEvent.LoadStarted e ->
            inMemory.put(e.generation(), begin(e.root(), "memory", at, "still loaded"));
        case ComponentEvent.LeaseGranted(Lease lease) when lease.holder().isShared() ->
            shared.put(lease.generation(), inMemory.get(lease.generation()));
        case ComponentEvent.SharedLeaseReleased(Lease lease, var holders) ->
            holders.forEach(holder -> used(inMemory.get(lease.generation()), holder.task()));
        case ComponentEvent.LeaseGranted(Lease lease) ->
            used(inMemory.get(lease.generation()), lease.task());
        case ComponentEvent.LoadFailed e ->
            end(inMemory.remove(e.generation()), at, "load failed, unload not proven");
        case ComponentEvent.SlotUnloaded e ->
            end(inMemory.remove(e.generation()), at, "unload proven");
        case ComponentEvent.SlotDied e -> end(inMemory.remove(e.generation()), at, "process ended");
        case ComponentEvent.SlotLost e ->
            end(
                inMemory.remove(e.generation()),
                at,
                "lost with its node's process, unload not proven");
        case ComponentEvent.SlotLeaked e ->
            end(inMemory.get(e.generation()), null, "leaked, still in memory");
        case ComponentEvent.Incarnated _ -> {
          inMemory.values().stream()
              .filter(stay -> stay.end.startsWith("leaked"))
              .forEach(stay -> end(stay, at, "leaked until its node started again"));
          inMemory.values().removeIf(stay -> stay.to != null);
        }
        default -> {}
      }
    }

    private void stored(Digest root, Instant at) {
      onDisk.computeIfAbsent(root, _ -> begin(root, "disk", at, "not deleted"));
    }

    private Stay begin(Digest root, String place, Instant at, String state) {
      all.add(new Stay(root, place, at, state));
      return all.getLast();
    }

    private static void used(@Nullable Stay stay, TaskId task) {
      if (stay != null) {
        stay.attempts++;
        if (stay.tasks.size() < MAX_TASKS) {
          stay.tasks.add(task.value());
        }
      }
    }

    private static void end(@Nullable Stay stay, @Nullable Instant at, String how) {
      if (stay != null) {
        stay.to = at;
        stay.end = how;
      }
    }
  }
}
