package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.ProcFile;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of a supervised attempt. Nothing in it is forced to disk, so it is valid only within
 * one boot. All methods block.
 */
public record SupervisedFolder(Path path, AttemptRecord record) {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisedFolder.class);
  private static final String BOOT =
      ProcFile.read(Path.of("/proc/sys/kernel/random/boot_id")).strip();
  private static final String RECORD = "attempt.json";
  private static final String SCRIPT = "watch.sh";
  private static final String OWNER = "owner";
  private static final String STATE = "state";
  private static final String EXIT = "exit";
  private static final String OUTCOME = "outcome";
  private static final byte SUCCEEDED = 'S';
  private static final byte FAILED = 'F';
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration PAUSE_LIMIT = Duration.ofSeconds(5);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(1);

  /** Writes the files that the watcher needs, with this JVM as the owner. */
  public void create(Map<String, Object> variables) throws IOException {
    Files.writeString(path.resolve(SCRIPT), record.supervisor().watchScript(variables));
    // These two get their disk space now.
    Files.writeString(path.resolve(STATE), "\n");
    Files.writeString(path.resolve(EXIT), "\n");
    LogSpool.create(path);
    own();
    Files.write(path.resolve(RECORD), record.encode(place(path)));
  }

  /** A copy has another inode, also if it has taken the original's path. */
  private static String place(Path folder) throws IOException {
    return BOOT + " " + Files.getAttribute(folder, "unix:ino") + " " + folder.toRealPath();
  }

  /** Empty unless the folder has a valid record that was written here, in this boot. */
  public static Optional<SupervisedFolder> open(Path folder) {
    try {
      return folder.resolve(RECORD).toFile().exists()
          ? Optional.of(
              new SupervisedFolder(
                  folder,
                  AttemptRecord.decode(Files.readAllBytes(folder.resolve(RECORD)), place(folder))))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("{} can't be adopted: {}", folder, e.toString());
      return Optional.empty();
    }
  }

  /** The supervised ones among the folders of a node's attempts. */
  public static List<SupervisedFolder> allIn(Path attempts) {
    return Stream.of(Objects.requireNonNullElse(attempts.toFile().listFiles(), new File[0]))
        .sorted()
        .flatMap(folder -> open(folder.toPath()).stream())
        .toList();
  }

  /** The marks of their processes. */
  public static List<String> marksIn(Path attempts) {
    return allIn(attempts).stream().map(each -> each.record.marks().mark()).toList();
  }

  /**
   * Has the programs of exited JVMs paused, unless they may continue, and kills those that can't be
   * shown to be. Returns the ids of the processes that outlast that.
   */
  public static List<Long> pauseAll(List<SupervisedFolder> folders) {
    Deadline end = Deadline.after(PAUSE_LIMIT);
    List<SupervisedFolder> open = new ArrayList<>(folders);
    open.removeIf(SupervisedFolder::isSettled);
    open.forEach(SupervisedFolder::wake);
    while (!end.isOver() && open.stream().anyMatch(each -> !each.record.supervisor().isBroken())) {
      Deadline.pauseUnlessInterrupted(POLL);
      open.removeIf(SupervisedFolder::isSettled);
    }
    open.forEach(each -> LOG.warn("the program in {} was not paused, and is killed", each.path));
    return open.stream().flatMap(each -> each.kill().stream()).toList();
  }

  private boolean isSettled() {
    ProcessId owner = ProcessId.parse(read(OWNER));
    WatcherReport report = report();
    return owner.lives()
        || !record.supervisor().init().lives()
        || (report.leftBy() == owner.pid()
            && (report.phase() == Phase.PAUSED || report.phase() == Phase.RUNNING)
            && !record.supervisor().isBroken());
  }

  private void wake() {
    // Before its first report, the watcher may have no handler for the signal.
    if (wasWatched()) {
      record.supervisor().watcher().handle().ifPresent(ProcessHandle::destroy);
    }
  }

  /** Makes this JVM the owner. A paused program resumes as soon as this JVM has a lease. */
  public void own() throws IOException {
    AtomicFile.replace(
        path.resolve(OWNER),
        draft -> Files.writeString(draft, ProcessId.of(ProcessHandle.current().pid()) + "\n"));
    wake();
  }

  /** Whether the watcher may have taken anything from the program's pipes. */
  public boolean wasWatched() {
    return report().phase() != Phase.STARTING;
  }

  /** Whether the JVM that has started or adopted the attempt still runs. */
  public boolean hasOwner() {
    return ProcessId.parse(read(OWNER)).lives();
  }

  /** The watcher's latest report. */
  public WatcherReport report() {
    return WatcherReport.parse(read(STATE));
  }

  /** The sandbox's exit status; empty while it runs, and after {@link #dropExitStatus}. */
  public OptionalInt exitStatus() {
    String text = read(EXIT).strip();
    return text.matches("\\d{1,3}") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
  }

  /** To be called before the node kills the program or deletes its outputs. */
  public void dropExitStatus() {
    delete(path, EXIT);
  }

  /** Whether the program or its supervisor still has processes. */
  public boolean hasProcesses() {
    return record.supervisor().shell().lives() || record.supervisor().init().lives();
  }

  /** Whether the program can go on, or has left a whole result. */
  public boolean isAdoptable() {
    if (isWithdrawn()) {
      return false;
    }
    return hasProcesses()
        ? !record.supervisor().isBroken()
            && report().phase() != Phase.KILLED
            && Files.exists(path.resolve(EXIT))
        : hasOutcome() || (report().phase() == Phase.ENDED && exitStatus().isPresent());
  }

  /** Whether the program runs on a Java runtime that was deleted with an old installation. */
  public boolean usesDeletedJava() {
    List<ProcessId> all = new ArrayList<>(List.of(record.supervisor().init()));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).children());
    }
    return all.stream()
        .flatMap(each -> each.handle().flatMap(handle -> handle.info().command()).stream())
        .anyMatch(
            file ->
                file.startsWith(record.resources().java() + "/") && file.endsWith(" (deleted)"));
  }

  /** Whether the sandbox's Java runtime was deleted or replaced since the program's start. */
  public boolean hasLostJava() throws IOException {
    long before = record.resources().javaInode();
    long now = javaInode(record.resources().java());
    return now == 0 || (before != 0 && now != before);
  }

  /** The inode of a Java runtime's launcher, which a new hard link keeps; 0 if there is none. */
  public static long javaInode(Path runtime) throws IOException {
    Path java = runtime.resolve("bin/java");
    return Files.exists(java) ? (Long) Files.getAttribute(java, "unix:ino") : 0;
  }

  /** When the program was started. */
  public FileTime started() throws IOException {
    return Files.getLastModifiedTime(path.resolve(SCRIPT));
  }

  /** Keeps a success or a failure for a later JVM. */
  public void store(TaskOutcome outcome) {
    switch (outcome) {
      case TaskOutcome.Succeeded(byte[] result) -> store(SUCCEEDED, result);
      case TaskOutcome.Failed(String reason) -> store(FAILED, reason.getBytes(UTF_8));
      case TaskOutcome.Cancelled() -> withdraw();
    }
  }

  private void store(byte kind, byte[] content) {
    try {
      if (!isWithdrawn()) {
        AtomicFile.replace(
            path.resolve(OUTCOME),
            draft ->
                Files.write(
                    draft, ByteBuffer.allocate(content.length + 1).put(kind).put(content).array()));
      }
    } catch (IOException e) {
      LOG.warn("the outcome in {} would not survive a restart: {}", path, e.toString());
      withdraw();
    }
  }

  /** Whether a JVM has seen the program end, and has logged all its output. */
  public boolean hasOutcome() {
    return path.resolve(OUTCOME).toFile().length() > 0;
  }

  /** The stored outcome, if it {@link #hasOutcome has one}. */
  public TaskOutcome outcome() throws IOException {
    byte[] stored = Files.readAllBytes(path.resolve(OUTCOME));
    byte[] content = Arrays.copyOfRange(stored, 1, stored.length);
    return stored[0] == SUCCEEDED
        ? new TaskOutcome.Succeeded(content)
        : new TaskOutcome.Failed(new String(content, UTF_8));
  }

  /** Whether the attempt was {@linkplain #withdraw withdrawn}. */
  public boolean isWithdrawn() {
    return !Files.exists(path.resolve(RECORD));
  }

  /** From now on nobody adopts the attempt, and its program ends with its owner's lease. */
  public void withdraw() {
    delete(path, RECORD);
  }

  /**
   * Withdraws the attempt, kills it without resuming it, and deletes its secrets. Returns the
   * processes that are left.
   */
  public List<Long> kill() {
    withdraw();
    List<Long> left = List.of();
    if (hasProcesses() || record.supervisor().watcher().lives()) {
      killSandbox();
      left =
          ProcessTree.of(record.marks().mark())
              .end(record.supervisor().init().handle(), KILL_LIMIT)
              .join();
    }
    deleteSecrets();
    return left;
  }

  /** Kills the program, and gives the supervisor a moment to store the last output and exit. */
  public void killSandbox() {
    dropExitStatus();
    record.supervisor().init().handle().ifPresent(ProcessHandle::destroyForcibly);
    Deadline end = Deadline.after(PAUSE_LIMIT);
    while (hasProcesses() && !end.isOver()) {
      Deadline.pauseUnlessInterrupted(POLL);
    }
  }

  /** Deletes the secrets of a program that has ended. */
  public void deleteSecrets() {
    delete(path, "secrets");
  }

  /** Kills the program in a folder, if there is one, and deletes the data that it has left. */
  public static void erase(Path folder) throws IOException {
    Optional<SupervisedFolder> supervised = open(folder);
    if (supervised.isPresent()) {
      var _ = supervised.get().kill();
      FileTree.delete(folder);
    }
    // A withdrawn attempt has no record, and its slot deletes the rest.
    Files.deleteIfExists(folder.resolve(OUTCOME));
    FileTree.delete(folder.resolve(LogSpool.FOLDER));
  }

  private String read(String name) {
    return ProcFile.read(path.resolve(name));
  }

  private static void delete(Path folder, String name) {
    try {
      FileTree.delete(folder.resolve(name));
    } catch (IOException e) {
      LOG.warn("{} can't be deleted: {}", folder.resolve(name), e.toString());
    }
  }
}
