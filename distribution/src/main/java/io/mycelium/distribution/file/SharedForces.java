package io.mycelium.distribution.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * A group commit: callers that arrive while the disk is busy share the next force. One that finds
 * the disk idle waits for nobody. Thread-safe.
 */
final class SharedForces {
  /** A file system merges a few parallel forces by itself, and waiting would only delay them. */
  static final int AT_ONCE = 4;

  /** Forces the paths of several callers. */
  @FunctionalInterface
  interface Disk {
    /** Each caller has opened one of {@code opened} before it wrote. */
    void force(List<Path> paths, List<FolderForce> opened) throws IOException;
  }

  private record Request(List<Path> paths, FolderForce opened, CompletableFuture<Void> done) {}

  private final Disk disk;
  private final Predicate<FolderForce> mayShare;
  private final List<Request> waiting = new ArrayList<>();
  private int running;
  private boolean wasBusy;

  /** {@code mayShare} tells whether a group would cost less than the forces of its callers. */
  SharedForces(Disk disk, Predicate<FolderForce> mayShare) {
    this.mayShare = mayShare;
    this.disk = disk;
  }

  /** Whether a caller has ever found the disk busy. */
  synchronized boolean wasBusy() {
    return wasBusy;
  }

  /** Returns once a force that began after this call has covered the paths. */
  void force(List<Path> paths, FolderForce opened) throws IOException {
    if (isBusy() && !mayShare.test(opened)) {
      disk.force(paths, List.of(opened));
      return;
    }
    Request request = new Request(paths, opened, new CompletableFuture<>());
    if (mayStart(request)) {
      try {
        disk.force(paths, List.of(opened));
      } finally {
        startNext();
      }
      return;
    }
    try {
      // An interrupt does not end the wait, since the group uses this caller's drafts.
      request.done().join();
    } catch (CompletionException e) {
      throw new IOException("the disk has not kept what was written: " + e.getCause(), e);
    }
  }

  private synchronized boolean isBusy() {
    wasBusy = wasBusy || running == AT_ONCE;
    return running == AT_ONCE;
  }

  private synchronized boolean mayStart(Request request) {
    if (running == AT_ONCE) {
      waiting.add(request);
      return false;
    }
    running++;
    return true;
  }

  /** A group has a thread of its own, so that the interrupt of one caller can't fail the others. */
  private synchronized void startNext() {
    if (waiting.isEmpty()) {
      running--;
      return;
    }
    List<Request> group = List.copyOf(waiting);
    waiting.clear();
    Thread.startVirtualThread(() -> force(group));
  }

  private void force(List<Request> group) {
    try {
      disk.force(
          group.stream().flatMap(each -> each.paths().stream()).distinct().toList(),
          group.stream().map(Request::opened).toList());
      group.forEach(each -> each.done().complete(null));
    } catch (IOException | RuntimeException | Error e) {
      group.forEach(each -> each.done().completeExceptionally(e));
    } finally {
      startNext();
    }
  }
}
