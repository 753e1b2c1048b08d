package io.mycelium.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.OwnProgram;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Machines on loopback that each have a directory and a warden. */
final class LoopbackMachines implements AutoCloseable {
  private static final String SUBNET = "127.74.80.";

  /** The address of the first machine. */
  static final String FOUNDER = SUBNET + 1;

  private static final Duration END_LIMIT = Duration.ofSeconds(30);

  private final Path folder;
  private final UnaryOperator<List<String>> program;
  private final List<Path> directories = new CopyOnWriteArrayList<>();
  private final Thread ending = Thread.ofPlatform().unstarted(this::kill);

  /** {@code program} gives the command that runs Mycelium with some arguments. */
  LoopbackMachines(Path folder, UnaryOperator<List<String>> program) {
    this.folder = folder;
    this.program = program;
    // Ctrl-C must not leave a fleet behind.
    Runtime.getRuntime().addShutdownHook(ending);
  }

  /** Machines that this launcher starts, and that run programs only in the sandbox. */
  static LoopbackMachines sandboxed(Path folder, Path launcher) {
    List<String> command =
        List.of("env", "MYCELIUM_PROGRAMS_SANDBOX=required", launcher.toString());
    return new LoopbackMachines(
        folder, arguments -> Stream.concat(command.stream(), arguments.stream()).toList());
  }

  /** Starts the first machine, and creates the token for the others. */
  void found(String journal) throws IOException, InterruptedException {
    start("up", "--journal", journal);
    createToken();
  }

  /** Starts the first machine on the embedded journal; returns its directory. */
  Path found() throws IOException, InterruptedException {
    start("up");
    createToken();
    return directories.getFirst();
  }

  private void createToken() throws IOException, InterruptedException {
    String data = directories.getFirst().toString();
    Files.writeString(
        token(), run(List.of("join-token", "create", "--uses", "100", "--data", data)));
  }

  /** Adds a machine; returns the time from the start of the command until its node is ready. */
  Duration join() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    start("join", FOUNDER, "--token-file", token().toString());
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  /** Adds a worker, which needs no address, with this text as its settings. */
  Duration joinWorker(String settings) throws IOException, InterruptedException {
    Files.writeString(
        Files.createDirectory(next()).resolve(FleetDirectory.OPERATOR_FILE), settings);
    long begun = System.nanoTime();
    Path _ = detached(Stream.of("join", FOUNDER, "--worker", "--token-file=" + token()));
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  /** Starts a fleet of its own without an advertised address; returns its directory. */
  Path local(String... flags) throws IOException, InterruptedException {
    return detached(Stream.concat(Stream.of("up"), Stream.of(flags)));
  }

  private Path next() {
    return folder.resolve("machine-" + (size() + 1));
  }

  private Path token() {
    return folder.resolve("token");
  }

  private void start(String... command) throws IOException, InterruptedException {
    Path _ =
        detached(
            Stream.concat(Stream.of(command), Stream.of("--advertise", SUBNET + (size() + 1))));
  }

  private Path detached(Stream<String> command) throws IOException, InterruptedException {
    Path data = next();
    directories.add(data);
    String _ =
        run(Stream.concat(command, Stream.of("--data", data.toString(), "--detach")).toList());
    return data;
  }

  /** The process of a command, not yet started. */
  ProcessBuilder process(List<String> arguments) {
    ProcessBuilder builder = OwnProgram.process(program.apply(arguments));
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    // A start-up cache that is made in the background would disturb the measurement.
    builder
        .environment()
        .merge("MYCELIUM_STARTUP_CACHE", "wait", (mode, wait) -> mode.equals("off") ? mode : wait);
    // The user's own fleet must stay out of this.
    builder.environment().remove("MYCELIUM_URL");
    builder.environment().put("MYCELIUM_CONFIG", folder.resolve("config").toString());
    return builder;
  }

  /** Runs a command, which must succeed; returns its output. */
  String run(List<String> arguments) throws IOException, InterruptedException {
    Path errors = folder.resolve("errors");
    Process process = process(arguments).redirectError(errors.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new RunFailedException(
          "'%s' failed: %s".formatted(String.join(" ", arguments), Files.readString(errors)));
    }
    return output;
  }

  int size() {
    return directories.size();
  }

  /** The process ids of the nodes. */
  List<Long> nodes() {
    return states()
        .flatMap(state -> state.nodes().stream())
        .map(WardenState.NodeState::pid)
        .toList();
  }

  /** The process ids of the wardens. */
  List<Long> wardens() {
    return states().map(WardenState::pid).toList();
  }

  private Stream<WardenState> states() {
    return directories.stream().flatMap(data -> WardenState.read(data).stream());
  }

  /** Kills all machines: wardens first, since they restart their nodes. */
  void kill() {
    List<WardenState> running =
        directories.stream()
            .flatMap(data -> WardenClient.find(data).stream())
            .map(WardenClient::state)
            .toList();
    for (WardenState state : running) {
      ProcessHandle.of(state.pid()).stream()
          .flatMap(warden -> Stream.concat(Stream.of(warden), warden.descendants()))
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
    running.forEach(state -> state.process().awaitEnd(END_LIMIT));
    running.stream()
        .flatMap(state -> state.nodes().stream())
        .forEach(node -> node.process().awaitEnd(END_LIMIT));
  }

  @Override
  public void close() {
    kill();
    Runtime.getRuntime().removeShutdownHook(ending);
  }
}
