package io.mycelium.benchmarks.program;

import static io.mycelium.benchmarks.program.ProgramBench.execute;
import static io.mycelium.benchmarks.program.ProgramBench.millis;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.views.DownloadView;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.InstanceFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures the first task in a container image on a node, later starts, and the spread to many
 * nodes.
 */
@Command(
    name = "image",
    description =
        "Measures an image on a new node against skopeo and umoci, a start in it, and its spread. Needs a static /bin/busybox.",
    mixinStandardHelpOptions = true)
public final class ImageBench implements Callable<Integer> {
  private static final String BENCH = "image";
  private static final String COMPONENT = "bench-image";
  private static final int MAX_NODES = 8;
  private static final int FILE_BYTES = 30_000;
  private static final int WARM_UP_TASKS = 300;
  private static final int TASKS = 200;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--size",
      paramLabel = "MB",
      defaultValue = "300",
      description = "Size of the unpacked image (default: ${DEFAULT-VALUE}).")
  private int megabytes;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "8",
      description = "Nodes that fetch it at once; 0 leaves that out (default: ${DEFAULT-VALUE}).")
  private int nodes;

  private final Supplier<CommandLine> program;

  public ImageBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run((rounds, progress) -> measure(rounds, new ProgressLines(progress, "")));
  }

  private List<Row> measure(int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    if (megabytes < 1 || nodes < 0 || Math.max(nodes, rounds) > MAX_NODES) {
      throw new RunFailedException(
          "--size %d must be at least 1, and --nodes %d and --rounds %d at most %d"
              .formatted(megabytes, nodes, rounds, MAX_NODES));
    }
    Path work = Files.createTempDirectory("mycelium-bench");
    try {
      progress.accept("building the image");
      Path folder = build(work);
      List<Row> rows = new ArrayList<>();
      try (TemporaryFleet fleet = new TemporaryFleet(program, rounds, "")) {
        FleetClient client = prepare(fleet, folder);
        rows.add(firstTasks(client, folder, rounds, progress));
        progress.accept("starts");
        rows.addAll(starts(client));
      }
      if (nodes > 0) {
        progress.accept(nodes + " nodes at once");
        rows.add(spread(folder));
      }
      return rows;
    } finally {
      FileTree.delete(work);
    }
  }

  /** The files have about the mean size of Debian's, and compress about as well. */
  private Path build(Path work) throws IOException, InterruptedException {
    Path root = work.resolve("root");
    Path bin = Files.createDirectories(root.resolve("bin"));
    execute("cp", "/bin/busybox", bin.toString());
    for (String name : List.of("sh", "sleep", "true")) {
      Files.createSymbolicLink(bin.resolve(name), Path.of("busybox"));
    }
    SplittableRandom random = new SplittableRandom(1);
    byte[] content = new byte[FILE_BYTES];
    for (int i = 0; i < megabytes * 1_000_000L / FILE_BYTES; i++) {
      for (int at = 0; at < content.length; at++) {
        content[at] = at % 24 < 6 ? (byte) random.nextInt() : (byte) (at % 24);
      }
      Files.write(
          Files.createDirectories(root.resolve("usr/share/" + i / 10)).resolve("f" + i), content);
    }
    Path folder = Files.createDirectory(work.resolve("program"));
    execute("umoci", "init", "--layout", folder + "/image");
    execute("umoci", "new", "--image", folder + "/image:x");
    execute("tar", "-cf", root + ".tar", "-C", root.toString(), ".");
    execute("umoci", "raw", "add-layer", "--image", folder + "/image:x", root + ".tar");
    Files.writeString(
        folder.resolve(ProgramFolder.FILE),
        "component: %s\nimage: oci:image:x\noperations: {nothing: {command: [/bin/true]}}\n"
            .formatted(COMPONENT));
    return folder;
  }

  private FleetClient prepare(TemporaryFleet fleet, Path folder) throws IOException {
    fleet.run("release", "install-bundled", "image-tools", "--home=" + options.home());
    fleet.run("publish", folder.toString());
    return ProgramBench.prepare(fleet);
  }

  /** Each round has a node of its own, which has run one plain program. */
  private Row firstTasks(FleetClient client, Path folder, int rounds, Consumer<String> progress)
      throws InterruptedException {
    List<Double> ours = new ArrayList<>();
    List<Double> theirs = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      progress.accept("round %d of %d".formatted(round, rounds));
      var _ = run(client, ProgramBench.COMPONENT, round);
      String copy = folder.resolveSibling("copy-" + round).toString();
      execute("sync");
      theirs.add(
          millis(
              () -> {
                execute("skopeo", "copy", "oci:" + folder + "/image:x", "oci:" + copy + ":x");
                execute("umoci", "unpack", "--rootless", "--image", copy + ":x", copy + "-tree");
              }));
      execute("sync");
      ours.add(run(client, COMPONENT, round));
    }
    return Row.limitedRatio(
        BENCH,
        "first task in %d MB, by skopeo and umoci".formatted(megabytes),
        new Row.Compared("ms", Samples.of(ours).median(), Samples.of(theirs).median()),
        1);
  }

  private static List<Row> starts(FleetClient client) throws InterruptedException {
    List<Double> inImage = new ArrayList<>();
    List<Double> plain = new ArrayList<>();
    for (int i = 0; i < WARM_UP_TASKS + TASKS; i++) {
      inImage.add(run(client, COMPONENT, 1));
      plain.add(run(client, ProgramBench.COMPONENT, 1));
    }
    double ours = Samples.of(inImage.subList(WARM_UP_TASKS, inImage.size())).median();
    double baseline = Samples.of(plain.subList(WARM_UP_TASKS, plain.size())).median();
    return List.of(
        Row.limited(BENCH, "later task, beyond a plain program", "ms", ours - baseline, 5),
        Row.beside(BENCH, "later task, beside a plain program", "ms", ours, baseline));
  }

  private Row spread(Path folder) throws IOException {
    try (TemporaryFleet fleet = new TemporaryFleet(program, nodes, "")) {
      FleetClient client = prepare(fleet, folder);
      IntStream.rangeClosed(1, nodes)
          .mapToObj(
              node ->
                  CompletableFuture.supplyAsync(
                      () -> ProgramBench.run(client, task(COMPONENT, node)),
                      Thread::startVirtualThread))
          .toList()
          .forEach(CompletableFuture::join);
      double copies = 0;
      for (int node = 1; node <= nodes; node++) {
        JsonNode shown =
            Json.MAPPER.readTree(
                fleet.output(
                    "describe",
                    "instance",
                    "node-%d/%s.image".formatted(node, COMPONENT),
                    "-o",
                    "json"));
        InstanceFacts.Download download =
            Objects.requireNonNull(
                Answers.facts(shown, InstanceFacts.Summary.class).bundles().getFirst().download());
        copies +=
            download.from().values().stream()
                .filter(source -> source.link().equals(DownloadView.link(SourceKind.TRUSTED)))
                .mapToDouble(source -> (double) source.bytes() / download.bytes())
                .sum();
      }
      return Row.limited(
          BENCH, "sent by the source to %d nodes at once".formatted(nodes), "copies", copies, 1.5);
    }
  }

  private static double run(FleetClient client, String component, int node)
      throws InterruptedException {
    return millis(() -> ProgramBench.run(client, task(component, node)));
  }

  private static TaskSubmission task(String component, int node) {
    return new TaskSubmission(
        ProgramBench.newId(),
        "run-component",
        component,
        "*",
        "nothing",
        new byte[0],
        Map.of("node", "node-" + node));
  }
}
