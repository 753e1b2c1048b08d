package io.mycelium.benchmarks.consensus;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The figures of streams and of the consensus and security components, in independent parts. */
@Command(
    name = "consensus",
    description = "Measures streams between nodes, consensus protocols and policy checks.",
    mixinStandardHelpOptions = true)
public final class ConsensusBench implements Callable<Integer> {
  static final String BENCH = "consensus";

  /** One part of the benchmark. Its rows have the name {@link #BENCH}. */
  @FunctionalInterface
  interface Part {
    List<Row> measure(Run run) throws IOException, InterruptedException;
  }

  /**
   * The arguments of a part.
   *
   * @param program the command line, for a temporary fleet
   * @param home the checkout with the built components
   */
  record Run(Supplier<CommandLine> program, Path home, int rounds, PrintWriter progress) {}

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Parameters(paramLabel = "PART", description = "The parts to run (default: all).")
  private List<String> named = new ArrayList<>();

  private final Supplier<CommandLine> program;
  private final Map<String, Part> parts = new LinkedHashMap<>();

  public ConsensusBench(Supplier<CommandLine> program) {
    this.program = program;
    parts.put("policy", PolicyRows::measure);
    parts.put("stream", StreamRows::measure);
    parts.put("bft", BftRows::measure);
    parts.put("raft", RaftRows::measure);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Part> chosen =
        named.isEmpty() ? List.copyOf(parts.values()) : named.stream().map(this::part).toList();
    return options.run(
        (rounds, progress) -> {
          List<Row> rows = new ArrayList<>();
          for (Part part : chosen) {
            rows.addAll(part.measure(new Run(program, options.home(), rounds, progress)));
          }
          return rows;
        });
  }

  private Part part(String name) {
    Part part = parts.get(name.toLowerCase(Locale.ROOT));
    if (part == null) {
      throw new ParameterException(
          spec.commandLine(),
          "there is no part '%s'; use %s".formatted(name, String.join(", ", parts.keySet())));
    }
    return part;
  }
}
