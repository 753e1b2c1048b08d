package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.BenchOptions;
import io.mycelium.benchmarks.Row;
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
      "Measures how a bundle reaches many nodes, beside rivals: @|bold B1|@ to one, @|bold B2|@"
          + " processor time,",
      "@|bold B3|@ over links of 25 MB/s with @|bold B4|@ what leaves the source, @|bold B5|@ cold"
          + " nodes and a web",
      "server, @|bold B6|@ many nodes, @|bold B7|@ with liars, @|bold B8|@ after a kill, @|bold"
          + " B9|@ a new version for a",
      "node that has an old one. B3 to B7 and B9 need root, ip and tc."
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
      paramLabel = "GATE",
      arity = "0..*",
      description =
          "What to measure: ${COMPLETION-CANDIDATES} (default: B1, B3 and B8 with 64 MB).")
  private List<SwarmGate> gates = List.of();

  @Option(names = "--all", description = "Measures all gates.")
  private boolean all;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "The size of the bundle, instead of those of each gate.")
  private int megabytes;

  @Option(
      names = "--peers",
      paramLabel = "N",
      description = "How many nodes want it, instead of those of each gate.")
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

  /** What is left when the bench is interrupted; after a bench that has ended it is nothing. */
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

  /** Deletes what benches have left that were killed. */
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
