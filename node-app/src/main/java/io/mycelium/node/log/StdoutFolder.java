package io.mycelium.node.log;

import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The standard outputs of attempts without a result, until the fleet has them. Blocks. */
public final class StdoutFolder {
  private static final Logger LOG = LoggerFactory.getLogger(StdoutFolder.class);

  private final Path root;
  private final long maxRefusedBytes;
  private final Predicate<File> waitsForLog;
  private volatile @Nullable LeaseHolder storing;

  StdoutFolder(Path root, long maxRefusedBytes, Predicate<File> waitsForLog) {
    this.root = root;
    this.maxRefusedBytes = maxRefusedBytes;
    this.waitsForLog = waitsForLog;
  }

  void add(LeaseHolder attempt, Path stdout) {
    try {
      Path target = Files.createDirectories(root).resolve(LogFolder.name(attempt));
      Files.move(stdout, target, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.warn("of the standard output of {}, only its log is kept: {}", attempt, e.toString());
    }
  }

  /**
   * Hands over each file whose log is recorded, and deletes it. One caller.
   *
   * @throws FileStoreException the last one of {@code keep}; its file is left for the next call
   */
  public void handOver(BiConsumer<LeaseHolder, Path> keep) {
    FileStoreException failure = null;
    for (File file : files()) {
      LeaseHolder attempt = LogFolder.attemptOf(file.getName());
      storing = attempt;
      try {
        if (attempt != null && !waitsForLog.test(file) && file.exists()) {
          keep.accept(attempt, file.toPath());
          delete(attempt);
        }
      } catch (FileStoreException e) {
        failure = e;
        dropIfOverLimit(file, e);
      } finally {
        storing = null;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Files that the fleet has no room for must not fill this node's disk. */
  private void dropIfOverLimit(File file, FileStoreException refusal) {
    if (refusal.reason() != FileStoreException.Reason.UNAVAILABLE
        && files().stream().mapToLong(File::length).sum() > maxRefusedBytes
        && file.delete()) {
      LOG.warn(
          "the standard output of {} exceeds mycelium.logs.max-total-size, and only its log is kept: {}",
          file.getName(),
          refusal.getMessage());
    }
  }

  private List<File> files() {
    return List.of(Objects.requireNonNullElse(root.toFile().listFiles(), new File[0]));
  }

  /** Fails while the file is being stored, because its digest is not known yet. */
  void erase(LeaseHolder attempt) throws IOException {
    delete(attempt);
    if (attempt.equals(storing)) {
      throw new IOException("the standard output of %s is being stored".formatted(attempt));
    }
  }

  private void delete(LeaseHolder attempt) {
    try {
      Files.deleteIfExists(root.resolve(LogFolder.name(attempt)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
