package io.mycelium.storage.replication;

import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes this node's marked files. A file whose record names other nodes is deleted only when one
 * of them confirms its own, since both the mark and the record may come from an older backup.
 */
public final class Trash {
  private final Storage storage;
  private volatile boolean hasUnconfirmed;

  /** Reads nothing yet. */
  public Trash(Storage storage) {
    this.storage = storage;
  }

  /** Tries again if a file was kept for lack of a confirmation. */
  public void retry() {
    if (hasUnconfirmed) {
      empty();
    }
  }

  /** Deletes what can be deleted now, and forgets those marks. */
  public void empty() {
    hasUnconfirmed = false;
    List<String> ids = storage.trash(storage.self()).load();
    if (ids.isEmpty()) {
      return;
    }
    List<String> unrecorded = new ArrayList<>(ids);
    List<String> done = new ArrayList<>();
    for (VolumeRecord volume : storage.volumes().loadAll()) {
      if (unrecorded.remove(volume.id()) && !isListed(volume)) {
        if (mayBeNeeded(volume)
            || health(volume).good(volume).stream().noneMatch(health(volume)::serves)) {
          hasUnconfirmed = true;
        } else {
          discard(volume, done);
        }
      }
    }
    for (VolumeRecord snapshot : storage.snapshots().loadAll()) {
      if (unrecorded.remove(snapshot.id()) && !isListed(snapshot)) {
        if (health(snapshot).hasSnapshot(snapshot)) {
          deleteSnapshot(snapshot, done);
        } else {
          hasUnconfirmed = true;
        }
      }
    }
    unrecorded.forEach(storage.files()::delete);
    done.addAll(unrecorded);
    if (!done.isEmpty()) {
      storage.trash(storage.self()).remove(done);
    }
  }

  /** A former copy may have the only good version of a lost block, which a rebuild may yet find. */
  private static boolean mayBeNeeded(VolumeRecord volume) {
    Copies copies = volume.copies();
    return !copies.damage().lost().isEmpty() || !copies.current().containsAll(copies.staying());
  }

  private Health health(VolumeRecord record) {
    return new Health(storage, null, record.name());
  }

  private boolean isListed(VolumeRecord record) {
    return record.copies().nodes().contains(storage.self());
  }

  /** A replica is opened under the same lock, so its file can't be deleted after it was listed. */
  private void discard(VolumeRecord seen, List<String> done) {
    synchronized (storage.files()) {
      VolumeRecord now = storage.volumes().load(seen.name()).orElse(seen);
      if (now.id().equals(seen.id()) && !isListed(now)) {
        storage.files().discard(now);
        done.add(now.id());
      }
    }
  }

  /** A move to this node first removes the mark, under the same lock. */
  private void deleteSnapshot(VolumeRecord snapshot, List<String> done) {
    synchronized (storage.files()) {
      if (storage.trash(storage.self()).load().contains(snapshot.id())) {
        storage.files().delete(snapshot.id());
        done.add(snapshot.id());
      }
    }
  }
}
