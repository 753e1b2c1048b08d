package io.mycelium.benchmarks.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.benchmarks.fixture.DelayedLink;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.ProcessUsage;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One run of {@link GzipWork} as a job on a new fleet, through the launcher. Times are seconds.
 *
 * @param upload until the fleet has accepted the job
 * @param run from then until the command reports the job's end
 * @param fetch from then until the command has exited
 * @param before the usage of the first node at the start
 * @param after its usage at the end
 * @param commandBytes the most resident memory that the command had
 */
record FilesRun(
    double upload,
    double run,
    double fetch,
    ProcessUsage before,
    ProcessUsage after,
    double commandBytes) {
  private static final Duration ROUND_TRIP = Duration.ofMillis(30);

  private static final int WARM_UPS = 2;

  /** The fleets, by their names on the command line. */
  enum Fleet {
    /** One node. */
    ONE,
    /** One node that has run {@link #WARM_UPS} such jobs over other files. */
    WARM,
    /** One node, with items that sleep. */
    MIXED,
    /** Three nodes of one machine. */
    THREE,
    /** The same on one Cassandra server. */
    CASSANDRA,
    /** A node and a worker. */
    WORKER,
    /** One node, 30 ms away from the client. */
    DISTANT;

    boolean isOneNode() {
      return this == ONE || this == WARM || this == MIXED;
    }
  }

  double seconds() {
    return upload + run + fetch;
  }

  /** {@code home} is the checkout, which has the script for Cassandra. */
  static FilesRun of(Path launcher, Path home, Fleet fleet, GzipWork work, int batch)
      throws IOException, InterruptedException {
    Path folder = Files.createDirectory(work.folder().resolve("fleet"));
    try (BareCassandra store =
            fleet == Fleet.CASSANDRA
                ? BareCassandra.start(home, Files.createDirectory(folder.resolve("cassandra")))
                : null;
        LoopbackMachines machines = LoopbackMachines.sandboxed(folder, launcher)) {
      Path data =
          store != null
              ? machines.local(
                  "--nodes",
                  "3",
                  "--journal",
                  CassandraSettings.read(store.connectionFile()).orElseThrow().address().toString())
              : fleet == Fleet.WORKER
                  ? machines.found()
                  : machines.local("--nodes", fleet == Fleet.THREE ? "3" : "1");
      if (fleet == Fleet.WORKER) {
        var _ = machines.joinWorker("");
      }
      var _ = machines.run(List.of("publish", work.program().toString(), "--data=" + data));
      WardenState.NodeState node = WardenState.read(data).orElseThrow().nodes().getFirst();
      ProcessBuilder job =
          machines.process(
              List.of(
                  "run",
                  GzipWork.COMPONENT,
                  "main",
                  "--each=in/*",
                  "--output-dir=out",
                  "-o",
                  "json"));
      if (batch > 0) {
        job.command(Stream.concat(job.command().stream(), Stream.of("--batch=" + batch)).toList());
      }
      job.environment().put("MYCELIUM_DATA", data.toString());
      job.environment()
          .put("MYCELIUM_TOKEN", FleetDirectory.open(data).orElseThrow().client().token());
      try (DelayedLink link = new DelayedLink(URI.create(node.http()), ROUND_TRIP)) {
        if (fleet == Fleet.DISTANT) {
          job.environment().put("MYCELIUM_URL", link.url());
        }
        for (int number = 1; fleet == Fleet.WARM && number <= WARM_UPS; number++) {
          Path own = Files.createDirectory(folder.resolve("warm-up-" + number));
          GzipWork other = new GzipWork(own, work.files() + number, false);
          other.write();
          var _ = timed(job, other, node.pid());
        }
        return timed(job, work, node.pid());
      }
    } finally {
      FileTree.delete(folder);
    }
  }

  private static FilesRun timed(ProcessBuilder job, GzipWork work, long node)
      throws IOException, InterruptedException {
    InstantSource clock = InstantSource.system();
    Path errors = work.folder().resolve("errors");
    ProcessUsage before = ProcessUsage.mean(List.of(node));
    long begun = clock.millis();
    Process process = job.directory(work.folder().toFile()).redirectError(errors.toFile()).start();
    CompletableFuture<Double> peak = ProcessUsage.peakBytes(process);
    String first = new String(process.getInputStream().readNBytes(1), UTF_8);
    long ended = clock.millis();
    String report = first + new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new RunFailedException("the job failed: " + report + Files.readString(errors));
    }
    long exited = clock.millis();
    ProcessUsage after = ProcessUsage.mean(List.of(node));
    long accepted =
        Answers.facts(Json.MAPPER.readTree(report), JobFacts.class).submitted().toEpochMilli();
    work.checkAndDelete("/out.gz");
    return new FilesRun(
        (accepted - begun) / 1e3,
        (ended - accepted) / 1e3,
        (exited - ended) / 1e3,
        before,
        after,
        peak.join());
  }
}
