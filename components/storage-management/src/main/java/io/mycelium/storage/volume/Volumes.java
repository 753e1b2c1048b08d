package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The operations of a storage backend. Each can be repeated with the same arguments, and reports a
 * refusal as a {@link VolumeException}. Names follow {@link Names}, and sizes are rounded up to
 * whole MiB.
 */
public interface Volumes {
  /**
   * A volume to create.
   *
   * @param sizeBytes 0 for the size of the source
   * @param replicas the number of copies, the first included
   * @param node where the first copy must be; without it, the source's node or any
   */
  record Request(String name, long sizeBytes, int replicas, Optional<NodeId> node, Source source) {}

  /** Creates a volume, or returns the one that the same request has created. */
  Volume create(Request request) throws InterruptedException;

  /** The volume of this name. */
  Optional<Volume> find(String name) throws InterruptedException;

  /** All volumes, in the order of their names. */
  List<Volume> list() throws InterruptedException;

  /** Makes a volume at least this large; one that is larger already stays as it is. */
  Volume expand(String name, long sizeBytes) throws InterruptedException;

  /** Deletes a volume that is not in use; false if there was none. */
  boolean delete(String name) throws InterruptedException;

  /** Takes a snapshot, or returns the volume's snapshot of this name. */
  Snapshot snapshot(String volume, String name) throws InterruptedException;

  /** The complete snapshots of all volumes, in the order of their names. */
  List<Snapshot> snapshots() throws InterruptedException;

  /** Deletes a snapshot; false if there was none. */
  boolean deleteSnapshot(String name) throws InterruptedException;
}
