package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.AttemptSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A sandbox that runs the items of a batch one after the other. Its process 1 is a shell that reads
 * them from the node. After an item that leaves other processes behind, it ends as any sandbox
 * does.
 */
final class SharedSandbox implements AutoCloseable {
  /** The item's standard input, in a folder that it can only read. No secret has this name. */
  private static final String INPUT = ".input";

  private static final Duration EXIT_LIMIT = Duration.ofSeconds(1);

  private final ProgramSlot.Parts slot;
  private final ProgramFolders folders;
  private final AttemptProcess sandbox;
  private final CompletableFuture<Integer> exit;
  private final List<Set<PosixFilePermission>> modes;
  private final List<Path> mountPoints;
  private final String marker = "~" + UUID.randomUUID();

  /** Sent before the first command. */
  private String prologue;

  private byte[] input = new byte[0];
  private @Nullable SandboxedCommand last;

  /** Starts it. The calling thread must live until it is closed. */
  SharedSandbox(ProgramSlot.Parts slot, AttemptSpec first, ProgramFolders folders)
      throws AttemptException, IOException {
    this.slot = slot;
    this.folders = folders;
    this.mountPoints =
        Stream.concat(
                Objects.requireNonNull(slot.sandbox()).visible().stream(),
                OfferMounts.of(slot).places().stream())
            .toList();
    // The empty line ends the pause of the process.
    this.prologue =
        """

        exec 3>&2 2>/dev/null
        ended() {
          if kill -s 0 -- -1; then status=$1; %s; fi
          printf '%s%%03d' $1 >&3; printf '%s%%03d' $1
        }
        """
            .formatted(Sandbox.ending(AttemptProcess.linger(slot, first)), marker, marker);
    AttemptProcess.Line shell =
        new AttemptProcess.Line(
            List.of(), Map.of(), AttemptProcess.line(slot, first, folders).declared(), Set.of());
    this.sandbox =
        AttemptProcess.start(
            slot,
            first,
            folders,
            new AttemptProcess.Launch(shell, Path.of("/dev/stdin"), Optional.empty()));
    this.modes = modes(folders);
    this.exit = sandbox.child().orElseThrow().onExit().thenApply(Process::exitValue);
  }

  /** The process of an item, paused. */
  AttemptProcess start(AttemptSpec item) throws AttemptException, IOException {
    AttemptProcess.Line line = AttemptProcess.line(slot, item, folders);
    line.logWarnings(item);
    if (!Arrays.equals(input, item.input())) {
      input = item.input();
      Files.write(folders.secrets().resolve(INPUT), input);
    }
    StringBuilder text = new StringBuilder(prologue).append("(export");
    line.variables()
        .forEach(
            (name, value) ->
                text.append(quoted(name + "=" + line.declared().getOrDefault(name, value))));
    text.append("; exec");
    line.words().forEach(word -> text.append(quoted(word)));
    text.append(" <")
        .append(input.length == 0 ? "/dev/null" : ProgramFolders.SANDBOXED.secrets().resolve(INPUT))

        // Opened anew, so that a flag such as O_NONBLOCK does not reach the next item.
        .append(" >/proc/self/fd/1 2>/proc/self/fd/3 3>&-); ended $?\n");
    if (text.indexOf("\0") >= 0) {
      throw AttemptException.notStarted("its command has a NUL character; remove that");
    }
    prologue = "";
    // On another thread, since a sandbox that does not read must not stop its own supervision.
    last =
        new SandboxedCommand(
            sandbox.child().orElseThrow(),
            exit,
            marker,
            () -> slot.threads().execute(() -> send(text.toString())));
    return sandbox.running(last);
  }

  private static String quoted(String word) {
    return " '" + word.replace("'", "'\\''") + "'";
  }

  private void send(String text) {
    try {
      OutputStream commands = sandbox.child().orElseThrow().getOutputStream();
      commands.write(text.getBytes(UTF_8));
      commands.flush();
    } catch (IOException _) {
      // The sandbox has exited, which ends the command with its status.
    }
  }

  /** Empties the temporary folders; false if the next item needs a new sandbox instead. */
  boolean reset() {
    if (last == null || !last.hasLeftSandboxIdle()) {
      return false;
    }
    try {
      empty(folders.temporary());
      empty(folders.sharedMemory());
      return modes(folders).equals(modes);
    } catch (IOException | DirectoryIteratorException | UncheckedIOException e) {
      return false;
    }
  }

  private void empty(Path folder) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        if (!hasOnlyMountPoints(file)) {
          // Fails for a folder with content: a running sandbox could replace it by a link.
          Files.delete(file);
        }
      }
    }
  }

  /** Bubblewrap makes the folders that lead to a visible or offered path below {@code /tmp}. */
  private boolean hasOnlyMountPoints(Path entry) throws IOException {
    try (Stream<Path> below = Files.walk(entry)) {
      return below
          .map(folders.temporary()::relativize)
          .map(ProgramFolders.SANDBOXED.temporary()::resolve)
          .allMatch(seen -> mountPoints.stream().anyMatch(each -> each.startsWith(seen)));
    }
  }

  private static List<Set<PosixFilePermission>> modes(ProgramFolders folders) throws IOException {
    return List.of(
        Files.getPosixFilePermissions(folders.temporary()),
        Files.getPosixFilePermissions(folders.sharedMemory()),
        Files.getPosixFilePermissions(folders.outputs()));
  }

  @Override
  public void close() throws AttemptException {
    slot.threads().execute(() -> send("\nexit\n"));
    var _ = exit.completeOnTimeout(0, EXIT_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
    if (!sandbox.end().isEmpty()) {
      throw new AttemptException("program-failed", "a process of the batch could not be ended");
    }
  }
}
