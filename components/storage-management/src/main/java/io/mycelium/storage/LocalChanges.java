package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.HeldContent;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.History;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeFiles;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.storage.volume.WriteBarrier;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Creates volumes and snapshots whose first copy is on this node. */
final class LocalChanges {
  private final Storage storage;
  private final WriteBarrier barrier;
  private final ReplicationManager replication;

  LocalChanges(Storage storage, WriteBarrier barrier, ReplicationManager replication) {
    this.replication = replication;
    this.storage = storage;
    this.barrier = barrier;
  }

  /**
   * A record that is not stored yet. It is never older than its content, whatever the clocks say.
   */
  VolumeRecord draft(
      String name,
      long sizeBytes,
      Source source,
      List<NodeId> others,
      Optional<VolumeRecord> content) {
    Instant now = storage.clock().instant();
    return new VolumeRecord(
        name,
        UUID.randomUUID().toString().replace("-", ""),
        sizeBytes,
        source,
        content.map(VolumeRecord::created).filter(now::isBefore).orElse(now),
        false,
        Copies.of(storage.self(), others).with(Damage.NONE.scrubbed(now)),
        Claim.NONE);
  }

  /**
   * Stores a record and writes its file. If the name is taken, returns that record instead, unless
   * it is an unfinished one with the same source: that is begun anew, wherever it was.
   */
  VolumeRecord create(
      Records table, VolumeRecord draft, Optional<VolumeRecord> content, TaskContext task)
      throws InterruptedException {
    try (Registration _ = storage.locks().lock(draft.name())) {
      VolumeRecord record = begin(table, draft);
      if (!record.id().equals(draft.id())) {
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
    }
  }

  private VolumeRecord begin(Records table, VolumeRecord draft) {
    Optional<VolumeRecord> unfinished =
        table.load(draft.name()).filter(it -> !it.ready() && it.source().equals(draft.source()));
    String replaced = unfinished.map(VolumeRecord::id).orElse("");
    VolumeRecord record =
        table
            .change(
                draft.name(),
                stored ->
                    stored
                        .filter(it -> it.ready() || !it.id().equals(replaced))
                        .or(() -> Optional.of(draft)))
            .orElseThrow();
    if (unfinished.isPresent()) {
      storage.trash(unfinished.get().copies().primary()).add(replaced);
      replication.trash().empty();
    }
    return record;
  }

  /** Stores an unfinished snapshot, which gets its content from {@link Transfers}. */
  VolumeRecord beginImport(String name, long sizeBytes) {
    VolumeRecord draft = draft(name, sizeBytes, Source.EMPTY, List.of(), Optional.empty());
    if (!begin(storage.snapshots(), draft).id().equals(draft.id())) {
      throw new VolumeException(
          Reason.CONFLICT,
          "snapshot %s exists; choose another name, or run 'mycelium volume delete --snapshot %s'"
              .formatted(name, name));
    }
    new SnapshotFiles(storage.files()).begin(draft.id());
    return draft;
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
    VolumeFiles files = storage.files();
    History.Branch first = record.copies().history().last();
    Label label = new Label(record.id(), record.sizeBytes(), first.id(), first.start());
    if (content.isEmpty()) {
      files.write(label);
      return;
    }
    VolumeRecord from = content.get();
    Consumer<Blocks.Content> copy =
        blocks -> {
          if (isSnapshot) {
            new SnapshotFiles(files).write(record.id(), blocks.reporting(from, task));
          } else {
            files.prepare(label, blocks.reporting(from, task));
            files.install(record.id());
          }
        };
    if (record.source().kind() == Source.Kind.SNAPSHOT) {
      copy.accept(new SnapshotFiles(files).content(from));
      return;
    }
    // A file system writes while it freezes, so it comes first.
    try (Registration _ = barrier.hold(from.volume(_ -> "", ""), files.of(from.id()));
        HeldContent held = replication.holdWrites(from)) {
      copy.accept(held.content());
    }
  }
}
