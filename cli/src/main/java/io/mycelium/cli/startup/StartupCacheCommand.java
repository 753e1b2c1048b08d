package io.mycelium.cli.startup;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Creates the start-up cache. A node starts, answers requests, fetches, runs and serves components,
 * runs a job, and stops in order, while its JVM records the loaded classes and the compiled code.
 * The JVMs of its warden and of this command do the same for wardens and commands. The launcher
 * runs this command, and tells the JVMs which file to write.
 */
@Command(name = "startup-cache", hidden = true)
public final class StartupCacheCommand implements Callable<Integer> {
  private static final double MEBI = 1024.0 * 1024;

  /** Large enough that the JVM compiles the code that hashes and writes content. */
  private static final int CONTENT_BYTES = 16 << 20;

  /** Enough items that the JVM records profiles of the methods that run once for each. */
  private static final int JOB_ITEMS = 600;

  /** Without a sandbox the job would wait for a node. It runs only the script of this class. */
  private static final String SETTINGS = "mycelium.programs.sandbox = auto\n";

  private static final String PEER = "node-2";

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The cache file that the node writes.")
  private Path cache = Path.of("");

  @Option(
      names = "--home",
      paramLabel = "DIR",
      description = "The project directory with the built components.",
      defaultValue = "${env:MYCELIUM_HOME}")
  private Path home = Path.of("");

  private final Supplier<CommandLine> program;

  /** A command that runs its steps through this program. */
  public StartupCacheCommand(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    try (TemporaryFleet fleet = new TemporaryFleet(program, 2, SETTINGS)) {
      err.println("  two nodes have started");
      fleet.run("get", "nodes");
      fleet.run("describe", "nodes", fleet.node().node());
      fleet.run("events");
      fleet.run("status");
      fleet.run("get", "tasks", "-o", "json");
      fleet.run("--version");
      runComponents(fleet);
      err.println("  they have exchanged components");
      try {
        runJob(fleet);
        if (hasSandbox(fleet)) {
          runCommand(fleet);
        }
        err.println("  they have run a job");
      } catch (RunFailedException e) {
        // A machine that can't run programs still gains from the rest.
        err.println("  they could not run a job: " + e.getMessage());
      }
      fleet.endNode();
    } catch (RunFailedException e) {
      err.println("mycelium: " + e.getMessage());
      return 1;
    }
    if (!Files.exists(cache)) {
      err.println("mycelium: the node's JVM has not written %s".formatted(cache));
      return 1;
    }
    err.println("  %.0f MB".formatted(Files.size(cache) / MEBI));
    return 0;
  }

  private static boolean hasSandbox(TemporaryFleet fleet) {
    return FleetDirectory.open(fleet.data())
        .flatMap(here -> SandboxNotes.remedy(here, TemporaryFleet.NODE))
        .orElse("")
        .isEmpty();
  }

  /** Runs a program over small files, as the first job of most users does. */
  private static void runJob(TemporaryFleet fleet) throws IOException {
    Path program = Files.createDirectory(fleet.file("copy"));
    Files.writeString(
        program.resolve(ProgramFolder.FILE),
        "component: copy\noperations:\n  main: {command: [sh, main.sh]}\n");
    Files.writeString(
        program.resolve("main.sh"),
        "echo \"$MYCELIUM_INPUTS\"/* >\"$MYCELIUM_OUTPUTS/name\"; echo done; echo done >&2\n");
    Path inputs = Files.createDirectory(fleet.file("inputs"));
    for (int item = 0; item < JOB_ITEMS; item++) {
      Files.writeString(inputs.resolve(item + ".txt"), (item + "\n").repeat(1_000));
    }
    fleet.run("publish", program.toString());
    String node = "--option=node=" + TemporaryFleet.NODE;
    String outputs = "--output-dir=" + fleet.file("outputs");
    String all = "--each=" + inputs + "/*";
    fleet.run("run", "copy", "main", all, node, "--timeout=600", outputs);
  }

  /** Runs an unsigned command, for which a workflow engine starts several JVMs. */
  private static void runCommand(TemporaryFleet fleet) {
    fleet.run("init", fleet.file("shell").toString(), "--shell");
    fleet.run("publish", fleet.file("shell").toString());
    String work = "--workdir=" + fleet.file("copy");
    String node = "--on=" + TemporaryFleet.NODE;
    fleet.run(
        "exec", "--id=one", node, work, "--in=main.sh", "--out=a", "--", "cp", "main.sh", "a");
    fleet.run("exec", "--id=two", node, work, "--", "echo", "done");
    fleet.run("engine", "status", "two");
  }

  /** Runs two releases, so that the first node both downloads from its peer and uploads to it. */
  private void runComponents(TemporaryFleet fleet) throws IOException {
    fleet.run("keys", "generate", fleet.file("publisher").toString());
    fleet.run("release", "delegate", EmptyBundle.COMPONENT, fleet.file("publisher.pub").toString());
    runRelease(fleet, "1.0.0", List.of(PEER, TemporaryFleet.NODE));
    runRelease(fleet, "2.0.0", List.of(TemporaryFleet.NODE, PEER));
  }

  private void runRelease(TemporaryFleet fleet, String version, List<String> nodes)
      throws IOException {
    byte[] content = new byte[CONTENT_BYTES];
    new SplittableRandom(version.hashCode()).nextBytes(content);
    Path folder = fleet.file(version);
    EmptyBundle.in(home).copy(folder, version, content);
    String key = fleet.file("publisher.key").toString();
    String bundle = fleet.file(version + ".bundle").toString();
    fleet.run("bundle", "create", folder.toString(), "--key", key, "-o", bundle);
    fleet.run("release", "publish", bundle, "--key", key);
    for (String node : nodes) {
      fleet.run(
          "task",
          "submit",
          "--component",
          EmptyBundle.COMPONENT,
          "--versions",
          version,
          "--operation",
          EmptyBundle.OPERATION,
          "--option",
          "node=" + node,
          "--wait");
    }
  }
}
