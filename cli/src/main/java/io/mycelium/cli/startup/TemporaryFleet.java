package io.mycelium.cli.startup;

import io.mycelium.cli.Verbs;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import picocli.CommandLine;

/** A fleet in a temporary directory; closing it stops the fleet and deletes the directory. */
public final class TemporaryFleet implements AutoCloseable {
  /** The first node. */
  public static final String NODE = "node-1";

  /**
   * Generous limits: measuring begins once all nodes are ready, which takes long on a busy machine,
   * and no node may be declared dead meanwhile.
   */
  public static final String PATIENT =
      """
      mycelium.start-limit = 10m
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 2m
      """;

  /** How long a node may take to stop, including the writing of a start-up cache. */
  private static final Duration END_LIMIT = Duration.ofMinutes(5);

  private static final Duration READY_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);

  private final Verbs verbs;
  private final Path work;
  private final Thread ending;

  /** Starts one node; returns when it is ready. */
  public TemporaryFleet(Supplier<CommandLine> program) throws IOException {
    this(program, 1, "");
  }

  /**
   * Starts so many nodes; returns when all are ready.
   *
   * @param settings of the fleet, as an operator writes them
   */
  public TemporaryFleet(Supplier<CommandLine> program, int nodes, String settings)
      throws IOException {
    this.work = Files.createTempDirectory("mycelium-bench");
    this.verbs = new Verbs(program, data());
    Files.createDirectories(data());
    Files.writeString(data().resolve(FleetDirectory.OPERATOR_FILE), PATIENT + settings);
    // Ctrl-C must not leave a fleet behind.
    this.ending = Thread.ofPlatform().unstarted(this::stop);
    Runtime.getRuntime().addShutdownHook(ending);
    try {
      run("up", "--nodes", Integer.toString(nodes), "--detach");
    } catch (RunFailedException e) {
      close();
      throw e;
    }
  }

  /** The fleet directory. */
  public Path data() {
    return work.resolve("fleet");
  }

  /** The path of a working file beside the fleet's directory. */
  public Path file(String name) {
    return work.resolve(name);
  }

  /** Runs a verb on this fleet, which must succeed. */
  public void run(String... verb) {
    String _ = output(verb);
  }

  /** The same, and returns the command's output. */
  public String output(String... verb) {
    Verbs.Ended ended = verbs.execute(List.of(verb));
    if (ended.code() != 0) {
      throw new RunFailedException(ended.toString());
    }
    return ended.output();
  }

  /** The node as its warden knows it. */
  WardenState.NodeState node() {
    return LocalNodes.named(data(), NODE)
        .orElseThrow(() -> new RunFailedException("the fleet has no " + NODE));
  }

  /** Stops the node in order, with all its shutdown steps; it is not restarted. */
  public void endNode() throws InterruptedException {
    ProcessHandle process = process();
    run("node-process", "end", NODE);
    awaitDown(process);
  }

  /** Kills the node; it stays down. */
  public void killNode() throws InterruptedException {
    ProcessHandle process = process();
    run("node-process", "hold", NODE);
    run("node-process", "kill", NODE);
    awaitDown(process);
  }

  private ProcessHandle process() {
    return ProcessHandle.of(node().pid())
        .orElseThrow(() -> new RunFailedException(NODE + " does not run"));
  }

  private void awaitDown(ProcessHandle process) throws InterruptedException {
    await("the end of " + NODE, END_LIMIT, () -> process.isAlive() || node().pid() != 0);
  }

  /** Lets the node start; returns it when it is ready. */
  public WardenState.NodeState startNode() throws InterruptedException {
    run("node-process", "release", NODE);
    await("READY of " + NODE, READY_LIMIT, () -> !node().isReady());
    return node();
  }

  // The warden times these steps, so polling costs no accuracy.
  private static void await(String what, Duration limit, BooleanSupplier goesOn)
      throws InterruptedException {
    Deadline end = Deadline.after(limit);
    while (goesOn.getAsBoolean()) {
      if (end.isOver()) {
        throw new RunFailedException("%s was not seen within %s".formatted(what, limit));
      }
      Deadline.pause(POLL);
    }
  }

  private void stop() {
    Optional<WardenClient> warden = WardenClient.find(data());
    if (warden.isPresent()) {
      warden.get().order("stop", "");
      warden.get().awaitEnd(END_LIMIT);
    }
  }

  @Override
  public void close() throws IOException {
    stop();
    Runtime.getRuntime().removeShutdownHook(ending);
    FileTree.delete(work);
  }
}
