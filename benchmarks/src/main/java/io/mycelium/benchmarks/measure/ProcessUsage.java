package io.mycelium.benchmarks.measure;

import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The resources that a process has used so far, as Linux reports them.
 *
 * @param proportionalBytes resident memory, with each shared page divided among its users
 * @param compilerSeconds the part of the processor time that the JIT compiler's threads have used
 * @param writtenBytes to sockets and files, with TLS and without TCP headers
 * @param storedBytes the bytes of files that it has changed on a disk
 */
public record ProcessUsage(
    double residentBytes,
    double proportionalBytes,
    double processorSeconds,
    double compilerSeconds,
    double writtenBytes,
    double storedBytes) {
  private static final int KIB = 1024;
  private static final Duration PEAK_POLL = Duration.ofMillis(50);

  /** The mean of these processes. */
  public static ProcessUsage mean(List<Long> pids) throws IOException {
    double resident = 0;
    double proportional = 0;
    double processor = 0;
    double compiler = 0;
    double written = 0;
    double stored = 0;
    for (long pid : pids) {
      Path process = Path.of("/proc", Long.toString(pid));
      processor +=
          ProcessHandle.of(pid)
                  .flatMap(handle -> handle.info().totalCpuDuration())
                  .orElseThrow(() -> new RunFailedException("process %d has ended".formatted(pid)))
                  .toNanos()
              / 1e9;
      compiler += compilerNanos(process) / 1e9;
      resident += KIB * field(process.resolve("smaps_rollup"), "Rss:");
      proportional += KIB * field(process.resolve("smaps_rollup"), "Pss:");
      written += field(process.resolve("io"), "wchar:");
      stored += field(process.resolve("io"), "write_bytes:");
    }
    int count = pids.size();
    return new ProcessUsage(
        resident / count,
        proportional / count,
        processor / count,
        compiler / count,
        written / count,
        stored / count);
  }

  /** The most resident memory that a process has had, as last read before its end. */
  public static CompletableFuture<Double> peakBytes(Process process) {
    Path status = Path.of("/proc", Long.toString(process.pid()), "status");
    return CompletableFuture.supplyAsync(
        () -> {
          double peak = 0;
          try {
            do {
              peak = KIB * field(status, "VmHWM:");
            } while (!process.waitFor(PEAK_POLL));
            return peak;
          } catch (IOException | RunFailedException ended) {
            return peak;
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return peak;
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  private static long compilerNanos(Path process) throws IOException {
    long nanos = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        nanos += nanosIfCompiler(thread);
      }
    }
    return nanos;
  }

  private static long nanosIfCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains("CompilerThre")
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
          : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  private static double field(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> Double.parseDouble(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow(() -> new RunFailedException("%s has no field %s".formatted(file, name)));
  }
}
