package io.mycelium.benchmarks.release;

import io.mycelium.benchmarks.fixture.DistantRegistry;
import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.source.DeltaSource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A node's download from a registry with latency, beside {@code curl} of the same blob. */
@Command(
    name = "source",
    description = "Measures a download from a registry with 30 ms of latency against curl.",
    mixinStandardHelpOptions = true)
public final class SourceBench implements Callable<Integer> {
  private static final String BENCH = "source";
  private static final Duration LATENCY = Duration.ofMillis(30);
  private static final double MAX_RATIO = 1.3;
  private static final int MAX_REQUESTS = 10;
  private static final int MAX_MEBIBYTES = 1024;
  private static final double NANOS_PER_MS = 1e6;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--sizes",
      paramLabel = "MIB",
      split = ",",
      defaultValue = "16,256",
      description = "Sizes of the bundles in MiB (default: ${DEFAULT-VALUE}).")
  private List<Integer> sizes = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    if (sizes.stream().anyMatch(size -> size < 1 || size > MAX_MEBIBYTES)) {
      throw new RunFailedException(
          "--sizes %s is not within 1 to %d".formatted(sizes, MAX_MEBIBYTES));
    }
    List<Row> rows = new ArrayList<>();
    for (int size : sizes) {
      Path folder = Files.createTempDirectory("mycelium-source");
      try {
        int megabytes = Math.ceilDiv(size << 20, 1_000_000);
        LargeBundle bundle = LargeBundle.create(options.home(), folder, megabytes);
        rows.addAll(measure(size + " MiB", bundle, rounds, progress));
      } finally {
        FileTree.delete(folder);
      }
    }
    return rows;
  }

  private static List<Row> measure(
      String size, LargeBundle bundle, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    VerifiedManifest manifest = bundle.verified();
    List<Double> ours = new ArrayList<>();
    List<Double> curl = new ArrayList<>();
    int toRegistry = 0;
    int toStorage = 0;
    try (DistantRegistry registry =
        new DistantRegistry(bundle.file(), ContentLayout.of(manifest.manifest()).root(), LATENCY)) {
      // Round 0 warms up.
      for (int round = 0; round <= rounds; round++) {
        ours.add(download(registry, manifest, bundle.folder().resolve("cache"), round));
        toRegistry = Math.max(toRegistry, registry.takeRegistryRequests());
        toStorage = Math.max(toStorage, registry.takeStorageRequests());
        curl.add(curl(registry, bundle));
        var _ = registry.takeRegistryRequests() + registry.takeStorageRequests();
        progress.println("%s: round %d of %d".formatted(size, round, rounds));
        progress.flush();
      }
    }
    Samples times = Samples.of(ours.subList(1, ours.size()));
    double baseline = Samples.of(curl.subList(1, curl.size())).median();
    List<Row> rows = new ArrayList<>();
    Row.Compared compared = new Row.Compared("ms", times.median(), baseline);
    rows.add(Row.limitedRatio(BENCH, size + " against curl", compared, MAX_RATIO));
    rows.addAll(Row.spread(BENCH, size, "ms", times));
    rows.add(Row.limited(BENCH, size + ", to the registry", "requests", toRegistry, MAX_REQUESTS));
    rows.add(Row.information(BENCH, size + ", to the storage", "requests", toStorage));
    return rows;
  }

  /** From the first request until the bundle is verified and durable in an empty cache. */
  private static double download(
      DistantRegistry registry, VerifiedManifest manifest, Path folder, int seed)
      throws IOException {
    SourceSettings settings =
        new SourceSettings(
            registry.repository(),
            Optional.empty(),
            Optional.empty(),
            Set.of("127.0.0.1"),
            Optional.empty());
    try (ComponentDiskCache cache = new ComponentDiskCache(folder, CacheLimits.defaults())) {
      Source source =
          new DeltaSource(Sources.open(settings), cache::contentsLike, System::nanoTime);
      ComponentDistributionClient client =
          new ComponentDistributionClient(
              cache, TransferLimits.defaults(), new SplittableRandom(seed), System::nanoTime);
      long begun = System.nanoTime();
      var _ = client.download(manifest, List.of(), List.of(source), Progress.NONE);
      return (System.nanoTime() - begun) / NANOS_PER_MS;
    } finally {
      FileTree.delete(folder);
    }
  }

  private static double curl(DistantRegistry registry, LargeBundle bundle)
      throws IOException, InterruptedException {
    Path copy = bundle.folder().resolve("copy");
    ProcessBuilder command =
        new ProcessBuilder(
                "curl", "-q", "-fsSL", "--noproxy", "*", "-o", copy.toString(), registry.blob())
            .inheritIO();
    long begun = System.nanoTime();
    int exit;
    try {
      exit = command.start().waitFor();
    } catch (IOException e) {
      throw new RunFailedException("curl can't be started; install it", e);
    }
    double millis = (System.nanoTime() - begun) / NANOS_PER_MS;
    if (exit != 0 || Files.mismatch(copy, bundle.file()) >= 0) {
      throw new RunFailedException("curl did not fetch the blob; its exit code is " + exit);
    }
    Files.delete(copy);
    return millis;
  }
}
