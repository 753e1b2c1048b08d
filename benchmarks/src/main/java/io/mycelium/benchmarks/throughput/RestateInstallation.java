package io.mycelium.benchmarks.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.machine.warden.OwnProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Restate's npm packages in a folder. Restate looks for updates, so {@link RestateCommand} runs it
 * and its clients in a new network namespace with loopback alone.
 */
record RestateInstallation(Path folder) {
  /** For root, and for a user who may create user namespaces. */
  private static final List<List<String>> UNSHARE =
      List.of(List.of("unshare", "--net"), List.of("unshare", "--map-root-user", "--net"));

  private static final List<String> WITH_LOOPBACK =
      List.of("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec \"$@\"", "sh");

  Path modules() {
    return folder.toAbsolutePath().resolve("node_modules");
  }

  Path server() {
    String arch = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "x64";
    return modules().resolve("@restatedev/restate-server-linux-" + arch + "/bin/restate-server");
  }

  /** The software that is missing to measure Restate, and how to get it. */
  Optional<String> missing() {
    if (!Files.isExecutable(server())
        || !Files.isDirectory(modules().resolve("@restatedev/restate-sdk"))) {
      return Optional.of(
          "Restate is not installed: run 'npm install --ignore-scripts --prefix %s @restatedev/restate-server @restatedev/restate-sdk'"
              .formatted(folder));
    }
    if (!succeeds(
        List.of(
            "node", "--eval", "process.exitCode = parseInt(process.versions.node) < 22 ? 1 : 0"))) {
      return Optional.of(
          "Restate's SDK needs Node.js 22 or newer: install it, and put its node first on the PATH");
    }
    return namespace().isPresent()
        ? Optional.empty()
        : Optional.of(
            "Restate runs only in a network namespace, and 'unshare --map-root-user --net ip link set lo up' fails:"
                + " install util-linux and iproute2, and run as root or allow user namespaces");
  }

  /** The words before a command that run it in a new namespace. */
  private static Optional<List<String>> namespace() {
    return UNSHARE.stream()
        .map(unshare -> Stream.concat(unshare.stream(), WITH_LOOPBACK.stream()).toList())
        .filter(words -> succeeds(Stream.concat(words.stream(), Stream.of("true")).toList()))
        .findFirst();
  }

  private static boolean succeeds(List<String> command) {
    try {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      return builder.start().onExit().join().exitValue() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  /** Measures with the data in the folder {@code work}; nothing may be {@link #missing}. */
  List<Row> measure(Path work, ThroughputSizes sizes, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(RestateCommand.NAME));
    arguments.addAll(sizes.arguments());
    arguments.addAll(
        List.of(folder.toAbsolutePath().toString(), work.toString(), Integer.toString(rounds)));
    List<String> command = new ArrayList<>(namespace().orElseThrow());
    command.addAll(OwnProgram.command(arguments));
    Path rows = work.resolve("rows.json");
    Process process = OwnProgram.process(command).redirectOutput(rows.toFile()).start();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(process::destroy));
    try (BufferedReader lines = process.errorReader(UTF_8)) {
      lines.lines().forEach(progress);
    }
    if (process.waitFor() != 0) {
      throw new RunFailedException("Restate was not measured; --part can leave it out");
    }
    return BenchNode.parse(Files.readString(rows));
  }
}
