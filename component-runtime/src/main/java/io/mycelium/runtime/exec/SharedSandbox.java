package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.confinement.ProcessUsage;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.Supervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sandbox that runs items one after the other. Its process 1 is a shell that reads their commands
 * from one named pipe, and writes their exit statuses to another. One thread uses it at a time.
 *
 * <p>INVARIANT: no item can reach those pipes or the shell's memory. The pipes lose their names
 * before the first item, and the shell runs from a file that its user can't read, which makes the
 * kernel refuse {@code ptrace} and {@code /proc/1/fd}. So a status proves that the item has left no
 * process and no IPC object. After an item that has, the sandbox ends as any other does.
 */
final class SharedSandbox {
  private static final Logger LOG = LoggerFactory.getLogger(SharedSandbox.class);

  /** The folder of the shell and its pipes, among the secrets. No secret has this name. */
  private static final String START = ".start";

  static final Path SHELL = ProgramFolders.SANDBOXED.secrets().resolve(START, "sh");

  /** Lists the sandbox's POSIX message queues. */
  static final String QUEUES = "/dev/mqueue";

  /** The item's standard input, in a folder that it can only read. No secret has this name. */
  private static final String INPUT = ".input";

  private static final int STATUS_DIGITS = 3;
  private static final Duration START_LIMIT = Duration.ofSeconds(10);
  private static final Duration EXIT_LIMIT = Duration.ofSeconds(1);

  private final ProgramSlot.Parts slot;
  private final FileChannel commands;
  private final FileChannel statuses;
  private final Process process;
  private final AttemptRecord.Marks marks;
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
  private @Nullable SandboxTraces traces;
  private @Nullable SharedProcess last;

  /** The control group of the last item; null before the first. */
  private Confinement.@Nullable Held held;

  private SharedSandbox(ProgramSlot.Parts slot, AttemptSpec first, ProgramFolders folders)
      throws AttemptException, IOException {
    this.slot = slot;
    Path start = folders.secrets().resolve(START);
    AttemptProcess.Line shell =
        new AttemptProcess.Line(
            List.of(), Map.of(), AttemptProcess.line(slot, first, folders).declared(), Set.of());
    // Opened for both directions, which does not wait for the other end.
    this.commands = FileChannel.open(start.resolve("commands"), READ, WRITE);
    FileChannel opened = null;
    try {
      opened = FileChannel.open(start.resolve("statuses"), READ, WRITE);
      AttemptProcess.Spawned spawned =
          AttemptProcess.spawn(
              slot,
              first,
              folders,
              new AttemptProcess.Launch(shell, start.resolve("commands"), true));
      this.statuses = opened;
      this.process = spawned.limited().process();
      this.marks = spawned.marks();
    } catch (AttemptException | IOException | RuntimeException e) {
      closeQuietly(commands);
      closeQuietly(opened);
      throw e;
    }
    var _ = process.onExit().thenRunAsync(this::closePipes, slot.threads());
  }

  /** Whether the items of this attempt's program can share a sandbox at all. */
  static boolean suits(ProgramSlot.Parts slot, AttemptSpec attempt) {
    // A device and a writable root keep what an item has written.
    return slot.sandbox() != null
        && !slot.isProcessOne()
        && !slot.program().runsCommands()
        && slot.program().sandbox().devices().isEmpty()
        && attempt.port() == 0;
  }

  /**
   * Starts one over the folders of its first item; empty if this machine can't keep items apart in
   * it.
   */
  static Optional<SharedSandbox> start(
      ProgramSlot.Parts slot, AttemptSpec first, ProgramFolders folders)
      throws AttemptException, IOException, InterruptedException {
    Path start = Files.createDirectory(folders.secrets().resolve(START));
    SharedSandbox sandbox = null;
    try {
      Files.setPosixFilePermissions(
          Files.copy(shellOf(slot), start.resolve("sh")),
          PosixFilePermissions.fromString("--x------"));
      var _ =
          new ProcessBuilder("/bin/sh", "-c", "command -p mkfifo commands statuses")
              .directory(start.toFile())
              .start()
              .waitFor();
      sandbox = new SharedSandbox(slot, first, folders);
      sandbox.awaitShell(first, folders);
      return Optional.of(sandbox);
    } catch (IOException e) {
      LOG.debug("each item gets a sandbox of its own", e);
      if (sandbox != null) {
        var _ = sandbox.end();
      }
      FileTree.delete(folders.overlay());
      return Optional.empty();
    } finally {
      FileTree.delete(start);
    }
  }

