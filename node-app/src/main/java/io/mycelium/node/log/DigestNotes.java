package io.mycelium.node.log;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The digests of an attempt's files that the fleet may have although no event names them. An
 * erasure asks for them. The notes lie among the finished logs, and expire like those. Blocks.
 */
public final class DigestNotes {
  private final Path folder;

  DigestNotes(Path folder) {
    this.folder = folder;
  }

  /** Notes a file. */
  public synchronized void add(LeaseHolder attempt, Digest file) {
    write(attempt, Stream.concat(read(attempt).stream(), Stream.of(file)).distinct().toList());
  }

  void addContentOf(LeaseHolder attempt, Path file) throws IOException {
    MessageDigest hash = Digest.sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), hash)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    add(attempt, Digest.ofRaw(hash.digest()));
  }

  /** Forgets these files, and returns the others. */
  public synchronized List<Digest> remove(LeaseHolder attempt, Collection<Digest> files) {
    List<Digest> noted = read(attempt);
    List<Digest> left = noted.stream().filter(each -> !files.contains(each)).toList();
    if (left.size() < noted.size()) {
      write(attempt, left);
    }
    return left;
  }

  private Path path(LeaseHolder attempt) {
    return folder.resolve(LogFolder.name(attempt) + ".digests");
  }

  private List<Digest> read(LeaseHolder attempt) {
    try {
      return Files.exists(path(attempt))
          ? Files.readAllLines(path(attempt)).stream()
              // A power loss may have damaged the note.
              .filter(line -> line.matches("[0-9a-f]{64}"))
              .map(Digest::new)
              .toList()
          : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(LeaseHolder attempt, List<Digest> files) {
    try {
      if (files.isEmpty()) {
        Files.deleteIfExists(path(attempt));
      } else {
        Files.createDirectories(folder);
        List<String> lines = files.stream().map(Digest::hex).toList();
        AtomicFile.replace(path(attempt), draft -> Files.write(draft, lines));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
