package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.instance.FileWaits;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.exec.KilledMarker;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.exec.TerminalLine;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.mask.MaskFile;
import io.mycelium.runtime.mask.SecretMask;
import io.mycelium.runtime.supervisor.LogSpool;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves files between the folders of attempts and the fleet's store. Blocks, until interrupted. */
public final class AttemptStore {
  private static final Logger LOG = LoggerFactory.getLogger(AttemptStore.class);
  private static final int ADDED_AT_ONCE = 128;
  private static final long REPORT_EVERY_BYTES = 128 << 20;

  /** Receives the progress of a step, from 0 to 1. */
  @FunctionalInterface
  interface Steps {
    void progress(double fraction, String message);
  }

  /** This node has no room for an output, as opposed to the node for its second copy. */
  static final class NoRoomHere extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoRoomHere(FileStoreException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** An input has changed while its program could read it. */
  static final class DamagedInput extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DamagedInput(String name) {
      super(
          "the node's copy of the input '%s' was damaged while the program ran, so the result is discarded; run the work again, and check the node's disk"
              .formatted(name));
    }
  }

  private final Path root;
  private final FileStore files;
  private final InputCopies copies;
  private final ItemGroups groups;

  /** Gives attempts their folders below {@code root}. */
  public AttemptStore(Path root, FileStore files, InputCopies copies) {
    this.root = root;
    this.files = files;
    this.copies = copies;
    this.groups = new ItemGroups(files, ItemGroups.MAX_WAIT);
  }

  ItemGroups groups() {
    return groups;
  }

  /**
   * Deletes the folders that a crash has left, after copying the programs' output to their logs.
   * Call it before the first attempt.
   *
   * @param kept the folders of attempts that may be adopted
   */
  public static void recover(Path root, LogFolder logs, Set<Path> kept) {
    for (File folder : Objects.requireNonNullElse(root.toFile().listFiles(), new File[0])) {
      if (kept.contains(folder.toPath())) {
        continue;
      }
      if (new StdoutFile(folder.toPath()).sizeBytes() > 0 || LogSpool.isIn(folder.toPath())) {
        logs.complete(folder.getName(), log -> logOutput(folder.toPath(), log));
      }
      delete(folder.toPath());
    }
    if (kept.isEmpty()) {
      delete(root);
    }
  }

  /** Logs the output that a program without an outcome has left in its folder. */
  static void logOutput(Path folder, AttemptLogs.Log log) {
    try {
      SecretMask mask = new MaskFile(folder).read();
      Consumer<String> masked = line -> log.append(TerminalLine.masked(line, mask));
      LogSpool printed = LogSpool.open(folder, LogSpool.STDOUT, log::lines, mask, masked);
      LogSpool errors = LogSpool.open(folder, LogSpool.STDERR, log::lines, mask, masked);
      printed.finish();
      errors.finish();
    } catch (IOException e) {
      LOG.warn("the log of {} lacks its last lines: {}", folder, e.toString());
    }
    StdoutFile stdout = new StdoutFile(folder);
    if (stdout.sizeBytes() > 0) {
      StdoutExcerpt.keep(stdout, false, log);
    }
  }

