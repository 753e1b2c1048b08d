package io.mycelium.ram;

import io.mycelium.ram.Wire.FencedException;
import io.mycelium.ram.Wire.Hello;
import io.mycelium.ram.contract.DistributedRam.Checkpoint;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.ReplicaStatus;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of one region. Each decision reads the record under the file lock, so it holds
 * against another version of the component, and after a crash.
 */
final class ReplicaStore {
  private final Replica opened;
  private final Host host;
  private final ReplicaFiles files;
  private @Nullable ReplicaSession session;

  ReplicaStore(Replica replica, Host host, String bootId) {
    this.opened = replica;
    this.host = host;
    files = new ReplicaFiles(Path.of(replica.file()), replica.bytes(), bootId);
  }

  /** The description that the replica was opened with. */
  Replica opened() {
    return opened;
  }

  /** Creates the files if need be, and raises the fence. */
  synchronized ReplicaStatus open(long fence) throws IOException {
    Path file = Path.of(opened.file());
    if (!Files.isDirectory(file.resolveSibling("."))) {
      throw new IOException("the directory of %s does not exist: create it".formatted(file));
    }
    if (!files.hasRegion()) {
      ReplicaFiles.requireSpace(file, opened.bytes());
    } else if (!files.hasRecord()) {
      throw new IOException(file + " has content and is not a replica: delete it, or use another");
    }
    try (var _ = files.lock()) {
      if (!files.hasRegion()) {
        close();
        files.create(EpochRecord.blank(opened.name(), fence));
      }
      EpochRecord stored = recover();
      if (fence > stored.fence() && !stored.takenOver()) {
        close();
        stored = stored.with(fence, stored.session());
        files.write(stored);
      }
      Checkpoint last = stored.checkpoint();
      return new ReplicaStatus(stored.fence(), last.epoch(), last.fence(), stored.takenOver());
    }
  }

  private EpochRecord recover() throws IOException {
    EpochRecord stored = files.recover();
    if (!stored.name().equals(opened.name())) {
      throw new IOException(
          "%s is the replica of %s, not of %s: use another file"
              .formatted(opened.file(), stored.name(), opened.name()));
    }
    return stored;
  }

  /** Serves one stream until the source closes it. The end of any stream ends its session. */
  void serve(Hello hello, Wire wire) throws IOException {
    ReplicaSession joined = hello.first() ? begin(hello, wire) : join(hello, wire);
    try {
      while (true) {
        ByteBuffer frame = wire.read();
        byte type = frame.get();
        switch (type) {
          case Wire.PAGES -> joined.receive(frame);
          case Wire.COMMIT -> commit(joined, hello.fence(), frame);
          default -> throw new IOException("unknown frame type " + type);
        }
        wire.write(Wire.accepted(0));
      }
    } catch (EOFException | IllegalStateException sessionClosed) {
      return;
    } catch (InternalError e) {
      // The JVM reports SIGBUS in a mapped file this way.
      IOException full =
          new IOException("%s can't be written: free space there".formatted(opened.file()), e);
      wire.write(Wire.refusal(full));
      throw full;
    } catch (IOException e) {
      wire.write(Wire.refusal(e));
      throw e;
    } finally {
      end(joined);
    }
  }

  private synchronized ReplicaSession begin(Hello hello, Wire wire) throws IOException {
    requireExists();
    try (var _ = files.lock()) {
      EpochRecord stored = recover();
      requireCurrent(stored, hello.fence());
      if (hello.bytes() != opened.bytes()) {
        throw new IOException(
            "the source has %d bytes and the replica %d: open the replica with the source's size"
                .formatted(hello.bytes(), opened.bytes()));
      }
      close();
      files.write(stored.with(hello.fence(), hello.session()));
      long epoch = stored.checkpoint().epoch();
      session = new ReplicaSession(hello.session(), files, epoch == 0, host.arena());
      session.join(wire);
      boolean blank = stored.session() == EpochRecord.BLANK;
      wire.write(Wire.accepted(Long.BYTES + 1).putLong(epoch).put((byte) (blank ? 1 : 0)));
      return session;
    }
  }

