package io.mycelium.benchmarks.release;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.MerkleProof;
import io.mycelium.distribution.MerkleTree;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The cost of verifying a release: its manifest, both signatures, and its place in the log. */
@Command(
    name = "verify",
    description = "Measures verifying a manifest of 500 chunks and its inclusion proof.",
    mixinStandardHelpOptions = true)
public final class VerifyBench implements Callable<Integer> {
  private static final String BENCH = "verify";
  private static final double MAX_MS = 1;
  private static final int TIMES = 5_000;
  private static final int CONTENT_BYTES = 31 << 20;
  private static final int STATEMENTS = 10_000;
  private static final double NANOS_PER_MS = 1e6;
  private static final int PERCENT = 100;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  @Mixin private final BenchOptions options = new BenchOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress) throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    TrustView trust = TrustView.of(NamePattern.ALL, key.publicKeys());
    byte[] envelope = envelope(key);
    MerkleTree log = MerkleTree.EMPTY;
    for (int i = 1; i < STATEMENTS; i++) {
      log = log.plus(ByteBuffer.allocate(Integer.BYTES).putInt(i).array());
    }
    log = log.plus(envelope);
    Digest root = log.root();
    List<Digest> path = log.inclusionProof(STATEMENTS - 1);
    List<Double> medians = new ArrayList<>();
    List<Double> worst = new ArrayList<>();
    List<Double> processor = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      double[] millis = new double[TIMES];
      long processorBegun = THREADS.getCurrentThreadCpuTime();
      for (int i = 0; i < TIMES; i++) {
        long begun = System.nanoTime();
        ComponentSignatureVerifier.verify(envelope, trust);
        if (!MerkleProof.includes(envelope, STATEMENTS - 1, STATEMENTS, root, path)) {
          throw new RunFailedException("the proof of the release is wrong");
        }
        millis[i] = (System.nanoTime() - begun) / NANOS_PER_MS;
      }
      double processorNanos = THREADS.getCurrentThreadCpuTime() - processorBegun;
      Arrays.sort(millis);
      // The first one warms up.
      if (round > 0) {
        medians.add(millis[TIMES / 2]);
        worst.add(millis[TIMES - TIMES / PERCENT]);
        processor.add(processorNanos / TIMES / NANOS_PER_MS);
        progress.println("round %d of %d".formatted(round, rounds));
        progress.flush();
      }
    }
    List<Row> rows =
        new ArrayList<>(
            Row.limited(BENCH, "accept a manifest, p99", "ms", Samples.of(worst), MAX_MS));
    rows.addAll(
        List.of(
            Row.information(BENCH, "accept a manifest, median", "ms", Samples.of(medians).median()),
            Row.information(
                BENCH, "accept a manifest, processor time", "ms", Samples.of(processor).median()),
            Row.information(BENCH, "envelope", "KiB", envelope.length / 1024.0)));
    return rows;
  }

  private byte[] envelope(SigningKey key) throws IOException {
    PreparedBundle empty = EmptyBundle.in(options.home()).prepared();
    Path folder = Files.createTempDirectory("mycelium-verify");
    try {
      byte[] content = new byte[CONTENT_BYTES];
      new SplittableRandom(1).nextBytes(content);
      Map<String, Path> files = new LinkedHashMap<>(empty.files());
      files.put("ballast.bin", Files.write(folder.resolve("ballast.bin"), content));
      Path bundle = folder.resolve("large.bundle");
      var _ = new PreparedBundle(empty.declaration(), files).sign(key, bundle);
      try (BundleReader reader = BundleReader.open(bundle)) {
        return reader.envelope();
      }
    } finally {
      FileTree.delete(folder);
    }
  }
}
