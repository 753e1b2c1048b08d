package io.mycelium.benchmarks.journal;

import io.mycelium.benchmarks.fixture.GeneratedFleet;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.testbed.Browser;
import io.mycelium.testbed.FleetException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Times the dashboard in Chromium, on one real node whose log has generated nodes and tasks. */
@Command(
    name = "dashboard",
    description = "Measures the first page and the time slider of the dashboard in Chromium.",
    mixinStandardHelpOptions = true)
public final class DashboardBench implements Callable<Integer> {
  private static final String BENCH = "dashboard";

  /** Defines {@code drawn(test)}, which resolves to the page's time once the test has held. */
  private static final String DRAWN =
      """
      const drawn = test => new Promise(done => {
        const look = () => requestAnimationFrame(
            test() ? () => setTimeout(() => done(performance.now())) : look);
        look();
      });
      """;

  private static final String LOAD =
      DRAWN + "return drawn(() => document.querySelectorAll(arguments[0]).length === arguments[1])";

  private static final String MOVE =
      DRAWN
          + """
          const shown = () => document.querySelector('[data-time][aria-busy=false]')?.dataset.time;
          const [before, slider, begun] = [shown(), document.getElementById('time'), performance.now()];
          slider.value = arguments[0];
          slider.dispatchEvent(new Event('input'));
          return drawn(() => shown() && shown() !== before).then(end => end - begun);
          """;

  private final Supplier<CommandLine> program;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(names = "--nodes", paramLabel = "N", description = "2 to 1000 (default: 100).")
  private int nodes = 100;

  @Option(names = "--tasks", paramLabel = "N", description = "50 to 100000 (default: 100000).")
  private int tasks = 100_000;

  public DashboardBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    if (nodes < 2 || nodes > 1_000 || tasks < 50 || tasks > 100_000) {
      throw new RunFailedException(
          "--nodes is %d and --tasks %d; use 2 to 1000, and 50 to 100000".formatted(nodes, tasks));
    }
    try (TemporaryFleet fleet = new TemporaryFleet(program);
        Browser browser = Browser.start(fleet.file("browser"))) {
      fleet.endNode();
      try (FleetStore store = FleetStore.open(fleet.data())) {
        GeneratedFleet.write(store, nodes - 1, tasks, progress);
      }
      var _ = fleet.startNode();
      progress.printf("the node reads the log%n").flush();
      return rows(browser, fleet.output("dashboard", "--no-open").strip(), rounds);
    } catch (FleetException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()));
    }
  }

  private List<Row> rows(Browser browser, String link, int rounds) {
    String base = link.substring(0, link.indexOf('#')) + "#/";
    String all = String.format(Locale.ROOT, "%,d", tasks);
    long begun = System.nanoTime();
    browser.open(link);
    browser.await("nav", "Tasks");
    browser.open(base + "tasks");
    browser.await(".tabs", all);
    long listed = System.nanoTime();
    browser.open(base + "audit");
    browser.await(".slider", "Back to now");
    long indexed = System.nanoTime();
    browser.await(".tabs", all);

    List<Row> rows = new ArrayList<>();
    // One move first, so that no poll of the present counts as an answer.
    var _ = browser.script(MOVE, 999);
    Samples moves =
        samples(4 * rounds, i -> browser.script(MOVE, 100 + (i * 387) % 899).asDouble());
    rows.addAll(Row.limited(BENCH, "move of the time slider", "ms", moves, 500));
    // The entities of the generated nodes recover at the first question.
    var _ = load(browser, base + "fleet", ".node", nodes);
    Samples fleet = samples(rounds, _ -> load(browser, base + "fleet", ".node", nodes));
    rows.addAll(Row.limited(BENCH, "first page: %d nodes".formatted(nodes), "ms", fleet, 1_000));
    Samples list = samples(rounds, _ -> load(browser, base + "tasks", "tbody tr", 50));
    rows.addAll(Row.limited(BENCH, "first page: %d tasks".formatted(tasks), "ms", list, 1_000));
    rows.add(
        Row.information(BENCH, "tasks, first visit after the events", "s", (listed - begun) / 1e9));
    rows.add(
        Row.information(
            BENCH, "audit, first visit, which builds the index", "s", (indexed - listed) / 1e9));
    return rows;
  }

  private static double load(Browser browser, String url, String selector, int count) {
    browser.open("about:blank");
    browser.open(url);
    return browser.script(LOAD, selector, count).asDouble();
  }

  private static Samples samples(int count, IntToDoubleFunction measure) {
    return Samples.of(IntStream.range(0, count).mapToDouble(measure).boxed().toList());
  }
}