  /** The machine's shell would lack its libraries in an image. */
  private static Path shellOf(ProgramSlot.Parts slot) throws IOException {
    Path shell = Path.of("/bin/sh");
    ImageTree root = slot.root().orElse(null);
    if (root == null) {
      return shell;
    }
    Path own = Path.of(root.path() + root.withoutLinks(shell).toString());
    if (!Files.isRegularFile(own, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("the image's shell is no file");
    }
    return own;
  }

  private void awaitShell(AttemptSpec first, ProgramFolders folders) throws IOException {
    // This line ends the pause of the process. A supervisor waits for a second one.
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
    send(prologue(Sandbox.ending(AttemptProcess.linger(slot, first))))
        .completeOnTimeout(OptionalInt.empty(), START_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join()
        .orElseThrow(() -> new IOException("the shell of a shared sandbox has not started"));
    Optional<ProcessHandle> init =
        Supervisor.of(ProcessId.of(process.pid())).flatMap(found -> found.init().handle());
    traces =
        new SandboxTraces(
            slot, init.orElseThrow(() -> new IOException("the shell has exited")), folders);
  }

  /**
   * Ends with the first status, if a child finds other processes and can't open the shell's memory.
   * At the end of its commands, the shell exits with the last status. Its one variable has a name
   * that is reserved. The one program that it runs gets none of its pipes, and no library from a
   * folder that an item can write.
   */
  private static String prologue(String ending) {
    // Only a node that runs as root covers /proc/sys, since that rules out nested sandboxes.
    String hasSameSettings =
        Sandbox.IS_ROOT
            ? "true"
            : "[ \"$(settings || echo failed)\" = \"${MYCELIUM_KERNEL:=$(settings)}\" ]";
    return """
      exec 3>&2 2>/dev/null 4>%1$s
      none() { read -r _ && ! read -r _; }
      settings() {
        exec </dev/null 3>&- 4>&-; unset LD_PRELOAD LD_LIBRARY_PATH LD_AUDIT GCONV_PATH
        cd /proc/sys/kernel && command -p cat shmmax shmall shmmni shm_rmid_forced \
          msgmax msgmni msgmnb sem pid_max ../fs/mqueue/*
      }
      ended() {
        if kill -0 -1; then status=$1; exec 4>&- </dev/null; %3$s; fi
        set -- $1 %2$s/* %2$s/.[!.]* %2$s/..?*
        [ ! -e "$2" ] && [ ! -e "$3" ] && [ ! -e "$4" ] &&
          none </proc/sysvipc/shm && none </proc/sysvipc/msg && none </proc/sysvipc/sem &&
          true 5>/proc/self/fd/1 6>/proc/self/fd/3 && %4$s && ! kill -0 -1 || exit $1
        printf %%03d $1 >&4; return $1
      }
      ( (kill -0 -1 && ! true </proc/1/mem) && true) || exit 1; ended 0
      """
        .formatted(SHELL.resolveSibling("statuses"), QUEUES, ending, hasSameSettings);
  }

  /** The process of an item, paused. The sandbox's folders must be at these paths. */
  AttemptProcess run(
      ProgramSlot.Parts its, AttemptSpec item, ProgramFolders folders, Supervision supervision)
      throws AttemptException, IOException {
    AttemptProcess.Line line = AttemptProcess.line(its, item, folders);
    line.logWarnings(item);
    String command = command(line, input(item, folders));
    ProcessHandle init = Objects.requireNonNull(traces).init();
    AttemptRecord.Marks own =
        new AttemptRecord.Marks(
            marks.mark(), AttemptProcess.newGroup(its), marks.stdout(), ProcessUsage.ownMs(init));
    Confinement.Held before = held;
    Confinement.Held group = AttemptProcess.hold(its, own.group(), init.pid(), 0);
    held = group;
    if (before != null) {
      before.close();
    }
    ProgramProcess ordinary = new SupervisedProcess(supervision, own, process);
    SharedProcess shared = new SharedProcess(this, command, ordinary, folders);
    last = shared;
    return new AttemptProcess(its, shared, group, AttemptProcess.linger(its, item), own);
  }

  private static Path input(AttemptSpec item, ProgramFolders folders) throws IOException {
    Files.deleteIfExists(folders.secrets().resolve(INPUT));
    if (item.input().length == 0) {
      return Path.of("/dev/null");
    }
    Files.write(folders.secrets().resolve(INPUT), item.input());
    return ProgramFolders.SANDBOXED.secrets().resolve(INPUT);
  }

  private static String command(AttemptProcess.Line line, Path input) throws AttemptException {
    StringBuilder text = new StringBuilder("(export");
    line.variables()
        .forEach(
            (name, value) ->
                text.append(quoted(name + "=" + line.declared().getOrDefault(name, value))));
    text.append("; exec");
    line.words().forEach(word -> text.append(quoted(word)));
    text.append(") <").append(input);
    // Opened anew, so that a flag such as O_NONBLOCK does not reach the next item.
    text.append(" >/proc/self/fd/1 2>/proc/self/fd/3 3>&- 4>&-; ended $?\n");
    if (text.indexOf("\0") >= 0) {
      throw AttemptException.notStarted("its command has a NUL character; remove that");
    }
    return text.toString();
  }

  private static String quoted(String word) {
    return " '" + word.replace("'", "'\\''") + "'";
  }

  /**
   * Sends commands on another thread, since a shell that does not read must not stop its own
   * supervision. Completes with their status, or with none if the sandbox has exited.
   */
  CompletableFuture<OptionalInt> send(String text) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    sent = written;
    return CompletableFuture.supplyAsync(() -> exchange(text, written), slot.threads());
  }

  private OptionalInt exchange(String text, CompletableFuture<Void> written) {
    try {
      for (ByteBuffer rest = UTF_8.encode(text); rest.hasRemaining(); ) {
        var _ = commands.write(rest);
      }
      written.complete(null);
      ByteBuffer status = ByteBuffer.allocate(STATUS_DIGITS);
      while (status.hasRemaining()) {
        var _ = statuses.read(status);
      }
      return OptionalInt.of(Integer.parseInt(new String(status.array(), US_ASCII)));
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }

  /** Lets the sandbox exit with the status of its current item. */
  void retire() {
    var _ = sent.thenRun(() -> closeQuietly(commands));
  }

  /** The sandbox's outermost process, whose pipes have the output of its items. */
  Process process() {
    return process;
  }

  /** Empties the temporary folders; false if the next item needs a new sandbox instead. */
  boolean reset(ProgramFolders folders) {
    try {
      return last != null && last.isOver() && Objects.requireNonNull(traces).remove(folders);
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }

  /** Whether it has stayed fit for an item while it was idle. */
  boolean isIntact(ProgramSlot.Parts next) {
    return process.isAlive() && Objects.requireNonNull(traces).isIntact(next);
  }

  /** Whether an item has written to the image, which has the programs that process 1 runs. */
  boolean hasChangedImage(ProgramFolders folders) {
    return Objects.requireNonNull(traces).hasChangedImage(folders);
  }

  /** Ends it, and returns the ids of the processes that outlast the limit. */
  List<Long> end() {
    retire();
    try (Confinement.Held _ = held) {
      Process exited =
          process
              .onExit()
              .completeOnTimeout(process, EXIT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
              .join();
      // A supervisor that was killed has not waited for its sandbox.
      return !exited.isAlive() && exited.exitValue() < ProgramAttempt.SIGNALS
          ? List.of()
          : ProcessTree.of(marks.mark())
              .end(Optional.of(process.toHandle()), slot.node().processes().kill())
              .join();
    }
  }

  private void closePipes() {
    closeQuietly(commands);
    closeQuietly(statuses);
  }

  private static void closeQuietly(@Nullable FileChannel pipe) {
    try {
      if (pipe != null) {
        pipe.close();
      }
    } catch (IOException e) {
      LOG.debug("a pipe of a sandbox was not closed", e);
    }
  }
}
