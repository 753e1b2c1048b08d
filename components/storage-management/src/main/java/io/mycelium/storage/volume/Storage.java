package io.mycelium.storage.volume;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The records and files that the parts of one slot share. */
public record Storage(
    ComponentContext context, Records volumes, Records snapshots, Trash trash, VolumeFiles files) {
  /** Opens the data directory; reads nothing from the store. */
  public static Storage open(ComponentContext context) throws IOException {
    return new Storage(
        context,
        new Records(context.keyValue(), "volumes/"),
        new Records(context.keyValue(), "snapshots/"),
        new Trash(context.keyValue()),
        new VolumeFiles(context.data(), context.node()));
  }

  public NodeId self() {
    return context.node();
  }

  /** A node that is not a member has lost its lease. */
  public boolean isMember(NodeId node) {
    return context.members().all().stream().anyMatch(it -> it.node().equals(node));
  }

  /** Whether a node is a member that this one reaches. */
  public boolean isUp(NodeId node) {
    return context.members().all().stream()
        .anyMatch(it -> it.node().equals(node) && it.reachable());
  }

  /** The stored record of a volume; throws if there is none. */
  public VolumeRecord volume(String name) {
    return volumes.load(name).orElseThrow(() -> VolumeException.noVolume(name));
  }

  /** Deletes this node's marked files that no record lists any more. */
  public void emptyTrash() {
    List<String> ids = new ArrayList<>(trash.of(self()));
    if (ids.isEmpty()) {
      return;
    }
    // A replica is opened under the same lock, so its file can't be deleted after it was listed.
    synchronized (files) {
      Stream.concat(volumes.loadAll().stream(), snapshots.loadAll().stream())
          .filter(it -> it.copies().nodes().contains(self()))
          .forEach(it -> ids.remove(it.id()));
      ids.forEach(files::delete);
    }
    if (!ids.isEmpty()) {
      trash.remove(self(), ids);
    }
  }
}
