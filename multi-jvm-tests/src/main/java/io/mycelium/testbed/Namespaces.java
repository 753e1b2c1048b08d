package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * One set of network, process, mount and host name namespaces.
 *
 * <p>INVARIANT: nothing outlives the JVM. The namespaces have no name, and their first process
 * reads a pipe from the JVM. When the pipe closes, that process exits, and the kernel kills the
 * others and removes the links and mounts.
 */
final class Namespaces implements AutoCloseable {
  private static final String READY = "ready";

  private final Process parent;
  private final ProcessHandle init;
  private final String processNamespace;

  private Namespaces(Process parent) {
    this.parent = parent;
    this.init = parent.children().findFirst().orElseThrow();
    this.processNamespace = processNamespace(init);
  }

  static Namespaces create() {
    // Bash, as process 1, also collects the exit codes of orphans.
    String command =
        "exec unshare --net --pid --mount --uts --fork --mount-proc bash -c \"echo $1; read -r\"";
    try {
      Process parent = Programs.builder(Programs.script(command, READY)).start();
      StringBuilder said = new StringBuilder();
      String line;
      while ((line = parent.inputReader(UTF_8).readLine()) != null) {
        if (line.equals(READY)) {
          return new Namespaces(parent);
        }
        said.append(line);
      }
      throw new FleetException("hosts need root on Linux, to create namespaces: " + said);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The id of the first process, as the machine counts. */
  long pid() {
    if (!init.isAlive()) {
      throw new FleetException("the namespaces have been removed");
    }
    return init.pid();
  }

  /** A command that runs in all of the namespaces, in this folder. */
  List<String> command(Path folder, List<String> command) {
    // The shell stays outside of the process namespace. A forking nsenter would stop with a frozen
    // program, and then never collect its exit code.
    return Stream.of(
            List.of("nsenter", "--target", Long.toString(pid())),
            List.of("--net", "--pid", "--mount", "--uts", "--no-fork"),
            List.of("sh", "-c", "cd \"$0\" && (exec \"$@\"); exit $?", folder.toString()),
            command)
        .flatMap(List::stream)
        .toList();
  }

  /** Runs a script in all of the namespaces. */
  void run(String script, Object... arguments) {
    Programs.done(Programs.builder(command(Path.of("/"), Programs.script(script, arguments))));
  }

  /** Runs a script in the network namespace only, where it sees the machine's process ids. */
  void runInNetwork(String script, Object... arguments) {
    List<String> enter = List.of("nsenter", "--target", Long.toString(pid()), "--net");
    Programs.done(
        Programs.builder(
            Stream.concat(enter.stream(), Programs.script(script, arguments).stream()).toList()));
  }

  /**
   * Opens a socket or device, which belongs to the network namespace from then on. The action must
   * start no thread, since that would stay in the namespace.
   */
  <T> T open(Callable<T> action) throws IOException {
    Path network = Path.of("/proc/%d/ns/net".formatted(pid()));
    FutureTask<T> task =
        new FutureTask<>(
            () -> {
              try (var namespace = SystemCalls.Descriptor.open(network, SystemCalls.READ_ONLY)) {
                namespace.enterNetwork();
              }
              return action.call();
            });
    Thread.ofPlatform().daemon().start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }

  /** The path by which the JVM reaches a file of the mount namespace. */
  Path fromOutside(Path file) {
    return Path.of("/proc/%d/root%s".formatted(pid(), file));
  }

  /** All processes but the first. */
  List<ProcessHandle> processes() {
    return ProcessHandle.allProcesses()
        .filter(each -> !each.equals(init) && processNamespace(each).equals(processNamespace))
        .toList();
  }

  private static String processNamespace(ProcessHandle process) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/%d/ns/pid".formatted(process.pid()))).toString();
    } catch (IOException e) {
      return "process %d has ended".formatted(process.pid());
    }
  }

  /** Kills all processes, and waits until they are gone. */
  @Override
  public void close() {
    init.destroyForcibly();
    Waiting.awaitTrue("the end of a host's processes", Waiting.LIMIT, () -> !parent.isAlive());
  }
}
