package io.mycelium.storage.replication;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The nodes' reports on their copies, each fetched once. Not thread-safe. */
public final class Health {
  private final Storage storage;
  private final @Nullable Primaries primaries;
  private final String only;
  private final Map<NodeId, Optional<Fields>> reports = new HashMap<>();
  private @Nullable Boolean hasServers;

  Health(Storage storage, @Nullable Primaries primaries, String only) {
    this.storage = storage;
    this.primaries = primaries;
    this.only = only;
  }

  /** This node's report on one volume, or on all. */
  static Map<String, Object> report(Storage storage, @Nullable Primaries primaries, String only) {
    Map<String, String> faults = new HashMap<>();
    List<String> unlinked = new ArrayList<>();
    // The watch may be behind, and the answer about one volume can decide a deletion.
    for (VolumeRecord volume :
        only.isEmpty()
            ? storage.volumes().known()
            : storage.volumes().load(only).stream().toList()) {
      Copies copies = volume.copies();
      if (volume.ready() && copies.current().contains(storage.self())) {
        try {
          var _ = storage.files().usable(volume);
        } catch (VolumeException e) {
          faults.put(volume.id(), Wire.textOf(e));
        }
        if (primaries != null && copies.primary().equals(storage.self())) {
          copies.current().stream()
              .filter(node -> !node.equals(storage.self()) && !primaries.isLinked(volume, node))
              .forEach(node -> unlinked.add(volume.id() + node));
        }
      }
    }
    List<String> aside = storage.files().setAside().stream().map(Path::toString).toList();
    return Map.of(
        "bytes", storage.files().freeBytes(),
        "faults", faults,
        "unlinked", unlinked,
        "aside", aside,
        "snapshot", only.isEmpty() ? "" : snapshotHere(storage, only));
  }

  /** The id of the snapshot of this name, if this node has its file. */
  private static String snapshotHere(Storage storage, String name) {
    return storage
        .snapshots()
        .load(name)
        .map(VolumeRecord::id)
        .filter(new SnapshotFiles(storage.files())::exists)
        .orElse("");
  }

  /** Whether a snapshot's node confirms that it has the file. */
  boolean hasSnapshot(VolumeRecord snapshot) {
    return reportOf(snapshot.copies().primary())
        .filter(it -> it.text("snapshot").equals(snapshot.id()))
        .isPresent();
  }

  /** Throws if a copy is served by a version that neither moves copies nor sets them aside. */
  public void requireUpdated(VolumeRecord volume) {
    volume.copies().nodes().stream().filter(this::serves).forEach(node -> requireReady(node, 0));
  }

  private Optional<Fields> reportOf(NodeId node) {
    return reports.computeIfAbsent(node, this::ask);
  }

  private Optional<Fields> ask(NodeId node) {
    if (node.equals(storage.self())) {
      return Optional.of(FIELDS.read(Json.bytes(report(storage, primaries, only))));
    }
    try (ByteChannel stream =
        new Peers(storage).open(node, Peers.ROOM, Map.of("report", only), Peers.ROOM_TIMEOUT)) {
      return Optional.of(Wire.receive(stream));
    } catch (IOException | VolumeException e) {
      return Optional.empty();
    }
  }

  /** Whether a node's resident runs. */
  public boolean serves(NodeId node) {
    return node.equals(storage.self())
        ? Sockets.of(storage.context()).hasGateway()
        : reportOf(node).isPresent();
  }

  /** Throws unless a node serves volumes and has this much room. */
  public void requireReady(NodeId node, long bytes) {
    if (!serves(node)) {
      throw Wire.unavailable(notServing(node));
    }
    Fields report = reportOf(node).orElseThrow();
    if (report.number("bytes") < bytes) {
      throw new VolumeException(
          VolumeException.Reason.NO_SPACE,
          "node %s has room for %d MiB, not %d; choose another, or delete volumes or snapshots there"
              .formatted(node, report.number("bytes") >> 20, bytes >> 20));
    }
  }

  private String notServing(NodeId node) {
    return storage.isUp(node)
        ? "node %s serves no volumes; see 'mycelium describe resident storage'".formatted(node)
        : "node %s is down".formatted(node);
  }

  /** Why a node that is listed as current can't serve its copy; empty if it can. */
  public String problem(VolumeRecord volume, NodeId node) {
    if (!storage.isUp(node) || (needsResident(volume) && !serves(node))) {
      return notServing(node);
    }
    return reportOf(node).map(it -> it.object("faults").text(volume.id())).orElse("");
  }

  /** The CSI driver needs no resident for a volume with one copy. */
  private boolean needsResident(VolumeRecord volume) {
    if (hasServers == null) {
      hasServers = !storage.servers().load().isEmpty();
    }
    return volume.isReplicated() || (hasServers && !volume.isAttachedDirectly());
  }

  /** The nodes that can serve every acknowledged write. */
  public List<NodeId> good(VolumeRecord volume) {
    return volume.copies().current().stream().filter(it -> problem(volume, it).isEmpty()).toList();
  }

  /** The volume as people see it. */
  public Volume of(VolumeRecord volume) {
    List<String> unlinked =
        reportOf(volume.copies().primary()).map(it -> it.texts("unlinked")).orElse(List.of());
    return volume.volume(
        node ->
            problem(volume, node).isEmpty() && unlinked.contains(volume.id() + node)
                ? "the copy on %s is not connected".formatted(node)
                : problem(volume, node),
        setAside(volume));
  }

  private String setAside(VolumeRecord volume) {
    for (NodeId node : volume.copies().nodes()) {
      List<String> files =
          reportOf(node).stream()
              .flatMap(it -> it.texts("aside").stream())
              .filter(it -> it.contains("/" + volume.id() + "."))
              .toList();
      if (!files.isEmpty()) {
        return "node %s has set aside %s".formatted(node, files.getLast());
      }
    }
    return "";
  }
}
