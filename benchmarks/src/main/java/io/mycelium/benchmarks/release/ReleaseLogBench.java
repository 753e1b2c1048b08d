package io.mycelium.benchmarks.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The size of a long release log, its heap, and the time that a node takes to verify it. */
@Command(
    name = "release-log",
    description = "Measures a release log with many signed publications, once.",
    mixinStandardHelpOptions = true)
public final class ReleaseLogBench implements Callable<Integer> {
  private static final String BENCH = "release-log";
  private static final double MIB = 1 << 20;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--publications",
      paramLabel = "N",
      description = "Publications by one key (default: 3000).")
  private int publications = 3_000;

  private final SigningKey root = SigningKey.generate(new SecureRandom());
  private final SigningKey publisher = SigningKey.generate(new SecureRandom());

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (publications < 1) {
      throw new IllegalArgumentException(
          "--publications is %d; use 1 or more".formatted(publications));
    }
    return options.run((rounds, progress) -> measure(progress));
  }

  private List<Row> measure(PrintWriter progress) throws IOException {
    PreparedBundle empty = EmptyBundle.in(options.home()).prepared();
    ReleaseStatement delegation =
        new ReleaseStatement.Delegate(NamePattern.ALL, publisher.publicKeys());
    Path folder = Files.createTempDirectory("mycelium-release-log");
    StatementStore store = StatementStore.open(folder);
    // The store writes a statement only if it has all earlier ones.
    ReleaseLog log =
        ReleaseLog.rootedIn(root.publicKeys())
            .replayed(SignedStatement.sign(delegation, root.id(), root), store);
    long heapBefore = usedHeap();
    long bytes = 0;
    long nanos = 0;
    try {
      for (int i = 1; i <= publications; i++) {
        SignedStatement signed =
            publication(empty, i, publisher, root.id(), folder.resolve("release.bundle"));
        bytes += signed.cose().length;
        long begun = System.nanoTime();
        log = log.replayed(signed, store);
        nanos += System.nanoTime() - begun;
        if (i % 1_000 == 0) {
          progress.println("%d of %d publications".formatted(i, publications));
          progress.flush();
        }
      }
    } catch (VerificationException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()));
    } finally {
      FileTree.delete(folder);
    }
    long heap = usedHeap() - heapBefore;
    long releases = log.components().stream().map(log::releases).mapToLong(List::size).sum();
    return List.of(
        Row.information(BENCH, "releases in the log", "releases", (double) releases),
        Row.beside(BENCH, "heap of one copy, by the statements", "MiB", heap / MIB, bytes / MIB),
        Row.information(BENCH, "verifying the log", "s", nanos / 1e9));
  }

  /** One of many publications of 100 components; the bundle is written to the file and deleted. */
  public static SignedStatement publication(
      PreparedBundle empty, int number, SigningKey publisher, KeyId log, Path file)
      throws IOException {
    Declaration declaration =
        Declaration.of(
            new ComponentId("acme.c" + number % 100),
            new Version(1, number, 0, ""),
            empty.declaration().mainClass(),
            empty.declaration().moduleName());
    var _ = new PreparedBundle(declaration, empty.files()).sign(publisher, file);
    try (BundleReader reader = BundleReader.open(file)) {
      var verified = ComponentSignatureVerifier.verify(reader.envelope(), publisher.publicKeys());
      return SignedStatement.sign(ReleaseStatement.Publish.of(verified), log, publisher);
    } finally {
      Files.delete(file);
    }
  }

  private static long usedHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
