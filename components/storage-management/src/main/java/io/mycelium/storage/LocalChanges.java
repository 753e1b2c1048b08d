package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.storage.volume.WriteBarrier;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** Creates volumes and snapshots whose first copy is on this node. */
final class LocalChanges {
  private final Storage storage;
  private final WriteBarrier barrier;
  private final ReplicationManager replication;
  private final InstantSource clock;
  private final List<ReentrantLock> locks = Stream.generate(ReentrantLock::new).limit(64).toList();

  LocalChanges(
      Storage storage, WriteBarrier barrier, ReplicationManager replication, InstantSource clock) {
    this.replication = replication;
    this.storage = storage;
    this.barrier = barrier;
    this.clock = clock;
  }

  /** A record that is not stored yet. */
  VolumeRecord draft(String name, long sizeBytes, Source source, List<NodeId> others) {
    return new VolumeRecord(
        name,
        UUID.randomUUID().toString().replace("-", ""),
        sizeBytes,
        source,
        clock.instant(),
        false,
        Copies.of(storage.self(), others),
        Claim.NONE);
  }

  /**
   * Stores a record and writes its file. If the name is taken, returns that record instead, and
   * completes it if it is the same unfinished request.
   */
  VolumeRecord create(
      Records table, VolumeRecord draft, Optional<VolumeRecord> content, TaskContext task)
      throws InterruptedException {
    ReentrantLock lock = locks.get(Math.floorMod(draft.name().hashCode(), locks.size()));
    lock.lockInterruptibly();
    try {
      VolumeRecord record =
          table.change(draft.name(), stored -> stored.or(() -> Optional.of(draft))).orElseThrow();
      boolean isOurs =
          record.copies().primary().equals(storage.self())
              && record.source().equals(draft.source())
              && record.sizeBytes() == draft.sizeBytes();
      if (record.ready() || !isOurs) {
        return record;
      }
      try {
        write(record, content, table.equals(storage.snapshots()), task);
      } catch (VolumeException e) {
        storage.files().delete(record.id());
        var _ = table.change(record.name(), it -> it.filter(now -> !now.id().equals(record.id())));
        throw e;
      }
      return complete(table, record);
    } finally {
      lock.unlock();
    }
  }

  private VolumeRecord complete(Records table, VolumeRecord record) {
    try {
      return table.update(record, VolumeRecord::completed);
    } catch (VolumeException e) {
      if (e.reason() == Reason.NOT_FOUND) {
        storage.files().delete(record.id());
      }
      throw e;
    }
  }

  private void write(
      VolumeRecord record, Optional<VolumeRecord> content, boolean isSnapshot, TaskContext task)
      throws InterruptedException {
    storage.files().delete(record.id());
    storage.files().grow(record.id(), record.sizeBytes());
    if (content.isEmpty()) {
      return;
    }
    VolumeRecord from = content.get();
    String message = "copying %s of %s".formatted(Sizes.text(from.sizeBytes()), from.name());
    Runnable copy =
        () ->
            storage
                .files()
                .copy(from, record.id(), isSnapshot, done -> task.progress(done, message));
    if (record.source().kind() == Source.Kind.SNAPSHOT) {
      copy.run();
      return;
    }
    // A file system writes while it freezes, so it comes first.
    try (Registration _ = barrier.hold(from.volume(storage::isUp), storage.files().existing(from));
        Registration _ = replication.holdWrites(from.name())) {
      copy.run();
    }
  }
}
