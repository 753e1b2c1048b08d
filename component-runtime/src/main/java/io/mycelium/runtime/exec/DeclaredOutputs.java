package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.runtime.TaskOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Applies the {@code outputs} of an operation after all processes of its program have ended. Each
 * step can be repeated, since the node may restart before it has stored the outcome.
 */
record DeclaredOutputs(
    ProgramSlot.Parts slot,
    ProgramFolders folders,
    AttemptLimits limits,
    BooleanSupplier isCancelled) {
  private static final String INVALID = "invalid-result";
  private static final int MAX_LINKS = 40;
  private static final long COPY_STEP_BYTES = 64 << 20;

  /** Tests whether a path in the working folder matches one of the outputs. */
  static Predicate<Path> matcher(OperationSpec spec) {
    return spec.outputs().stream().map(OperationSpec::matcher).reduce(_ -> false, Predicate::or);
  }

  /** Completes the output folder; returns the failure if the outputs are not as declared. */
  Optional<TaskOutcome> apply() {
    if (slot.spec().outputs().isEmpty()) {
      return Optional.empty();
    }
    try {
      if (slot.spec().scratch()) {
        collect();
      }
      requireMatches();
      return Optional.empty();
    } catch (AttemptException e) {
      return Optional.of(e.outcome());
    } catch (IOException | UncheckedIOException e) {
      return Optional.of(
          new AttemptException(
                  "outputs-not-stored", "the outputs can't be collected: " + FullDisk.orText(e))
              .outcome());
    }
  }

  private void requireMatches() throws AttemptException, IOException {
    OperationSpec spec = slot.spec();
    List<Path> names = WorkingFolder.filesIn(folders.outputs());
    for (String pattern : spec.outputs()) {
      if (names.stream().noneMatch(OperationSpec.matcher(pattern))) {
        throw new AttemptException(
            INVALID,
            "the output '%s' matches no file that the program wrote to %s: write one, or correct 'outputs' in component.yaml"
                .formatted(pattern, spec.scratch() ? "its working folder" : "$MYCELIUM_OUTPUTS"));
      }
    }
  }

  /** Adds the matching files of a scratch folder to the outputs, except unchanged ones. */
  private void collect() throws AttemptException, IOException {
    OperationSpec spec = slot.spec();
    Predicate<Path> wanted = matcher(spec);
    ProgramTree sources = slot.trees().of(spec);
    List<Path> names = new ArrayList<>();
    Map<Path, Path> inputs = new TreeMap<>();
    Path inputFolder = folders.inputs().toRealPath();
    for (Path name : WorkingFolder.filesIn(folders.component())) {
      if (wanted.test(name) && !isUnchangedInput(name) && !isUnchangedSource(name, sources)) {
        names.add(name);
        content(name)
            .filter(file -> file.startsWith(inputFolder))
            .ifPresent(input -> inputs.put(name, input));
      }
    }
    try {
      copy(inputs);
    } catch (AttemptException e) {
      // A failed program keeps its other outputs, such as a log.
      add(names.stream().filter(name -> !inputs.containsKey(name)).toList());
      throw e;
    }
    add(names);
  }

  private boolean isUnchangedInput(Path name) throws IOException {
    Path file = folders.component().resolve(name);
    Path input = folders.inputs().resolve(name);
    return Files.isSymbolicLink(file)
        && Files.readSymbolicLink(file).equals(slot.seen(folders).inputs().resolve(name))
        && (slot.sandbox() != null || hasTime(input, WorkingFolder.unchangedInput(name)));
  }

  private boolean isUnchangedSource(Path name, ProgramTree sources) throws IOException {
    Path file = folders.component().resolve(name);
    if (Files.isSymbolicLink(file)) {
      return sources.links().containsKey(name.toString())
          && Files.readSymbolicLink(file)
              .equals(Files.readSymbolicLink(slot.files().resolve(name)));
    }
    Path source = sources.files().get(name.toString());
    return source != null
        && hasTime(file, WorkingFolder.UNCHANGED)
        && Files.mismatch(file, source) < 0;
  }

  private static boolean hasTime(Path file, FileTime time) throws IOException {
    return Files.isRegularFile(file, NOFOLLOW_LINKS)
        && Files.getLastModifiedTime(file).equals(time);
  }

  /**
   * The regular file behind a name. Links are read as the program saw them, not as the node does.
   */
  private Optional<Path> content(Path name) throws IOException {
    ProgramFolders seen = slot.seen(folders);
    Path at = seen.component().resolve(name);
    for (int links = 0; links < MAX_LINKS; links++) {
      boolean isInput = at.startsWith(seen.inputs());
      Path top = isInput ? seen.inputs() : seen.component();
      Path file =
          (isInput ? folders.inputs() : folders.component())
              .toRealPath()
              .resolve(top.relativize(at));
      Path folder = file.resolveSibling("");
      if (!at.startsWith(top)
          || !Files.isDirectory(folder)
          || !folder.toRealPath().equals(folder)) {
        break;
      }
      if (Files.isRegularFile(file, NOFOLLOW_LINKS)) {
        return Optional.of(file);
      }
      if (!Files.isSymbolicLink(file)) {
        break;
      }
      at = at.resolveSibling(Files.readSymbolicLink(file)).normalize();
    }
    return Optional.empty();
  }

  /** Replaces the links to these inputs by copies, since an input may be the store's own file. */
  private void copy(Map<Path, Path> inputs) throws AttemptException, IOException {
    if (!inputs.isEmpty()) {
      limits.checkCopies(AttemptLimits.usedBytes(List.copyOf(inputs.values())));
    }
    Path draft = folders.component().resolveSibling("copy");
    for (Map.Entry<Path, Path> input : inputs.entrySet()) {
      try (FileChannel from = FileChannel.open(input.getValue());
          FileChannel to = FileChannel.open(draft, CREATE, TRUNCATE_EXISTING, WRITE)) {
        while (from.transferTo(to.position(), COPY_STEP_BYTES, to) > 0) {
          if (isCancelled.getAsBoolean()) {
            throw new AttemptException("outputs-not-stored", "the attempt was cancelled");
          }
        }
      }
      Path file = folders.component().resolve(input.getKey());
      var _ = file.resolveSibling("").toFile().setWritable(true);
      AtomicFile.rename(draft, file);
    }
  }

  private void add(List<Path> names) throws AttemptException, IOException {
    for (Path name : names) {
      Optional<Path> file = content(name);
      if (file.isEmpty()) {
        throw new AttemptException(
            INVALID,
            "the output '%s' is neither a regular file nor a link to one in the working folder: write a copy"
                .formatted(name));
      }
      add(name, file.get());
    }
  }

  private void add(Path name, Path file) throws AttemptException, IOException {
    Path output = folders.outputs().resolve(name);
    boolean hasFolder = WorkingFolder.makeFolders(folders.outputs(), name);
    if (hasFolder && !Files.exists(output, NOFOLLOW_LINKS)) {
      WorkingFolder.linkOrCopy(file, output);
    } else if (!hasFolder
        || !Files.isRegularFile(output, NOFOLLOW_LINKS)
        || Files.mismatch(output, file) >= 0) {
      throw new AttemptException(
          INVALID,
          "the output '%s' differs between the working folder and $MYCELIUM_OUTPUTS: write it to one of them"
              .formatted(name));
    }
  }
}
