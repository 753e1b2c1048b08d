package io.mycelium.benchmarks.journal;

import io.mycelium.audit.proof.Verdict;
import io.mycelium.audit.proof.Verifier;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The time that {@code audit verify} takes for each event of an export, on its one thread. */
final class ExportVerification {
  /** 200,000 events a second. */
  private static final double MAX_MICROS = 5;

  private ExportVerification() {}

  /** Exports the fleet's log, and ends its node. */
  static Row measure(TemporaryFleet fleet, int rounds, PrintWriter progress)
      throws InterruptedException {
    progress.printf("exporting%n").flush();
    Path file = fleet.file("log.export");
    fleet.run("audit", "export", file.toString());
    fleet.endNode();
    List<Double> micros = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      progress.printf("verifying, round %d of %d%n", round, rounds).flush();
      long begun = System.nanoTime();
      Verdict verdict = Verifier.ofFile(file, _ -> {});
      micros.add((System.nanoTime() - begun) / 1e3 / verdict.events());
      if (verdict.fault() != null) {
        throw new RunFailedException("the export does not verify: " + verdict.fault());
      }
    }
    return Row.limited(
        LogBench.BENCH,
        "audit verify of an export, for each event",
        "us",
        Samples.of(micros).median(),
        MAX_MICROS);
  }
}
