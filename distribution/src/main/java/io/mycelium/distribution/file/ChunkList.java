package io.mycelium.distribution.file;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/** A file beside a stored one with an entry for each of its chunks, one after the other. */
record ChunkList(Path path) {
  /** The list of SHA-256 digests. Versions before 0.4.0 have stored it for every large file. */
  static ChunkList digests(Path stored) {
    return new ChunkList(Path.of(stored + ".chunks"));
  }

  /** The list of {@linkplain FileChunks#checksum checksums}. */
  static ChunkList checksums(Path stored) {
    return new ChunkList(Path.of(stored + ".sums"));
  }

  boolean exists() {
    return Files.exists(path);
  }

  /** The entries; none if the list is missing. */
  byte[] read() {
    try {
      return exists() ? Files.readAllBytes(path) : new byte[0];
    } catch (IOException e) {
      throw FileStoreException.io("read " + path.getFileName(), e);
    }
  }

  /** Replaces the list through a new draft, unless it has these entries or there are none. */
  void write(byte[] entries, Supplier<Path> drafts) throws IOException {
    if (entries.length > 0 && !Arrays.equals(read(), entries)) {
      Path draft = drafts.get();
      DurableFile.write(draft, entries);
      AtomicFile.rename(draft, path);
    }
  }
}
