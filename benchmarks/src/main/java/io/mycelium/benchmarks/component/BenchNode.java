package io.mycelium.benchmarks.component;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.Verbs;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.warden.OwnProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;

/** The node of a temporary fleet, run again in a process that also measures inside it. */
public final class BenchNode {

  private final TemporaryFleet fleet;
  private final PrintWriter progress;

  private BenchNode(TemporaryFleet fleet, PrintWriter progress) {
    this.fleet = fleet;
    this.progress = progress;
  }

  /** Measures in the node of a fleet of its own, with the component that does nothing. */
  static List<Row> costs(
      Supplier<CommandLine> program,
      Path home,
      BenchNodeCommand.Costs costs,
      int rounds,
      int warmUp,
      PrintWriter progress)
      throws IOException, InterruptedException {
    try (TemporaryFleet fleet = new TemporaryFleet(program)) {
      publish(fleet, EmptyBundle.COMPONENT, EmptyBundle.in(home).folder());
      // The node runs again in a process that also measures, so that nothing outside it counts.
      fleet.endNode();
      return new BenchNode(fleet, progress).measured(costs, rounds, warmUp);
    }
  }

  /** Signs a prepared component with a new key, and publishes it. */
  public static void publish(TemporaryFleet fleet, String component, Path prepared) {
    publish(verb -> fleet.run(verb.toArray(String[]::new)), fleet.file(""), component, prepared);
  }

  /** Publishes the checkout's component {@code empty} on the fleet in {@code data}. */
  public static void publishEmpty(Supplier<CommandLine> program, Path data, Path home)
      throws IOException {
    Verbs verbs = new Verbs(program, data);
    Consumer<List<String>> run =
        verb -> {
          Verbs.Ended ended = verbs.execute(verb);
          if (ended.code() != 0) {
            throw new RunFailedException(ended.toString());
          }
        };
    publish(run, data.resolveSibling(""), EmptyBundle.COMPONENT, EmptyBundle.in(home).folder());
  }

  /** Publishes on any fleet; the key and the bundle are written to the folder {@code work}. */
  public static void publish(
      Consumer<List<String>> run, Path work, String component, Path prepared) {
    String publisher = work.resolve("publisher").toString();
    String key = publisher + ".key";
    String bundle = work.resolve(component + ".bundle").toString();
    run.accept(List.of("keys", "generate", publisher));
    run.accept(List.of("bundle", "create", prepared.toString(), "--key", key, "-o", bundle));
    run.accept(List.of("release", "delegate", component, publisher + ".pub"));
    run.accept(List.of("release", "publish", bundle, "--key", key));
  }

  /** Measures; the node must be down before and is down afterwards. */
  private List<Row> measured(BenchNodeCommand.Costs costs, int rounds, int warmUp)
      throws IOException, InterruptedException {
    Path log = fleet.data().resolve("bench.log");
    Process node =
        new ProcessBuilder(
                OwnProgram.command(
                    List.of(
                        "bench-node",
                        fleet.data().toString(),
                        costs.name(),
                        Integer.toString(rounds),
                        Integer.toString(warmUp))))
            .redirectError(log.toFile())
            .start();
    String last = "";
    try (BufferedReader lines = node.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!last.isEmpty()) {
          progress.println(last);
          progress.flush();
        }
        last = line;
      }
    } finally {
      node.destroy();
    }
    int code = node.waitFor();
    if (code != 0 || !last.startsWith("[")) {
      throw new RunFailedException(
          "the node ended with %d and '%s': %s".formatted(code, last, Files.readString(log)));
    }
    return parse(last);
  }

  /** Reads the rows that another process has printed. */
  public static List<Row> parse(String rows) {
    try {
      return Json.MAPPER.readValue(rows, new TypeReference<List<Row>>() {});
    } catch (JsonProcessingException e) {
      throw new RunFailedException("expected result rows, got '%s'".formatted(rows), e);
    }
  }
}
