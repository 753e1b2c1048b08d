package io.mycelium.node.attempt;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;

/** A real folder of files, whose second node answers unless it is alone. */
final class OneDisk implements FileStore {
  final FileFolder disk;
  volatile boolean alone;

  OneDisk(FileFolder disk) {
    this.disk = disk;
  }

  @Override
  public StoredFile add(Path file) {
    return disk.add(file);
  }

  @Override
  public void claim(TaskId task, Collection<StoredFile> outputs) {
    disk.claims().addOutputs(task, outputs);
  }

  @Override
  public void keep(Collection<StoredFile> kept) {
    if (alone) {
      throw new FileStoreException(FileStoreException.Reason.UNAVAILABLE, "alone");
    }
  }

  @Override
  public Path fetch(StoredFile file, Progress progress) {
    return disk.open(file.digest())
        .orElseThrow(() -> new FileStoreException(FileStoreException.Reason.ABSENT, "absent"));
  }

  @Override
  public Map<NodeId, Long> holders(Collection<StoredFile> sought) {
    return Map.of();
  }
}
