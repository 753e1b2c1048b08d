package io.mycelium.benchmarks.program;

import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The cost of an unsigned command, of a job of Snakemake, and of polling for waiting jobs. */
@Command(
    name = "exec",
    description = "Times 'exec', and Snakemake with running and waiting jobs, on one node.",
    mixinStandardHelpOptions = true)
public final class ExecBench implements Callable<Integer> {
  private static final String BENCH = "exec";
  private static final int MAX_JOBS = 10_000;
  private static final int WARM_UP_CALLS = 10;
  private static final int CALLS_OF_A_ROUND = 10;
  private static final Duration LONGEST_SUBMISSION = Duration.ofSeconds(10);

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "The jobs of one second; 0 for none (default: ${DEFAULT-VALUE}).")
  private int jobs = 200;

  @Option(
      names = "--waiting",
      paramLabel = "N",
      description = "The jobs that wait; 0 for none (default: ${DEFAULT-VALUE}).")
  private int waiting = 500;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "How long they are watched (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.require("--jobs", jobs, 0, MAX_JOBS);
    options.require("--waiting", waiting, 0, MAX_JOBS);
    options.require("--seconds", seconds, 1, 3_600);
    return launchers.run(options, (launcher, rounds, _) -> measure(launcher, rounds));
  }

  private List<Row> measure(Path launcher, int rounds) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("mycelium-bench");
    try (LoopbackMachines machines = LoopbackMachines.sandboxed(folder, launcher)) {
      String data = "--data=" + machines.local("--nodes", "1");
      String shell = folder.resolve("shell").toString();
      var _ = machines.run(List.of("init", shell, "--shell"));
      var _ = machines.run(List.of("publish", shell, data));
      Site site = new Site(machines, folder, data);
      List<Row> rows = new ArrayList<>(commands(site, rounds));
      if (jobs > 0) {
        double alone = timed(site.snakemake("alone", jobs));
        double ours = timed(site.onFleet("fleet", jobs));
        rows.add(
            Row.limitedRatio(BENCH, "jobs, by Snakemake", new Row.Compared("s", ours, alone), 1.3));
      }
      if (waiting > 0) {
        rows.addAll(polling(site));
      }
      return rows;
    } finally {
      FileTree.delete(folder);
    }
  }

  private static List<Row> commands(Site site, int rounds)
      throws IOException, InterruptedException {
    List<String> call = List.of("exec", site.data(), "--workdir=" + site.folder(), "--", "true");
    double[] times = new double[WARM_UP_CALLS + rounds * CALLS_OF_A_ROUND];
    for (int at = 0; at < times.length; at++) {
      long begun = System.nanoTime();
      var _ = site.machines().run(call);
      times[at] = (System.nanoTime() - begun) / 1e9;
    }
    return Row.limited(
        BENCH, "exec -- true", "s", Samples.of(Arrays.stream(times).skip(WARM_UP_CALLS)), 0.6);
  }

  private static double timed(ProcessBuilder snakemake) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    if (snakemake.start().waitFor() != 0) {
      throw failure(snakemake);
    }
    return (System.nanoTime() - begun) / 1e9;
  }

  private static RunFailedException failure(ProcessBuilder snakemake) throws IOException {
    List<String> said = said(snakemake);
    return new RunFailedException(
        "Snakemake has failed or stalled: "
            + String.join("\n", said.subList(Math.max(0, said.size() - 10), said.size())));
  }

  private static List<String> said(ProcessBuilder snakemake) throws IOException {
    return Files.readAllLines(snakemake.redirectOutput().file().toPath());
  }

  /** Watches Snakemake and all that it starts, once it has submitted jobs that fit no node. */
  private List<Row> polling(Site site) throws IOException, InterruptedException {
    ProcessBuilder builder = site.onFleet("waiting", waiting, "--where", "gate=open");
    builder.command().add("--jobs=" + waiting);
    Process snakemake = builder.start();
    try {
      Deadline end = Deadline.after(LONGEST_SUBMISSION.multipliedBy(waiting + 10));
      while (said(builder).stream().filter(line -> line.startsWith("Submitted")).count()
          < waiting) {
        if (!snakemake.isAlive() || end.isOver()) {
          throw failure(builder);
        }
        Deadline.pause(Duration.ofSeconds(1));
      }
      double before = processorSeconds(snakemake);
      Set<ProcessHandle> lasting = jvms(snakemake);
      Deadline.pause(Duration.ofSeconds(seconds));
      lasting.retainAll(jvms(snakemake));
      double cores = (processorSeconds(snakemake) - before) / seconds;
      return List.of(
          Row.limited(BENCH, "JVMs kept by waiting jobs", "processes", lasting.size(), 0),
          Row.limited(BENCH, "polling of waiting jobs", "cores", cores, 0.2));
    } finally {
      List<ProcessHandle> started = snakemake.descendants().toList();
      snakemake.destroyForcibly().waitFor();
      started.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static Set<ProcessHandle> jvms(Process parent) {
    return parent
        .descendants()
        .filter(each -> each.info().command().orElse("").endsWith("/java"))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** The time of a process and of its ended children, which Linux counts in hundredths. */
  private static double processorSeconds(Process process) throws IOException {
    String facts = Files.readString(Path.of("/proc/" + process.pid(), "stat"));
    String[] fields = facts.substring(facts.lastIndexOf(") ") + 2).split(" ", -1);
    return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() / 100.0;
  }

  /** A fleet with a shell, and the folder of the workflows. */
  private record Site(LoopbackMachines machines, Path folder, String data) {
    /** Snakemake in a new folder with so many jobs of one second, not yet started. */
    ProcessBuilder snakemake(String name, int jobs) throws IOException {
      Path work = Files.createDirectory(folder.resolve(name));
      Files.writeString(
          work.resolve("Snakefile"),
          """
          rule all:
              input: expand("out/{n}", n=range(%d))
          rule one:
              output: "out/{n}"
              resources: mem_mb=50
              shell: "sleep 1; echo {wildcards.n} >{output}"
          """
              .formatted(jobs));
      String cores = "--cores=" + Runtime.getRuntime().availableProcessors();
      // The scripts of a profile need the environment of the fleet's commands.
      ProcessBuilder builder =
          machines.process(List.of()).command("snakemake", "--scheduler=greedy", cores);
      return builder
          .directory(work.toFile())
          .redirectErrorStream(true)
          .redirectOutput(folder.resolve(name + ".log").toFile());
    }

    /** The same with a profile whose jobs have these options. */
    ProcessBuilder onFleet(String name, int jobs, String... options)
        throws IOException, InterruptedException {
      String profile = folder.resolve(name + "-profile").toString();
      var _ =
          machines.run(
              Stream.concat(
                      Stream.of("engine", "snakemake-profile", data, profile, "--"),
                      Stream.of(options))
                  .toList());
      return snakemake(name, jobs).command("snakemake", "--scheduler=greedy", "--profile", profile);
    }
  }
}
