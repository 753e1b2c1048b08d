package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** How bundles reach many nodes, beside libtorrent, aria2c and curl in the same run. */
@Command(
    name = "swarm",
    description = {
      "Measures bundle downloads against baselines such as libtorrent.",
      "",
      "Scenarios and their aliases:",
      "  one-node       B1      one node over loopback",
      "  cpu-time       B2      CPU time per GiB delivered",
      "  shaped-links   B3, B4  time and copies sent by the source at 25 MB/s",
      "  cold-start     B5      nodes with empty caches and one web server",
      "  many-nodes     B6      32 nodes",
      "  corrupt-peers  B7      peers that send corrupt chunks",
      "  resume         B8      a node that is killed halfway",
      "  delta          B9      a new version for a node that has the old one",
      "",
      "All but one-node, cpu-time and resume need root, ip and tc.",
      ""
    },
    mixinStandardHelpOptions = true)
public final class SwarmBench implements Callable<Integer> {
  static final String BENCH = "swarm";

  private static final int MAX_MEGABYTES = 2_000;
  private static final List<SwarmGate> SHORT = List.of(SwarmGate.B1, SwarmGate.B3, SwarmGate.B8);
  private static final int SHORT_MEGABYTES = 64;
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final String FOLDER = "mycelium-bench-";

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Parameters(
      paramLabel = "SCENARIO",
      arity = "0..*",
      parameterConsumer = SwarmGate.Parser.class,
      description = "Scenarios to run (default: one-node, shaped-links and resume with 64 MB).")
  private List<SwarmGate> gates = List.of();

  @Option(names = "--all", description = "Runs all scenarios.")
  private boolean all;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "Overrides each scenario's bundle size.")
  private int megabytes;

  @Option(
      names = "--peers",
      paramLabel = "N",
      description = "Overrides each scenario's number of downloading nodes.")
  private int peers;

  /** For the command line. */
  public SwarmBench() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (megabytes < 0 || megabytes > MAX_MEGABYTES) {
      throw new ParameterException(
          spec.commandLine(),
          "--megabytes %d is not within 1 to %d".formatted(megabytes, MAX_MEGABYTES));
    }
    if (peers < 0 || peers > SwarmGate.MAX_PEERS) {
      throw new ParameterException(
          spec.commandLine(),
          "--peers %d is not within 1 to %d".formatted(peers, SwarmGate.MAX_PEERS));
    }
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress) throws IOException {
    removeLeft();
    Path folder = memory().resolve(FOLDER + ProcessHandle.current().pid());
    Files.createDirectory(folder);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> takeDown(folder), "bench-take-down"));
    List<SwarmGate> asked = all ? List.of(SwarmGate.values()) : gates;
    Scenario.Work work =
        new Scenario.Work(options.home(), folder, rounds, !asked.isEmpty(), progress);
    List<Row> rows = new ArrayList<>();
    try {
      int size = megabytes == 0 && asked.isEmpty() ? SHORT_MEGABYTES : megabytes;
      for (SwarmGate gate : asked.isEmpty() ? SHORT : asked) {
        rows.addAll(measured(gate, work, size, peers));
      }
      return rows;
    } finally {
      FileTree.delete(folder);
    }
  }

  /** Where a system can't give a gate its links, the others are measured all the same. */
  private static List<Row> measured(SwarmGate gate, Scenario.Work work, int megabytes, int peers)
      throws IOException {
    Optional<String> refusal = gate.hasLinks() ? Namespaces.refusal() : Optional.empty();
    return refusal.isPresent()
        ? List.of(work.leftOut("%s left out: %s".formatted(gate, refusal.get())))
        : gate.measure(work, megabytes, peers);
  }

  /** Cleans up after an interrupted bench; a finished one has left nothing. */
  private static void takeDown(Path folder) {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Namespaces.closeAll();
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path memory() {
    return Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** Deletes the leftovers of benches that were killed. */
  private static void removeLeft() throws IOException {
    try (Stream<Path> all = Files.list(memory())) {
      for (Path each :
          all.filter(path -> path.getFileName().toString().matches(FOLDER + "\\d+")).toList()) {
        long process = Long.parseLong(each.getFileName().toString().substring(FOLDER.length()));
        if (ProcessHandle.of(process).isEmpty()) {
          FileTree.delete(each);
        }
      }
    }
  }
}
