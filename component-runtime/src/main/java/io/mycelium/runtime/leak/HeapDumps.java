package io.mycelium.runtime.leak;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Writes and analyzes heap dumps of this JVM, one at a time. A dump contains all of the node's
 * data, secrets included, so only the owner can read its folder, and it is deleted right after the
 * analysis. A dump that a killed node has left is deleted at the next start.
 */
public final class HeapDumps implements LeakPaths, RetainedHeap, AutoCloseable {
  /** The most loaders of one search. */
  static final int MAX_LOADERS = 64;

  /** References of four bytes take eight in a dump, and headers of eight take 25. */
  private static final int DUMPED_PER_HEAP_BYTE = 2;

  private final Path folder;
  private final LeakLimits limits;
  private final LongSupplier nanos;
  private final HeapWalk walk;
  private boolean searching;
  private boolean closed;
  private final Map<Purpose, Long> lastNanos = new EnumMap<>(Purpose.class);

  /**
   * Each purpose has its own interval, so that a measurement does not delay the search for a leak.
   */
  private enum Purpose {
    SEARCH,
    MEASUREMENT
  }

  /**
   * Deletes the leftovers in the folder.
   *
   * @param folder a folder for dumps only
   * @param nanos a monotonic clock
   */
  public HeapDumps(Path folder, LeakLimits limits, LongSupplier nanos) {
    this.folder = folder;
    this.limits = limits;
    this.nanos = nanos;
    this.walk =
        new HeapWalk(folder.resolve("paths.txt"), limits.walk(), limits.walkHeapMegabytes());
    try {
      OwnFolder.open(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<LeakPaths.Answer> find(List<Long> loaders) {
    return dumped(Purpose.SEARCH, loaders.stream().limit(MAX_LOADERS).map(String::valueOf).toList())
        .thenApply(
            walk ->
                switch (walk) {
                  case HeapWalk.Answer.Lines(var lines) ->
                      new LeakPaths.Answer.Paths(byLoader(lines, text -> text));
                  case HeapWalk.Answer.Failed(String reason) -> new LeakPaths.Answer.NoDump(reason);
                });
  }

  @Override
  public CompletableFuture<RetainedHeap.Answer> measure() {
    return dumped(Purpose.MEASUREMENT, List.of(HeapWalkMain.RETAINED))
        .thenApply(
            walk ->
                switch (walk) {
                  case HeapWalk.Answer.Lines(var lines) ->
                      new RetainedHeap.Answer.Sizes(byLoader(lines, Long::valueOf));
                  case HeapWalk.Answer.Failed(String reason) ->
                      new RetainedHeap.Answer.NoDump(reason);
                });
  }

  private static <T> Map<Long, T> byLoader(
      Map<String, String> lines, Function<String, ? extends T> value) {
    Map<Long, T> found = new HashMap<>();
    lines.forEach((loader, text) -> found.put(Long.valueOf(loader), value.apply(text)));
    return found;
  }

  private CompletableFuture<HeapWalk.Answer> dumped(Purpose purpose, List<String> question) {
    Optional<String> refusal = begin(purpose);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(new HeapWalk.Answer.Failed(refusal.get()));
    }
    CompletableFuture<HeapWalk.Answer> answer = new CompletableFuture<>();
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("leak-paths")
            .inheritInheritableThreadLocals(false)
            .unstarted(() -> answer.complete(search(question)));
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    thread.start();
    return answer;
  }

  private synchronized Optional<String> begin(Purpose purpose) {
    if (closed) {
      return Optional.of("the node is shutting down");
    }
    if (searching) {
      return Optional.of("another dump is being analysed");
    }
    long now = nanos.getAsLong();
    Long last = lastNanos.get(purpose);
    if (last != null && now - last < limits.interval().toNanos()) {
      return Optional.of(
          "the last dump was %d s ago, the limit is one every %d s"
              .formatted(Duration.ofNanos(now - last).toSeconds(), limits.interval().toSeconds()));
    }
    searching = true;
    lastNanos.put(purpose, now);
    return Optional.empty();
  }

  private HeapWalk.Answer search(List<String> question) {
    Path dump = folder.resolve("leak.hprof");
    try {
      Optional<String> refusal = tooLarge();
      if (refusal.isPresent()) {
        return new HeapWalk.Answer.Failed(refusal.get());
      }
      // A search for holders follows a forced collection, so there is little garbage. A dump of
      // only the live objects would force another one, and the analysis visits only those anyway.
      boolean liveOnly = question.contains(HeapWalkMain.RETAINED);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpHeap(dump.toString(), liveOnly);
      long size = Files.size(dump);
      if (size > limits.maxDumpBytes()) {
        return new HeapWalk.Answer.Failed(
            "it has %d bytes, limit %d".formatted(size, limits.maxDumpBytes()));
      }
      return walk.of(dump, question);
    } catch (IOException | RuntimeException e) {
      return new HeapWalk.Answer.Failed("it has failed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new HeapWalk.Answer.Failed("the node is shutting down");
    } finally {
      delete(dump);
      synchronized (this) {
        searching = false;
      }
    }
  }

  private static long expectedBytes() {
    Runtime runtime = Runtime.getRuntime();
    return DUMPED_PER_HEAP_BYTE * (runtime.totalMemory() - runtime.freeMemory());
  }

  private Optional<String> tooLarge() throws IOException {
    long expected = expectedBytes();
    if (expected > limits.maxDumpBytes()) {
      // Garbage counts as used, and only a collection tells how much of it there is.
      System.gc();
      expected = expectedBytes();
    }
    if (expected > limits.maxDumpBytes()) {
      return Optional.of(
          "the dump may have %d bytes, limit %d".formatted(expected, limits.maxDumpBytes()));
    }
    FileStore disk = Files.getFileStore(folder);
    long room = disk.getUsableSpace() - limits.keepFreeBytes();
    if (expected > room) {
      return Optional.of(
          "it may need %d bytes, and the disk has %d available"
              .formatted(expected, Math.max(0, room)));
    }
    return Optional.empty();
  }

  private static void delete(Path dump) {
    try {
      Files.deleteIfExists(dump);
    } catch (IOException e) {
      // The next search can't write its dump then, and says so.
      dump.toFile().deleteOnExit();
    }
  }

  /** Ends a running child JVM. */
  @Override
  public synchronized void close() {
    closed = true;
    walk.close();
  }
}
