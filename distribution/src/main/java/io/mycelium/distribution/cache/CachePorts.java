package io.mycelium.distribution.cache;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The ports of a cache.
 *
 * @param freeSpace reports the disk's free space
 * @param extents gives the storage sharing of a folder's file system
 * @param nanos a monotonic clock in nanoseconds
 * @param clock times the arrival and use of bundles, also across restarts
 * @param keeping the inputs of retention decisions
 * @param behind forces data to disk while a download goes on, and deletes trees
 */
public record CachePorts(
    FreeSpace freeSpace,
    Function<Path, Extents> extents,
    LongSupplier nanos,
    InstantSource clock,
    RetentionPorts keeping,
    Executor behind) {
  /** The system's disk and clocks. */
  public static CachePorts ofSystem(RetentionPorts keeping) {
    return new CachePorts(
        FreeSpace.ofFileSystem(),
        Extents::ofFileSystem,
        System::nanoTime,
        InstantSource.system(),
        keeping,
        force -> Thread.ofPlatform().daemon().name("cache-force").start(force));
  }
}
