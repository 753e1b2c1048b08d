package io.mycelium.benchmarks.program;

import io.mycelium.api.TaskId;
import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.fixture.DistantRegistry;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the fleet's overhead in starting a program, and in sending it a large file. */
@Command(
    name = "program",
    description =
        "Measures a task of /bin/true, and a large input file against curl and sha256sum.",
    mixinStandardHelpOptions = true)
public final class ProgramBench implements Callable<Integer> {
  private static final String BENCH = "program";
  static final String COMPONENT = "bench-program";
  private static final String DESCRIPTION =
      """
      component: %s
      operations:
        nothing: {command: [/bin/true]}
        size: {command: [stat, -L, -c, '%%s', $MYCELIUM_INPUTS/data]}
      """
          .formatted(COMPONENT);
  private static final double MAX_EXTRA_MS = 5;
  private static final double MAX_FILE_RATIO = 1.7;
  private static final int WARM_UP_ROUNDS = 10;
  private static final int WARM_UP_MEBIBYTES = 64;
  private static final int MAX_MEBIBYTES = 10_240;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private enum Part {
    TASKS,
    FILE
  }

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "NAME",
      description = "tasks or file (default: both).")
  private List<String> named = List.of();

  @Option(
      names = "--tasks",
      paramLabel = "N",
      defaultValue = "200",
      description = "Tasks in a round (default: ${DEFAULT-VALUE}).")
  private int tasks;

  @Option(
      names = "--size",
      paramLabel = "MIB",
      defaultValue = "1024",
      description = "Size of the file in MiB (default: ${DEFAULT-VALUE}).")
  private int mebibytes;

  private final Supplier<CommandLine> program;

  public ProgramBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<Part> parts = options.chosen("--part", named, Part.class);
    return launchers.run(
        options,
        (launcher, rounds, progress) -> {
          if (tasks < 1 || mebibytes < 1 || mebibytes > MAX_MEBIBYTES) {
            throw new RunFailedException(
                "--tasks %d must be at least 1, and --size %d within 1 to %d"
                    .formatted(tasks, mebibytes, MAX_MEBIBYTES));
          }
          List<Row> rows = new ArrayList<>();
          for (Part part : parts) {
            rows.addAll(measure(launcher, part, rounds, new ProgressLines(progress, "")));
          }
          return rows;
        });
  }

  private List<Row> measure(Path launcher, Part part, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("mycelium-bench");
    try (LoopbackMachines machines = new LoopbackMachines(folder, launcher)) {
      machines.configureNext(TemporaryFleet.PATIENT);
      Path data = machines.local("--nodes", part == Part.TASKS ? "1" : "2");
      var _ = machines.run(List.of("publish", write(folder).toString(), "--data=" + data));
      if (part == Part.FILE) {
        return transfers(client(data), folder, rounds, progress);
      }
      BenchNode.publishEmpty(program, data, options.home());
      return starts(client(data), rounds, progress);
    } finally {
      FileTree.delete(folder);
    }
  }

  /** Publishes the program, and returns a client of the first node. */
  static FleetClient prepare(TemporaryFleet fleet) throws IOException {
    fleet.run("publish", write(fleet.file("")).toString());
    return client(fleet.data());
  }

  /** Writes the program's folder into this one. */
  private static Path write(Path parent) throws IOException {
    Path folder = Files.createDirectory(parent.resolve(COMPONENT));
    Files.writeString(folder.resolve(ProgramFolder.FILE), DESCRIPTION);
    return folder;
  }

  private static FleetClient client(Path data) {
    URI first = URI.create(WardenState.read(data).orElseThrow().nodes().getFirst().http());
    return FleetClient.of(
        List.of(first), FleetDirectory.open(data).orElseThrow().client().token(), "");
  }

  private List<Row> starts(FleetClient client, int rounds, Consumer<String> progress)
      throws InterruptedException {
    List<Double> ours = new ArrayList<>();
    List<Double> empty = new ArrayList<>();
    List<Double> direct = new ArrayList<>();
    for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
      progress.accept(
          round < 1
              ? "tasks: warm-up %d of %d".formatted(round + WARM_UP_ROUNDS, WARM_UP_ROUNDS)
              : "tasks: round %d of %d".formatted(round, rounds));
      for (int i = 0; i < tasks; i++) {
        double programMs = millis(() -> run(client, task(COMPONENT, "nothing")));
        double emptyMs =
            millis(() -> run(client, task(EmptyBundle.COMPONENT, EmptyBundle.OPERATION)));
        double directMs = millis(() -> execute("/bin/true"));
        if (round > 0) {
          ours.add(programMs);
          empty.add(emptyMs);
          direct.add(directMs);
        }
      }
    }
    double task = Samples.of(ours).median();
    double start = Samples.of(direct).median();
    return List.of(
        Row.limited(
            BENCH, "task of /bin/true, beyond a direct start", "ms", task - start, MAX_EXTRA_MS),
        Row.beside(BENCH, "task of /bin/true, beside a direct start", "ms", task, start),
        Row.beside(
            BENCH, "the same, beside an empty Java task", "ms", task, Samples.of(empty).median()));
  }

  private List<Row> transfers(
      FleetClient client, Path folder, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path file = folder.resolve("data");
    List<Double> ours = new ArrayList<>();
    List<Double> curl = new ArrayList<>();
    // Round 0 warms up.
    for (int round = 0; round <= rounds; round++) {
      progress.accept("file: round %d of %d".formatted(round, rounds));
      fill(file, round == 0 ? Math.min(mebibytes, WARM_UP_MEBIBYTES) : mebibytes, round);
      ours.add(millis(() -> send(client, file)));
      curl.add(curlAndHash(file, folder.resolve("copy")));
    }
    Samples times = Samples.of(ours.subList(1, ours.size()));
    Row.Compared compared =
        new Row.Compared("ms", times.median(), Samples.of(curl.subList(1, curl.size())).median());
    String metric = mebibytes + " MiB to a task on another node";
    List<Row> rows = new ArrayList<>();
    rows.add(Row.limitedRatio(BENCH, metric + ", by curl and sha256sum", compared, MAX_FILE_RATIO));
    rows.addAll(Row.spread(BENCH, metric, "ms", times));
    return rows;
  }

  /** Writes content that the fleet has not seen, and leaves none of it for the disk to write. */
  private static void fill(Path file, int mebibytes, int seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] block = new byte[1 << 20];
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      for (int i = 0; i < mebibytes; i++) {
        random.nextBytes(block);
        out.write(block);
      }
      out.getFD().sync();
    }
  }

  private static void send(FleetClient client, Path file) {
    FileTransfers.Stored stored = client.files().upload(file, FileTransfers.Listener.NONE);
    TaskSubmission task =
        new TaskSubmission(
            newId(),
            "run-component",
            COMPONENT,
            "*",
            "size",
            new byte[0],
            Map.of("node", "node-2"));
    String size = run(client, task.withFiles(List.of(stored.named("data")))).strip();
    if (!size.equals(Long.toString(stored.sizeBytes()))) {
      throw new RunFailedException(
          "the task saw %s bytes, not %d".formatted(size, stored.sizeBytes()));
    }
  }

  private static double curlAndHash(Path file, Path copy) throws IOException, InterruptedException {
    try (DistantRegistry server =
        new DistantRegistry(file, Digest.of(new byte[0]), Duration.ZERO)) {
      return millis(
          () -> {
            execute("curl", "-q", "-fsSL", "--noproxy", "*", "-o", copy.toString(), server.blob());
            execute("sha256sum", copy.toString());
          });
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  static TaskId newId() {
    return new TaskId("bench-" + UUID.randomUUID());
  }

  private static TaskSubmission task(String component, String operation) {
    return TaskSubmission.of(newId(), component, operation, new byte[0]);
  }

  static String run(FleetClient client, TaskSubmission task) {
    return new String(client.run(task, LIMIT).result(), StandardCharsets.UTF_8);
  }

  static void execute(String... command) throws InterruptedException {
    int exit;
    try {
      exit =
          new ProcessBuilder(command)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.INHERIT)
              .start()
              .waitFor();
    } catch (IOException e) {
      throw new RunFailedException(command[0] + " can't be started; install it", e);
    }
    if (exit != 0) {
      throw new RunFailedException("%s ended with %d".formatted(command[0], exit));
    }
  }

  interface Step {
    void run() throws InterruptedException;
  }

  static double millis(Step step) throws InterruptedException {
    long begun = System.nanoTime();
    step.run();
    return (System.nanoTime() - begun) / 1e6;
  }
}
