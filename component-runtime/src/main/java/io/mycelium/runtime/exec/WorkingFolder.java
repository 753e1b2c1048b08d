package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.runtime.AttemptFolders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the working directory of an operation that has sources or a scratch folder. It lies in the
 * attempt's folder, and so outlasts a restart of the node.
 */
record WorkingFolder(ProgramSlot.Parts slot, ProgramFolders folders) {
  /** The time of the sources in a new scratch folder, by which a later JVM can see a write too. */
  static final FileTime UNCHANGED = FileTime.from(Instant.parse("2000-01-01T00:00:00Z"));

  private static final Pattern MISSING =
      Pattern.compile("(?i)no such file|not found|can(no|')t (open|find)|no module named");
  private static final Pattern REFUSED =
      Pattern.compile("(?i)read-only file system|permission denied|symbolic link");

  /** A clause on how the folder may have made a program fail; empty if nothing points to it. */
  static String hint(OperationSpec spec, String lastLine) {
    if (spec.sources() != null && MISSING.matcher(lastLine).find()) {
      return ", perhaps because 'sources' in component.yaml lacks a file, or an input has another path";
    }
    return spec.scratch() && REFUSED.matcher(lastLine).find()
        ? ", perhaps because its inputs are links to read-only files (change a copy)"
        : "";
  }

  /** The attempt's working directory on the node. The supervisor's script measures "work". */
  static Path of(ProgramSlot.Parts slot, AttemptFolders attempt) {
    OperationSpec spec = slot.spec();
    if (spec.scratch()) {
      return attempt.root().resolve("work");
    }
    return spec.sources() == null ? slot.files() : attempt.root().resolve("sources");
  }

  /** Fills it, unless it is the release's own folder, or a kept sandbox has brought its sources. */
  void prepare() throws AttemptException, IOException {
    Path top = folders.component();
    if (top.equals(slot.files()) || (!slot.spec().scratch() && Files.exists(top))) {
      return;
    }
    ProgramTree tree = slot.trees().of(slot.spec());
    Files.createDirectories(top);
    for (Map.Entry<String, Path> source : tree.files().entrySet()) {
      Path file = top.resolve(source.getKey());
      Files.createDirectories(file.resolveSibling(""));
      if (slot.spec().scratch()) {
        Files.copy(source.getValue(), file);
        String mode = tree.executables().contains(source.getKey()) ? "rwxr-xr-x" : "rw-r--r--";
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        Files.setLastModifiedTime(file, UNCHANGED);
      } else if (slot.trees().isProtected()) {
        linkOrCopy(source.getValue(), file);
      } else {
        Files.copy(source.getValue(), file);
      }
    }
    tree.linkIn(top);
    slot.trees().check(slot.spec(), top);
    if (slot.spec().scratch()) {
      linkInputs();
    } else {
      ProgramTier.makeReadOnly(top);
    }
  }

  /** The links lead to a read-only mount, or without the sandbox to the attempt's own copies. */
  private void linkInputs() throws AttemptException, IOException {
    for (Path name : filesIn(folders.inputs())) {
      Path link = folders.component().resolve(name);
      if (!makeFolders(folders.component(), name) || Files.exists(link, NOFOLLOW_LINKS)) {
        throw AttemptException.notStarted(
            "the input '%s' and a file of the component have the same name in the scratch folder: rename one, or list only the others in 'sources'"
                .formatted(name));
      }
      Files.createSymbolicLink(link, slot.seen(folders).inputs().resolve(name));
      if (slot.sandbox() == null) {
        Files.setLastModifiedTime(folders.inputs().resolve(name), unchangedInput(name));
      }
    }
  }

  /** The same as {@link #UNCHANGED} for an input. Each has its own, since cp -p copies times. */
  static FileTime unchangedInput(Path name) {
    int hash = ByteBuffer.wrap(Digest.of(name.toString().getBytes(UTF_8)).bytes()).getInt();
    return FileTime.from(UNCHANGED.toInstant().plusSeconds(1L + (hash >>> 3)));
  }

  /** The relative paths of all but the folders below one. Follows no link. */
  static List<Path> filesIn(Path top) throws IOException {
    try (Stream<Path> found = Files.find(top, Integer.MAX_VALUE, (_, is) -> !is.isDirectory())) {
      return found.map(top::relativize).sorted().toList();
    }
  }

  /** Makes the folders of a relative path; false if a file or a link is in the place of one. */
  static boolean makeFolders(Path top, Path name) throws IOException {
    Path folder = top;
    for (Path part : name) {
      if (!Files.exists(folder, NOFOLLOW_LINKS)) {
        Files.createDirectory(folder);
      } else if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
        return false;
      }
      folder = folder.resolve(part);
    }
    return true;
  }

  /** A hard link fails across file systems, and when a file has too many. */
  static void linkOrCopy(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (FileSystemException withoutLinks) {
      Files.copy(from, to);
    }
  }
}
