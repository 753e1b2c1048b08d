package io.mycelium.storage.volume;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.time.InstantSource;

/** The records and files that the parts of one slot share. */
public record Storage(
    ComponentContext context,
    Records volumes,
    Records snapshots,
    VolumeFiles files,
    NameLocks locks,
    InstantSource clock) {
  /** Opens the data directory; reads nothing from the store. */
  public static Storage open(ComponentContext context, InstantSource clock) throws IOException {
    return new Storage(
        context,
        new Records(context.keyValue(), "volumes/"),
        new Records(context.keyValue(), "snapshots/"),
        new VolumeFiles(context.data(), context.node(), context.log()),
        new NameLocks(),
        clock);
  }

  public NodeId self() {
    return context.node();
  }

  /**
   * The ids of the files that a node is to delete once no record lists them for it. A file that
   * merely has no record is kept, since the store may have been restored from an older backup.
   */
  public IdList trash(NodeId node) {
    return new IdList(context.keyValue(), "trash/" + node);
  }

  /** The nodes that get a new copy only if no other has room. */
  public IdList drained() {
    return new IdList(context.keyValue(), "nodes/drained");
  }

  /** The nodes that have ever served volumes over NBD. */
  public IdList servers() {
    return new IdList(context.keyValue(), "nodes/servers");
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

  /** The stored record of a snapshot; throws if there is none. */
  public VolumeRecord snapshot(String name) {
    return snapshots
        .load(name)
        .orElseThrow(
            () ->
                new VolumeException(
                    VolumeException.Reason.NOT_FOUND,
                    "there is no snapshot '%s'; see 'mycelium volume list --snapshots'"
                        .formatted(name)));
  }

  /** The content of this node's file, which nothing writes. Damage fails it, and is recorded. */
  public Blocks.Content content(VolumeRecord volume, Label label) {
    return files
        .checksums()
        .content(label, Math.min(label.sizeBytes(), volume.sizeBytes()), at -> lose(volume, at));
  }

  /** Records a damaged page of this node's file, and returns the refusal of its reader. */
  public VolumeException lose(VolumeRecord volume, long offset) {
    return volumes
        .update(
            volume,
            it ->
                it.withDamage(
                    known -> known.lost().isEmpty() ? known.losing(1, false, offset) : known))
        .copies()
        .damage()
        .refusal(volume.name(), self());
  }
}