  private synchronized ReplicaSession join(Hello hello, Wire wire) throws IOException {
    if (session == null || session.id() != hello.session()) {
      throw new IOException("the session has ended");
    }
    session.join(wire);
    wire.write(Wire.accepted(0));
    return session;
  }

  private synchronized void commit(ReplicaSession from, long fence, ByteBuffer frame)
      throws IOException {
    long epoch = frame.getLong();
    byte[] attachment = new byte[frame.remaining()];
    frame.get(attachment);
    if (session == null || session.id() != from.id()) {
      throw new IOException("the session has ended");
    }
    try (var _ = files.lock()) {
      EpochRecord stored = files.read();
      requireCurrent(stored, fence);
      from.requireOwner(stored);
      files.write(stored.with(new Checkpoint(epoch, fence, attachment), from.staged()));
      from.apply();
    }
  }

  private void requireExists() throws IOException {
    if (!files.hasRecord()) {
      throw new IOException("replica %s was deleted".formatted(opened.file()));
    }
  }

  private void requireCurrent(EpochRecord stored, long fence) throws IOException {
    if (fence < stored.fence()) {
      throw new FencedException(
          "region %s has a newer owner: its fence is %d, and this source has %d; stop the writer"
              .formatted(opened.name(), stored.fence(), fence));
    }
    if (stored.takenOver()) {
      throw new IOException(
          "replica %s was taken over: delete it and open it again".formatted(opened.file()));
    }
  }

  synchronized Optional<Checkpoint> takeOver(long fence) throws IOException {
    if (!files.hasRecord() || !files.hasRegion()) {
      return Optional.empty();
    }
    try (var _ = files.lock()) {
      EpochRecord stored = recover();
      Checkpoint last = stored.checkpoint();
      if (last.epoch() == 0) {
        return Optional.empty();
      }
      if (stored.takenOver() && fence != stored.fence()) {
        throw Arguments.invalid(
            "replica %s was taken over with fence %d and may have changed since: use another replica",
            opened.file(), stored.fence());
      }
      if (fence < stored.fence() || fence <= last.fence()) {
        throw Arguments.invalid(
            "fence %d is too low to take over %s: use at least %d",
            fence, opened.name(), Math.max(stored.fence(), last.fence() + 1));
      }
      close();
      files.write(stored.with(fence, EpochRecord.TAKEN_OVER));
      files.deleteStaging();
      return Optional.of(last);
    }
  }

  /** Deletes the files, unless a newer owner uses them; true if the replica is gone. */
  synchronized boolean delete(long fence) throws IOException {
    if (files.hasRecord()) {
      try (var _ = files.lock()) {
        if (ownedAbove(fence)) {
          return false;
        }
        close();
        files.deleteAll();
      }
    }
    close();
    return true;
  }

  private boolean ownedAbove(long fence) throws IOException {
    try {
      EpochRecord stored = files.read();
      return stored.takenOver() && stored.fence() > fence;
    } catch (ReplicaFiles.DamagedException nobodyCanUseIt) {
      return false;
    }
  }

  /** Frees the staged pages too, unless a commit or another version still needs the file. */
  private synchronized void end(ReplicaSession ended) throws IOException {
    if (session == null || session.id() != ended.id()) {
      return;
    }
    close();
    if (files.hasRecord()) {
      try (var _ = files.lock()) {
        EpochRecord stored = files.read();
        if (stored.session() == ended.id() && stored.unapplied().isEmpty()) {
          files.deleteStaging();
        }
      }
    }
  }

  /** Ends the session, if there is one. The files stay. */
  synchronized void close() {
    if (session != null) {
      session.close();
      session = null;
    }
  }
}
