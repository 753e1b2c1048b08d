package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.AttemptSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the image, the conda environment, and the folders and devices of a program change in its
 * sandbox.
 *
 * @param root null if the program sees the node's system folders
 * @param first the words for the root and the user
 * @param last bubblewrap's words for the other mounts
 */
record SandboxMounts(
    @Nullable ImageTree root,
    Overlay.Mount first,
    List<String> last,
    Path workdir,
    OfferMounts offers) {
  private static final Pattern CHANGES_USER =
      Pattern.compile(
          "(?i)chown|chgrp|ownership|set(e|re|res)?[ug]id|(set ?|init)groups|switching to|\\b(su|sudo|runuser|setpriv|gosu|su-exec):");
  private static final Pattern LOW_PORT = Pattern.compile("(?i)(bind|listen).*permission denied");
  private static final Pattern READ_ONLY = Pattern.compile("(?i)read-only file system");

  static SandboxMounts of(ProgramSlot.Parts slot, AttemptSpec attempt, ProgramFolders folders)
      throws AttemptException, IOException {
    SandboxSpec spec = slot.program().sandbox();
    ImageTree root = slot.root().orElse(null);
    OfferMounts offers = OfferMounts.of(slot);
    List<String> last = new ArrayList<>(offers.words());
    for (ImageTree conda : slot.images().stream().filter(ImageTree::conda).limit(1).toList()) {
      if (root != null && !root.hasFolder(Path.of(Image.CONDA_PREFIX))) {
        throw AttemptException.notStarted(
            "the image has a link or a file on the way to %s: build it with a folder there"
                .formatted(Image.CONDA_PREFIX));
      }
      Path prefix = Path.of(Image.CONDA_PREFIX);
      if (root == null
          && slot.node().programs().visiblePaths().contains(prefix.getParent())
          && !Files.isDirectory(prefix)) {
        throw AttemptException.notStarted(
            "mycelium.programs.visible-paths has %s, so the environment has no mount point: create the empty folder %s on the node"
                .formatted(prefix.getParent(), prefix));
      }
      last.addAll(List.of("--ro-bind", conda.path().toString(), Image.CONDA_PREFIX));
    }
    Path workdir = workdir(slot, attempt);
    if (root == null) {
      List<String> first = slot.program().runsCommands() ? writableRoot(folders) : List.of();
      return new SandboxMounts(null, new Overlay.Mount(List.of(), first), last, workdir, offers);
    }
    last.addAll(new ImageVolumes(slot, root, offers, workdir).mounts(attempt));
    ImageTree.User user = root.user(spec.user());
    Overlay.Mount mount = root.overlay().over(root.path(), folders.overlay(), "/");
    List<String> words =
        new ArrayList<>(List.of("--unshare-user", "--uid", user.uid(), "--gid", user.gid()));
    words.addAll(mount.words());
    words.addAll(List.of("--tmpfs", "/mycelium"));
    return new SandboxMounts(
        root,
        new Overlay.Mount(mount.launcher(), words),
        last,
        created(workdir, root, folders),
        offers);
  }

  /** An empty folder of the attempt, where it counts towards the disk limit. */
  private static List<String> writableRoot(ProgramFolders folders) throws IOException {
    Path root = ProgramFolders.createPrivate(folders.overlay()).resolve("root");
    return Sandbox.mount("--bind", Files.createDirectories(root), Path.of("/"));
  }

  /** A health command is the author's own, and so runs in the component's files. */
  private static Path workdir(ProgramSlot.Parts slot, AttemptSpec attempt) {
    Program.Operation operation = slot.program().operations().get(attempt.operation());
    String named = slot.program().sandbox().workdirs().get(attempt.operation());
    return named == null || (attempt.isCheck() && operation != null && operation.health() != null)
        ? ProgramFolders.SANDBOXED.component()
        : Path.of(named).normalize();
  }

  /** Creates a missing working directory, as Docker does. A read-only image gets {@code /tmp}. */
  private static Path created(Path workdir, ImageTree root, ProgramFolders folders)
      throws IOException {
    Path temporary = ProgramFolders.SANDBOXED.temporary();
    if (workdir.startsWith(temporary)) {
      Files.createDirectories(folders.temporary().resolve(temporary.relativize(workdir)));
    } else if (Stream.of("/mycelium", "/dev", Image.CONDA_PREFIX).noneMatch(workdir::startsWith)
        && root.lacks(workdir)) {
      if (!root.writable()) {
        return temporary;
      }
      Files.createDirectories(Path.of(folders.overlay().resolve(Overlay.UPPER) + "/" + workdir));
    }
    return workdir;
  }

  /** The word to execute. Only the sandbox can look up the programs of an image. */
  static String executable(ProgramSlot.Parts slot, AttemptSpec attempt, String word) {
    boolean own =
        !word.contains("/")
            && workdir(slot, attempt).equals(ProgramFolders.SANDBOXED.component())
            && Files.isRegularFile(slot.files().resolve(word));
    return own ? "./" + word : word;
  }

  /**
   * A clause on what a program may have tried that an image does not allow here; may be empty.
   *
   * @param lastLines the end of its log, since a summary often follows the cause
   */
  static String hint(ImageTree root, List<String> lastLines) {
    return lastLines.reversed().stream()
        .map(line -> hint(root, line))
        .filter(hint -> !hint.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static String hint(ImageTree root, String line) {
    if (CHANGES_USER.matcher(line).find()) {
      return ", perhaps because an image has only one user here, so chown and su fail (set 'user' in component.yaml to the one that it changes to, or skip that step with 'command')";
    }
    if (line.matches(".*exec: .*not found")) {
      return ", perhaps because the image lacks the program, the interpreter in its first line, or its C library (conda's programs need glibc)";
    }
    if (LOW_PORT.matcher(line).find()) {
      return ", perhaps because it may not use a port below 1024 (let it listen on $PORT)";
    }
    return root.overlay() instanceof Overlay.None(String remedy) && READ_ONLY.matcher(line).find()
        ? ", perhaps because images are read-only on this node (write to $TMPDIR, or see to the cause: %s)"
            .formatted(remedy)
        : "";
  }
}