  /** Deletes the output of an erased attempt, which {@link #recover} would log. */
  public static void erase(Path root, LeaseHolder attempt) {
    try {
      SupervisedFolder.erase(folderOf(root, attempt));
      Files.deleteIfExists(new StdoutFile(folderOf(root, attempt)).path());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path folderOf(LeaseHolder attempt) {
    return folderOf(root, attempt);
  }

  private static Path folderOf(Path root, LeaseHolder attempt) {
    return root.resolve(attempt.task() + "@" + attempt.attempt());
  }

  static void delete(Path folder) {
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      LOG.warn("{} stays until the next start: {}", folder, e.toString());
    }
  }

  /**
   * Puts the inputs into a folder, and waits for nodes that may have them.
   *
   * @param link whether the attempt may get the store's own files, because it can't change them
   */
  void stage(List<TaskFile> packed, AttemptFolders folders, boolean link, Steps steps) {
    List<TaskFile> inputs = expand(packed, folders, why -> steps.progress(0, why));
    long copiedBytes = link ? 0 : inputs.stream().mapToLong(TaskFile::sizeBytes).sum();
    if (copiedBytes > 0) {
      FileRetries.run(
          "copying the inputs",
          () -> copies.reserve(folders.root(), copiedBytes),
          text -> steps.progress(0, text));
    }
    if (inputs.size() > 1) {
      files.prefetch(TaskFile.contents(inputs));
    }
    for (int i = 0; i < inputs.size(); i++) {
      TaskFile input = inputs.get(i);
      String step = FileWaits.input(i + 1, inputs.size());
      steps.progress(0, step);
      FileRetries.download(
          step, bytes -> place(input, folders, link, bytes), text -> steps.progress(0, text));
    }
    steps.progress(0, "");
  }

  private List<TaskFile> expand(
      List<TaskFile> packed, AttemptFolders folders, Consumer<String> waits) {
    List<TaskFile> inputs = new ArrayList<>();
    FileRetries.run(
        FileWaits.LIST,
        () -> inputs.addAll(ListedFiles.expand(packed, list -> readList(list, folders))),
        waits);
    return inputs;
  }

  /** The folder keeps a list of inputs, so that {@link #confirm} depends on no other node. */
  private byte[] readList(StoredFile list, AttemptFolders folders) {
    try {
      Path own = folders.root().resolve(list.digest().hex() + ".list");
      byte[] bytes = Files.exists(own) ? Files.readAllBytes(own) : new byte[0];
      if (!Digest.of(bytes).equals(list.digest())) {
        bytes = files.read(list);
        Files.write(own, bytes);
      }
      return bytes;
    } catch (IOException | UncheckedIOException e) {
      throw FileStoreException.io("keep the list of inputs", e);
    }
  }

  private void place(TaskFile input, AttemptFolders folders, boolean link, Progress bytes) {
    var _ = files.fetch(input.content(), bytes);
    try {
      Path target = folders.input(input.name());
      if (!link || !files.links().add(input.content(), target)) {
        files.links().copy(input.content(), target);
      }
    } catch (IOException | UncheckedIOException e) {
      throw FileStoreException.io("write the input '%s'".formatted(input.name()), e);
    }
  }

  /**
   * Checks the linked inputs of a program that has succeeded, and takes them out of its folder.
   *
   * @throws DamagedInput if its result must not be used
   */
  void confirm(List<TaskFile> packed, AttemptFolders folders, Steps steps) {
    List<TaskFile> inputs = expand(packed, folders, why -> steps.progress(1, why));
    for (int i = 0; i < inputs.size(); i++) {
      TaskFile input = inputs.get(i);
      String step = "checking input %d of %d".formatted(i + 1, inputs.size());
      if ((i + 1) % ADDED_AT_ONCE == 0) {
        steps.progress(1, step);
      }
      Progress bytes = inSteps(message -> steps.progress(1, step + message));
      try {
        Path link = folders.inputs().resolve(input.name());
        if (!files.links().removeIfSound(input.content(), link, bytes)) {
          throw new DamagedInput(input.name());
        }
      } catch (IOException | UncheckedIOException e) {
        throw FileStoreException.io("check the input '%s'".formatted(input.name()), e);
      }
    }
  }

  /** Takes linked inputs out of a folder unchecked, so that the next attempt needs no new check. */
  void release(List<TaskFile> inputs, AttemptFolders folders) {
    try {
      for (TaskFile input : inputs) {
        files.links().remove(input.content(), folders.inputs().resolve(input.name()));
      }
    } catch (IOException | UncheckedIOException | FileStoreException e) {
      LOG.debug("the inputs are deleted with their folder", e);
    }
  }

  /**
   * The output files by name.
   *
   * @throws IllegalArgumentException if the folder has something that can't be an output
   */
  static SortedMap<String, Path> outputsIn(AttemptFolders folders) {
    try {
      return folders.outputFiles();
    } catch (IOException e) {
      throw FileStoreException.io("read the output folder", e);
    }
  }

  /**
   * Stores the outputs on two nodes, and returns them, or lists of them if they are too many.
   *
   * @param found the files, in the order of their names
   * @param wait whether to wait for nodes that do not answer
   * @param mayMove as in {@link FileStore#addAll}
   */
  List<TaskFile> collect(
      TaskId task, Map<String, Path> found, boolean wait, BooleanSupplier mayMove, Steps steps) {
    if (found.isEmpty()) {
      return List.of();
    }
    Consumer<Runnable> run =
        wait
            ? step -> FileRetries.run(FileWaits.OUTPUTS, step, text -> steps.progress(1, text))
            : Runnable::run;
    List<TaskFile> outputs = new ArrayList<>();
    for (List<String> names :
        found.keySet().stream().gather(Gatherers.windowFixed(ADDED_AT_ONCE)).toList()) {
      String step = "storing output %d of %d".formatted(outputs.size() + 1, found.size());
      steps.progress(1, step);
      List<Path> paths = names.stream().map(found::get).toList();
      Progress bytes = inSteps(message -> steps.progress(1, step + message));
      run.accept(
          () -> {
            Iterator<StoredFile> added = addOutputs(task, paths, mayMove, bytes).iterator();
            names.forEach(name -> outputs.add(TaskFile.of(name, added.next())));
          });
    }
    steps.progress(1, "copying the outputs to a second node");
    List<TaskFile> packed = outputs.size() > FileNames.MAX_FILES ? packed(task, outputs) : outputs;
    run.accept(
        () ->
            files.keep(
                TaskFile.contents(Stream.concat(outputs.stream(), packed.stream()).toList())));
    return packed;
  }

  /** Reports a file's bytes now and then, since each report is a message. */
  private static Progress inSteps(Consumer<String> report) {
    AtomicLong last = new AtomicLong();
    return (done, all) -> {
      long step = done / REPORT_EVERY_BYTES;
      if (last.getAndSet(step) < step) {
        report.accept(": %d of %d MiB".formatted(done >> 20, all >> 20));
      }
    };
  }

  /** The node's own outputs stay outside of the lists, where readers look for them. */
  private List<TaskFile> packed(TaskId task, List<TaskFile> outputs) {
    Set<String> own = Set.of(KilledMarker.NAME, StdoutFile.NAME, StdoutFile.OTHER_NAME);
    List<TaskFile> listed = outputs.stream().filter(file -> !own.contains(file.name())).toList();
    return Stream.concat(
            ListedFiles.pack(listed, 0, list -> addList(task, list)).stream(),
            outputs.stream().filter(file -> own.contains(file.name())))
        .toList();
  }

  private void addList(TaskId task, byte[] list) {
    try {
      Path file = Files.createTempFile(root, "list", null);
      try {
        var _ = addOutputs(task, List.of(Files.write(file, list)), () -> false, Progress.NONE);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw FileStoreException.io("write the list of outputs", e);
    }
  }

  /** The outputs that a run names by their digests; its steps have stored them. */
  static List<TaskFile> namedIn(AttemptFolders folders) {
    Path file = outputsIn(folders).get(io.mycelium.api.Steps.OUTPUTS);
    try {
      List<TaskFile> named =
          file == null ? List.of() : ListedFiles.files(FileLists.decode(Files.readAllBytes(file)));
      FileLists.checkPacked(named.stream().map(TaskFile::name).toList());
      return named;
    } catch (IOException e) {
      throw FileStoreException.io("read the list of outputs", e);
    }
  }

  private List<StoredFile> addOutputs(
      TaskId task, List<Path> outputs, BooleanSupplier mayMove, Progress bytes) {
    try {
      List<StoredFile> added = files.addAll(outputs, mayMove, bytes);
      files.claims().addOutputs(task.value(), added);
      return added;
    } catch (FileStoreException e) {
      throw e.reason() == FileStoreException.Reason.NO_ROOM ? new NoRoomHere(e) : e;
    }
  }

  /** Protects the files that a task stores from erasures, until the result has run. */
  Runnable holdClaims(TaskId task) {
    return files.claims().hold(task.value());
  }

  /** Whether the node's disk is so full that writes fail. */
  boolean isFull() {
    return copies.isFull(root);
  }

  /** Stores a finished log on two nodes. */
  TaskFile keepLog(String claimant, Path log) {
    return keep(claimant, "log", log, _ -> {});
  }

  /** Stores a file on two nodes; {@code added} gets its digest before the second copy is made. */
  TaskFile keep(String claimant, String name, Path file, Consumer<Digest> added) {
    StoredFile stored = files.add(file);
    files.claims().addOutputs(claimant, List.of(stored));
    added.accept(stored.digest());
    files.keep(List.of(stored));
    return TaskFile.of(name, stored);
  }
}
