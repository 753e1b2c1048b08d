package io.mycelium.cli.exec;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the files that a workflow may read beside a job's inputs, without reading the workflow.
 *
 * <p>Snakemake evaluates the whole Snakefile again on the node. So the node gets each small file of
 * the working directory, and an unreadable file of the same size for each other one. A listing is
 * then the same as here, and reading what was not sent fails instead of giving another result.
 */
final class WorkflowFiles extends SimpleFileVisitor<Path> {
  private static final int MAX_SENT_BYTES = 1 << 20;

  /**
   * Each takes a process on the node. More are mostly those of a tool, such as in {@code .venv}.
   */
  private static final int MAX_HIDDEN_FILES = 2_000;

  /** The records of Snakemake and of Mycelium, and names that the fleet can't hold. */
  private static final Pattern SKIPPED =
      Pattern.compile("(?s)(.*/)?\\.(snakemake|mycelium)[^/]*|.*[\\p{Cntrl}\\\\].*");

  private static final String REMEDY =
      "add '--without DIR' to the profile's script 'submit' for each large folder that the Snakefile does not search";

  private final Places places;
  private final Predicate<Path> leftOut;
  private final Path copies;
  private final IgnoreFiles rules;
  private final Set<Path> ignoredFolders = new HashSet<>();
  private final Inputs inputs = new Inputs();

  /** A size and a path each. That of a folder ends with a slash. */
  private final List<String> unsent = new ArrayList<>();

  private int hiddenFiles;

  private WorkflowFiles(Places places, Predicate<Path> leftOut, Path copies) {
    this.places = places;
    this.leftOut = leftOut;
    this.copies = copies;
    this.rules = IgnoreFiles.ofInputs(places.workdir());
  }

  /**
   * Copies the small files, since Snakemake and its other jobs may change them during an upload.
   *
   * @param leftOut the job's own files, and the folders that it is to lack
   * @param copies an empty folder
   */
  static Inputs of(Places places, Predicate<Path> leftOut, Path copies) throws IOException {
    WorkflowFiles found = new WorkflowFiles(places, leftOut, copies);
    Files.walkFileTree(
        places.workdir(), Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, found);
    if (!found.unsent.isEmpty()) {
      found.inputs.files().put("unsent", Files.write(copies.resolve("unsent"), found.unsent));
    }
    return found.inputs;
  }

  private boolean isSkipped(Path path) {
    return !path.equals(places.workdir())
        && (leftOut.test(path) || SKIPPED.matcher(places.text(path)).matches());
  }

  private boolean isIgnored(Path path, boolean isFolder) throws IOException {
    return ignoredFolders.contains(path.getParent()) || rules.ignores(path, isFolder);
  }

  private boolean isHidden(Path path) {
    return !path.equals(places.workdir()) && ("/" + places.text(path)).contains("/.");
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts)
      throws IOException {
    if (isSkipped(folder)) {
      return FileVisitResult.SKIP_SUBTREE;
    }
    if (isHidden(folder) && folder.endsWith(".git")) {
      unsent.add("0 " + places.text(folder));
      return FileVisitResult.SKIP_SUBTREE;
    }
    if (isIgnored(folder, true)) {
      ignoredFolders.add(folder);
    }
    if (!folder.equals(places.workdir())) {
      unsent.add("0 " + places.text(folder) + "/");
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes facts) throws IOException {
    if (isSkipped(file)) {
      return FileVisitResult.CONTINUE;
    }
    if (inputs.files().size() + unsent.size() >= FileLists.MAX_FILES) {
      throw new RefusedException(
          "%s has more than %d entries; %s"
              .formatted(places.workdir(), FileLists.MAX_FILES, REMEDY));
    }
    try {
      if (isSent(file, facts)) {
        Path copy =
            Files.copy(
                file,
                copies.resolve(Integer.toString(inputs.files().size())),
                StandardCopyOption.REPLACE_EXISTING);
        inputs.files().put(places.name(file, Inputs.isExecutable(copy)), copy);
      } else if (JobRecords.in(places.workdir()).isUndeclared(file)) {
        // No rule can name it as an input, and the fleet has its content.
        inputs.files().put(places.name(file, Inputs.isExecutable(file)), file);
      } else if (isHidden(file) && ++hiddenFiles > MAX_HIDDEN_FILES) {
        throw new RefusedException(
            "%s has more than %d hidden files, such as %s; %s"
                .formatted(places.workdir(), MAX_HIDDEN_FILES, places.text(file), REMEDY));
      } else {
        unsent.add(facts.size() + " " + places.text(file));
      }
      return FileVisitResult.CONTINUE;
    } catch (IOException e) {
      return visitFileFailed(file, e);
    }
  }

  private boolean isSent(Path file, BasicFileAttributes facts) throws IOException {
    return facts.isRegularFile()
        && facts.size() <= MAX_SENT_BYTES
        && places.name(file, true).getBytes(StandardCharsets.UTF_8).length
            <= FileNames.MAX_NAME_BYTES
        && !isHidden(file)
        && Files.isReadable(file)
        && !isIgnored(file, false)
        && !LikelySecrets.isOne(places.workdir(), file);
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
    // Snakemake deletes temporary outputs at any time.
    if (failure instanceof NoSuchFileException
        || isSkipped(file)
        || isHidden(file)
        || isIgnored(file, Files.isDirectory(file))) {
      return FileVisitResult.CONTINUE;
    }
    throw failure;
  }
}
