package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** The copies on this node. Each has at most one session, which belongs to the newest primary. */
final class LocalCopies {
  private record Session(NodeId primary, long epoch, OpenCopy copy) {
    boolean isOpen() {
      return copy.link().isOpen();
    }

    void close() {
      copy.link().close("the connection was lost");
    }
  }

  private final Storage storage;
  private final StorageDaemon daemon;
  private final Deadline headStart;
  private final Map<String, Session> sessions = new ConcurrentHashMap<>();

  /** The exports that are not removed yet, by the id of their volume. */
  private final Map<String, String> exports = new HashMap<>();

  private final Semaphore turn = new Semaphore(1, true);
  private long count;

  LocalCopies(Storage storage, StorageDaemon daemon, Deadline headStart) {
    this.headStart = headStart;
    this.storage = storage;
    this.daemon = daemon;
  }

  /**
   * Opens a copy for the primary that the store names, once the previous session is over.
   *
   * @param newest the primary's generation
   * @throws VolumeException with {@code CONFLICT} if the copy is listed as current, but is not
   */
  synchronized OpenCopy open(String name, String id, NodeId primary, long epoch, long newest)
      throws IOException, InterruptedException {
    var _ = inEpoch(name, id, primary, epoch);
    end(id);
    Label label;
    synchronized (storage.files()) {
      VolumeRecord volume = inEpoch(name, id, primary, epoch);
      label =
          volume.copies().current().contains(storage.self())
              ? current(volume)
              : outdated(volume, newest);
      if (!storage.files().stored(id).equals(Optional.of(label))) {
        storage.files().write(label);
      }
    }
    String export = "copy" + ++count;
    exports.put(id, export);
    SocketChannel channel =
        daemon.export(export, storage.files().of(id), storage.context().timers());
    // If this fails, the sweep removes the export, which ends the link.
    OpenCopy copy =
        new OpenCopy(storage, label, Link.over(channel, storage.context().executor()), turn);
    sessions.put(id, new Session(primary, epoch, copy));
    copy.completeIfDue();
    return copy;
  }

  private VolumeRecord inEpoch(String name, String id, NodeId primary, long epoch) {
    VolumeRecord volume = storage.volume(name);
    Copies copies = volume.copies();
    if (!volume.id().equals(id)
        || copies.epoch() != epoch
        || !copies.primary().equals(primary)
        || !copies.nodes().contains(storage.self())) {
      throw Wire.unavailable("epoch %d of volume %s is over".formatted(epoch, name));
    }
    return volume;
  }

  private Label current(VolumeRecord volume) {
    Label label;
    try {
      label = storage.files().usable(volume);
    } catch (VolumeException e) {
      throw new VolumeException(VolumeException.Reason.CONFLICT, Wire.textOf(e));
    }
    if (!label.isClean()
        && !headStart.isOver()
        && !volume.copies().primary().equals(storage.self())) {
      throw new VolumeException(
          VolumeException.Reason.CONFLICT, "its machine has rebooted before the last flush");
    }
    if (label.sizeBytes() > volume.sizeBytes()) {
      // The record was restored from before an expansion. The change ends the epoch.
      var _ =
          storage
              .volumes()
              .update(volume, it -> it.withSize(Math.max(it.sizeBytes(), label.sizeBytes())));
      throw Wire.unavailable("volume %s takes the size of its file".formatted(volume.name()));
    }
    return label.withSize(volume.sizeBytes());
  }

  private Label outdated(VolumeRecord volume, long newest) {
    if (!storage.files().isDispensable(volume, newest)) {
      storage.files().setAside(volume.id());
    }
    return new Label(volume.id(), volume.sizeBytes(), 0, Label.INCOMPLETE);
  }

  /** Changes a file while no session can reach it. */
  synchronized void exclusively(String id, Runnable change)
      throws IOException, InterruptedException {
    end(id);
    change.run();
  }

  private void end(String id) throws IOException, InterruptedException {
    Session session = sessions.get(id);
    if (session != null) {
      session.close();
    }
    String export = exports.get(id);
    if (export != null) {
      daemon.remove(export);
      exports.remove(id);
    }
    if (session != null) {
      session.copy().end();
      sessions.remove(id);
    }
  }

  /** Whether the primary of this record is connected. */
  boolean isConnected(VolumeRecord volume) {
    Session session = sessions.get(volume.id());
    return session != null && session.epoch() == volume.copies().epoch() && session.isOpen();
  }

  /** Closes the sessions of nodes that have left the fleet; never waits. */
  void check() {
    sessions.values().stream()
        .filter(it -> !it.primary().equals(storage.self()) && !storage.isMember(it.primary()))
        .forEach(Session::close);
  }

  /**
   * Lets go of the files of closed sessions, so that deleted ones free their space. Also ends a
   * session whose file was cut or removed, for which the daemon would answer with zeroes.
   */
  synchronized void sweep() throws IOException, InterruptedException {
    for (String id : Map.copyOf(exports).keySet()) {
      Session session = sessions.get(id);
      if (session == null
          || !session.isOpen()
          || storage.files().length(id) < session.copy().label().sizeBytes() + Label.BYTES) {
        end(id);
      } else {
        session.copy().completeIfDue();
      }
    }
  }

  void close() {
    sessions.values().forEach(Session::close);
    try {
      for (Session session : sessions.values()) {
        session.copy().end();
      }
    } catch (InterruptedException | VolumeException e) {
      storage.context().log().debug("the last writes get their checksums again: " + e);
    }
  }
}
