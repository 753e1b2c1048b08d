package io.mycelium.node.erasure;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stored files that note each deletion, once the test lets it end. */
final class NotedFiles implements TaskEraser.StoredFiles {
  final List<TaskEraser.Group> deleted = new CopyOnWriteArrayList<>();
  final Map<Digest, byte[]> lists = new ConcurrentHashMap<>();
  volatile CompletableFuture<Boolean> deletion = CompletableFuture.completedFuture(true);

  @Override
  public byte[] read(StoredFile list) {
    byte[] bytes = lists.get(list.digest());
    if (bytes == null) {
      throw new FileStoreException(FileStoreException.Reason.ABSENT, "no node has it");
    }
    return bytes;
  }

  @Override
  public Set<Digest> stored(List<Digest> some) {
    return Set.of();
  }

  @Override
  public void delete(List<TaskEraser.Group> groups, ErasureLog erasures, Tally tally) {
    var _ = deletion.join();
    deleted.addAll(groups);
  }
}
