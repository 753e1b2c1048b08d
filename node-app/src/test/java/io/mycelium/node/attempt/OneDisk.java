package io.mycelium.node.attempt;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLinks;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** A real folder of files, whose second node answers unless it is alone. */
final class OneDisk implements FileStore {
  final FileFolder disk;
  volatile boolean alone;

  OneDisk(FileFolder disk) {
    this.disk = disk;
  }

  List<String> claimOwners() {
    List<String> owners = new ArrayList<>();
    for (int group = 0; group < FileFolder.GROUPS; group++) {
      disk.claims()
          .forEach(
              disk.list(group).stream().map(copy -> copy.file().digest()).toList(),
              (_, owner) -> owners.add(owner));
    }
    return owners;
  }

  @Override
  public StoredFile add(Path file) {
    return disk.add(file);
  }

  @Override
  public FileLinks links() {
    return disk.links();
  }

  @Override
  public FileClaims claims() {
    return disk.claims();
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
