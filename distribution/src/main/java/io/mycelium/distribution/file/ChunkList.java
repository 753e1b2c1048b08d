package io.mycelium.distribution.file;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/** The file beside a stored one that has the digests of its chunks, one after the other. */
record ChunkList(Path path) {
  static ChunkList of(Path stored) {
    return new ChunkList(Path.of(stored + ".chunks"));
  }

  boolean exists() {
    return Files.exists(path);
  }

  /** The digests; none if the list is missing. */
  byte[] read() {
    try {
      return exists() ? Files.readAllBytes(path) : new byte[0];
    } catch (IOException e) {
      throw FileStoreException.io("read " + path.getFileName(), e);
    }
  }

  /** Replaces the list through a new draft, unless it has these digests. */
  void write(byte[] digests, Supplier<Path> drafts) throws IOException {
    if (!Arrays.equals(read(), digests)) {
      Path draft = drafts.get();
      DurableFile.write(draft, digests);
      AtomicFile.rename(draft, path);
    }
  }
}
