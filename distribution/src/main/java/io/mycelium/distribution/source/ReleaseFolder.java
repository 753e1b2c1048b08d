package io.mycelium.distribution.source;

import io.mycelium.api.Version;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes bundles and their release log into a folder that any web server can serve.
 *
 * <p>Writers take turns through a file lock. Each file is replaced in one step, a bundle before the
 * log that names it, and the log only grows. So readers need no lock, and a writer may be killed at
 * any moment. All calls block, and throw {@link SourceException} for a refusal or a failure.
 */
public final class ReleaseFolder {
  private static final String LOCK = ".releases.lock";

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

  /** The log, verified under the root that it names; empty if there is none yet. */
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

  /** The log; refuses a folder without one. */
  public ReleaseLog requireLog() {
    return log()
        .orElseThrow(
            () ->
                new SourceException(
                    "%s has no %s: name the folder that you have published to"
                        .formatted(folder, StatementFile.NAME)));
  }

  /** Publishes a bundle that replaces no version. */
  public Appended publish(Path bundle, SigningKey key) {
    return publish(bundle, key, null);
  }

  /**
   * Verifies and publishes a bundle file that the key has signed; safe to repeat. The key of the
   * first publication becomes the root of a new log, and may publish all names.
   *
   * @param replaces a version that the same statement yanks
   * @throws VerificationException if the bundle is damaged, or the key has not signed it
   */
  public Appended publish(Path bundle, SigningKey key, @Nullable Version replaces) {
    VerifiedManifest verified = verified(bundle, key);
    ReleaseStatement.Publish statement = ReleaseStatement.Publish.of(verified).replacing(replaces);
    return locked(
        () -> {
          Optional<ReleaseLog> stored = log();
          ReleaseLog before = stored.orElseGet(() -> selfDelegated(key));
          if (replaces != null && before.release(statement.component(), replaces).isEmpty()) {
            throw new SourceException(
                "%s %s was never published to %s, so it can't be replaced"
                    .formatted(statement.component(), replaces, folder));
          }
          Appended after = accepted(before, statement, key);
          if (stored.isEmpty()) {
            // INVARIANT: bundles without a log are never left by a killed writer.
            write(before, () -> {});
          }
          new DirectoryTarget(folder).put(ContentLayout.of(verified.manifest()), bundle);
          return written(after);
        });
  }

  /**
   * Signs and appends a statement other than a publication; safe to repeat. A delegation may begin
   * a new log, whose root is then the signing key.
   */
  public Appended append(ReleaseStatement statement, SigningKey key) {
    if (!(statement instanceof ReleaseStatement.Delegate)) {
      requireLog();
    }
    return locked(() -> written(accepted(log().orElseGet(() -> begun(key)), statement, key)));
  }

  /** Appends a statement that several keys have signed. */
  public Appended append(SignedStatement statement) {
    requireLog();
    return locked(() -> written(accepted(requireLog(), statement)));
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

  private static VerifiedManifest verified(Path bundle, SigningKey key) {
    try (BundleReader reader = BundleReader.open(bundle)) {
      VerifiedManifest verified =
          ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
      reader.verifyContent(verified);
      return verified;
    } catch (IOException e) {
      throw new SourceException("%s can't be read: %s".formatted(bundle, e), e);
    }
  }

  private ReleaseLog selfDelegated(SigningKey key) {
    var everyName = new ReleaseStatement.Delegate(NamePattern.ALL, key.publicKeys());
    return accepted(begun(key), everyName, key).log();
  }

  /** A second log in place of a lost one would undo its revocations for each new reader. */
  private ReleaseLog begun(SigningKey root) {
    if (files().stream().anyMatch(file -> file.toString().endsWith(BundleFiles.ENDING))) {
      throw new SourceException(
          "%s has bundles but no %s: put that file back, or name a folder without bundles to begin a new log"
              .formatted(folder, StatementFile.NAME));
    }
    return ReleaseLog.rootedIn(root.publicKeys());
  }

  private Appended accepted(ReleaseLog log, ReleaseStatement statement, SigningKey key) {
    return accepted(log, SignedStatement.sign(statement, log.firstKey().id(), key));
  }

  private Appended accepted(ReleaseLog log, SignedStatement statement) {
    return switch (log.append(statement)) {
      case Appended appended -> appended;
      case AppendResult.Refused(var reason, String message) ->
          throw new SourceException(
              "the release log in %s refuses this: %s: %s".formatted(folder, reason, message));
    };
  }

  private Appended written(Appended appended) throws IOException {
    if (appended.fresh()) {
      write(appended.log(), () -> {});
    }
    return appended;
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
  private interface Change<T> {
    T run() throws IOException;
  }

  private <T> T locked(Change<T> change) {
    synchronized (THREADS) {
      try (FileChannel lock =
              FileChannel.open(
                  Files.createDirectories(folder).resolve(LOCK),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          var _ = lock.lock()) {
        for (Path file : files()) {
          if (AtomicFile.isAbandoned(file) && isOurs(file)) {
            Files.deleteIfExists(file);
          }
        }
        return change.run();
      } catch (IOException e) {
        throw new SourceException(
            "%s can't be written: %s; it is safe to repeat the command".formatted(folder, e), e);
      }
    }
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
}
