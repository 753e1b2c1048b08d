package io.mycelium.distribution.source;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes bundles and their release log into a folder that any web server can serve.
 *
 * <p>Writers take turns through a file lock. Each file is replaced in one step, a bundle before the
 * log that names it, and the log only grows. So readers need no lock, and a writer may be killed at
 * any moment.
 */
public final class ReleaseFolder extends ReleaseTarget {
  private static final String LOCK = ".releases.lock";
  private static final Logger LOG = LoggerFactory.getLogger(ReleaseFolder.class);

  /**
   * Closing any channel of a file drops the locks of the whole process, so its threads take turns
   * first. A literal is one object in all class loaders, of which a Maven build has several.
   */
  private static final Object THREADS = "io.mycelium.distribution.source.ReleaseFolder";

  private final Path folder;
  private final Path logFile;

  /** A folder that is made when it is first written. */
  public ReleaseFolder(Path folder) {
    this.folder = folder.toAbsolutePath().normalize();
    this.logFile = this.folder.resolve(StatementFile.NAME);
  }

  /** Whether this folder is the other one, or lies in it. */
  public boolean isBelow(Path other) {
    return folder.startsWith(other.toAbsolutePath().normalize());
  }

  @Override
  public Optional<ReleaseLog> log() {
    try {
      return Files.notExists(logFile)
          ? Optional.empty()
          : Optional.of(StatementFile.read(logFile, StatementFile.firstKey(logFile).id()));
    } catch (IOException | VerificationException | IllegalArgumentException e) {
      throw new SourceException(
          "%s can't be read: %s; if it is damaged, restore its latest copy".formatted(logFile, e),
          e);
    }
  }

  @Override
  Appended change(Function<Optional<ReleaseLog>, Change> decision) {
    return locked(
        () -> {
          Change change = decision.apply(log());
          if (change.beginning() != null) {
            write(change.beginning(), () -> {});
          }
          if (change.bundle() != null) {
            new DirectoryTarget(folder).put(change.bundle().layout(), change.bundle().file());
          }
          if (change.after().fresh()) {
            write(change.after().log(), () -> {});
          }
          return change.after();
        });
  }

  @Override
  boolean hasBundles() {
    return files().stream().anyMatch(file -> file.toString().endsWith(BundleFiles.ENDING));
  }

  /**
   * Stores a fleet's log, which must extend the one that is here.
   *
   * @param bundles puts the log's bundles; not called if the log is refused
   */
  public void export(ReleaseLog log, Consumer<BundleTarget> bundles) {
    locked(
        () -> {
          write(log, () -> bundles.accept(new DirectoryTarget(folder)));
          return log;
        });
  }

  private void write(ReleaseLog log, Runnable beforeItAppears) throws IOException {
    AtomicFile.replaceShared(
        logFile,
        draft -> {
          StatementFile.write(log, draft);
          DurableFile.force(draft);
          long differsAt = Files.exists(logFile) ? Files.mismatch(logFile, draft) : -1;
          if (differsAt >= 0 && differsAt < Files.size(logFile)) {
            throw new SourceException(
                "%s has statements that this log lacks: name another folder, or delete that file if nobody needs them"
                    .formatted(logFile));
          }
          beforeItAppears.run();
          // The bundles are on disk before the log that names them.
          DurableFile.force(folder);
        });
    DurableFile.force(folder);
  }

  @FunctionalInterface
  private interface Work<T> {
    T run() throws IOException;
  }

  private <T> T locked(Work<T> work) {
    synchronized (THREADS) {
      try (FileChannel lock = FileChannel.open(lockFile(), StandardOpenOption.WRITE);
          var _ = lock.lock()) {
        for (Path file : files()) {
          if (AtomicFile.isAbandoned(file) && isOurs(file)) {
            Files.deleteIfExists(file);
          }
        }
        return work.run();
      } catch (IOException e) {
        throw new SourceException(
            "%s can't be written: %s; it is safe to repeat the command".formatted(folder, e), e);
      }
    }
  }

  /** Taking a lock needs the right to write its file, so all who may write the folder get that. */
  private Path lockFile() throws IOException {
    Path file = Files.createDirectories(folder).resolve(LOCK);
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException ofEarlierWriter) {
      return file;
    }
    try {
      PosixFileAttributes ofFolder = Files.readAttributes(folder, PosixFileAttributes.class);
      Set<PosixFilePermission> rights = new HashSet<>(ofFolder.permissions());
      rights.removeAll(PosixFilePermissions.fromString("--x--x--x"));
      Files.setPosixFilePermissions(file, rights);
      Files.getFileAttributeView(file, PosixFileAttributeView.class).setGroup(ofFolder.group());
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} did not get the rights of its folder: {}", file, e.toString());
    }
    return file;
  }

  private static boolean isOurs(Path draft) {
    return String.valueOf(draft.getFileName())
        .matches("(.+\\.bundle|.+\\.pieces|releases\\.log)\\..+");
  }

  private List<Path> files() {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (IOException e) {
      throw new SourceException("%s can't be read: %s".formatted(folder, e), e);
    }
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
