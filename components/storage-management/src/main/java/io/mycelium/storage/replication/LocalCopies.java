package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The copies on this node. Each has at most one session, which belongs to the newest primary. */
final class LocalCopies {
  private record Session(NodeId primary, long epoch, SocketChannel channel) {}

  private final Storage storage;
  private final StorageDaemon daemon;
  private final Map<String, Session> sessions = new ConcurrentHashMap<>();

  /** The exports that are not removed yet, by the id of their volume. */
  private final Map<String, String> exports = new HashMap<>();

  private long count;

  LocalCopies(Storage storage, StorageDaemon daemon) {
    this.storage = storage;
    this.daemon = daemon;
  }

  /** Opens a copy for the primary that the store names, once the previous session is over. */
  synchronized SocketChannel open(String name, String id, NodeId primary, long epoch)
      throws IOException, InterruptedException {
    synchronized (storage.files()) {
      VolumeRecord volume = storage.volume(name);
      Copies copies = volume.copies();
      if (!volume.id().equals(id)
          || copies.epoch() != epoch
          || !copies.primary().equals(primary)
          || !copies.nodes().contains(storage.self())) {
        throw Wire.unavailable("epoch %d of volume %s is over".formatted(epoch, name));
      }
      if (copies.current().contains(storage.self())) {
        var _ = storage.files().existing(volume);
      }
      storage.files().grow(id, volume.sizeBytes());
    }
    end(id);
    String export = "copy" + ++count;
    exports.put(id, export);
    SocketChannel channel = daemon.export(export, storage.files().of(id));
    sessions.put(id, new Session(primary, epoch, channel));
    return channel;
  }

  private void end(String id) throws IOException, InterruptedException {
    Session session = sessions.remove(id);
    if (session != null) {
      session.channel().close();
    }
    String export = exports.get(id);
    if (export != null) {
      daemon.remove(export);
      exports.remove(id);
    }
  }

  /** Whether the primary of this record is connected. */
  boolean isConnected(VolumeRecord volume) {
    Session session = sessions.get(volume.id());
    return session != null
        && session.epoch() == volume.copies().epoch()
        && session.channel().isOpen();
  }

  /** Closes the sessions of nodes that have left the fleet; never waits. */
  void check() {
    sessions.values().stream()
        .filter(it -> !it.primary().equals(storage.self()) && !storage.isMember(it.primary()))
        .forEach(it -> Wire.close(it.channel()));
  }

  /** Lets go of the files of closed sessions, so that deleted ones free their space. */
  synchronized void sweep() throws IOException, InterruptedException {
    for (String id : Map.copyOf(exports).keySet()) {
      Session session = sessions.get(id);
      if (session == null || !session.channel().isOpen()) {
        end(id);
      }
    }
  }

  void close() {
    sessions.values().forEach(it -> Wire.close(it.channel()));
  }
}
