package io.mycelium.runtime.exec;

import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tests whether a node can mount overlays, before it has any image. The first answer stays, since a
 * loaded image keeps the way in which it is mounted.
 */
public final class WritableImages {
  /** A test may wait for the disk, and must not hold up the node's other capabilities. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private final Sandbox sandbox;
  private final Path folder;
  private CompletableFuture<Optional<String>> test =
      CompletableFuture.completedFuture(Optional.empty());

  /** The test creates and deletes the folder, which is on the file system of the attempts. */
  public WritableImages(Sandbox sandbox, Path folder) {
    this.sandbox = sandbox;
    this.folder = folder.toAbsolutePath();
  }

  /**
   * Why images are read-only, or an empty text if they are not. Absent without a sandbox, and until
   * a test has ended. May block for seconds.
   */
  public synchronized Optional<String> remedy() {
    if (sandbox.working() == null || !test.isDone() || test.join().isPresent()) {
      return test.getNow(Optional.empty());
    }
    test =
        CompletableFuture.supplyAsync(
            this::tried, Thread.ofPlatform().daemon().name("overlay-test")::start);
    return test.copy()
        .completeOnTimeout(Optional.empty(), ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private Optional<String> tried() {
    try {
      FileTree.delete(folder);
      Overlay best =
          sandbox.overlay(
              Files.createDirectories(folder.resolve("tree")), folder.resolve("changes"));
      FileTree.delete(folder);
      return Optional.of(best instanceof Overlay.None(String remedy) ? remedy : "");
    } catch (IOException | TimeoutException | RuntimeException saysNothingAboutOverlays) {
      return Optional.empty();
    }
  }
}
