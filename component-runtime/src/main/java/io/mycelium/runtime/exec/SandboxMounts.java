package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.SandboxSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the image, the conda environment, and the folders and devices of a program change in its
 * sandbox.
 *
 * @param root null if the program sees the node's system folders
 * @param first bubblewrap's words for the root and the user
 * @param last those for the other mounts
 */
record SandboxMounts(
    @Nullable ImageTree root, List<String> first, List<String> last, String workdir) {
  private static final Pattern CHANGES_USER =
      Pattern.compile(
          "(?i)chown|chgrp|ownership|set(e|re|res)?[ug]id|(set ?|init)groups|switching to|\\b(su|sudo|runuser|setpriv|gosu|su-exec):");
  private static final Pattern LOW_PORT = Pattern.compile("(?i)(bind|listen).*permission denied");
  private static final Pattern READ_ONLY = Pattern.compile("(?i)read-only file system");

  static SandboxMounts of(ProgramSlot.Parts slot, String operation, ProgramFolders folders)
      throws AttemptException, IOException {
    SandboxSpec spec = slot.program().sandbox();
    ImageTree root = slot.root().orElse(null);
    List<String> last = offers(slot);
    for (ImageTree conda : slot.images().stream().filter(ImageTree::conda).limit(1).toList()) {
      if (root != null && !root.canMountConda()) {
        throw AttemptException.notStarted(
            "the image has a link or a file on the way to %s: build it with a folder there"
                .formatted(Image.CONDA_PREFIX));
      }
      last.addAll(List.of("--ro-bind", conda.path().toString(), Image.CONDA_PREFIX));
    }
    String workdir =
        spec.workdirs().getOrDefault(operation, ProgramFolders.SANDBOXED.component().toString());
    if (root == null) {
      return new SandboxMounts(null, List.of(), last, workdir);
    }
    ImageTree.User user = root.user(spec.user());
    List<String> first =
        new ArrayList<>(List.of("--unshare-user", "--uid", user.uid(), "--gid", user.gid()));
    first.addAll(
        root.writable()
            ? overlay(root.path(), folders.overlay(), "/")
            : List.of("--ro-bind", root.path().toString(), "/"));
    first.addAll(List.of("--tmpfs", "/mycelium"));
    return new SandboxMounts(root, first, last, workdir);
  }

  /** Creates the folders of an overlay in {@code changes}, and returns the words that mount it. */
  static List<String> overlay(Path lower, Path changes, String at) throws IOException {
    return List.of(
        "--overlay-src",
        lower.toString(),
        "--overlay",
        Files.createDirectories(changes.resolve("upper")).toString(),
        Files.createDirectories(changes.resolve("work")).toString(),
        at);
  }

  private static List<String> offers(ProgramSlot.Parts slot) throws AttemptException {
    List<String> words = new ArrayList<>();
    for (HostOffer.Kind kind : HostOffer.Kind.values()) {
      for (String name : kind.askedIn(slot.program().sandbox())) {
        String wanted = kind.capability(name, slot.request().component());
        HostOffer offer =
            slot.node().programs().offers().stream()
                .filter(each -> each.capabilities().contains(wanted))
                .findFirst()
                .orElseThrow(
                    () ->
                        AttemptException.notStarted(
                            "the node does not offer '%s': %s"
                                .formatted(name, HostOffer.remedyFor(wanted).orElseThrow())));
        String problem = offer.problem(Objects.requireNonNull(slot.sandbox()).hidden());
        if (!problem.isEmpty()) {
          throw AttemptException.notStarted(problem);
        }
        words.addAll(offer.mount());
      }
    }
    return words;
  }

  /** The word to execute. Only the sandbox can look up the programs of an image. */
  static String executable(ProgramSlot.Parts slot, String operation, String word) {
    boolean own =
        !word.contains("/")
            && !slot.program().sandbox().workdirs().containsKey(operation)
            && Files.isRegularFile(slot.files().resolve(word));
    return own ? "./" + word : word;
  }

  /** A clause on what a program may have tried that an image does not allow here; may be empty. */
  static String hint(ImageTree root, String lastLine) {
    if (CHANGES_USER.matcher(lastLine).find()) {
      return ", perhaps because an image has only one user here, so chown and su fail (set 'user' in component.yaml to the one that it changes to, or skip that step with 'command')";
    }
    if (LOW_PORT.matcher(lastLine).find()) {
      return ", perhaps because it may not use a port below 1024 (let it listen on $PORT)";
    }
    return !root.writable() && READ_ONLY.matcher(lastLine).find()
        ? ", perhaps because images are read-only on this node (write to $TMPDIR, or give the node bubblewrap 0.11, Linux 5.11 and a local file system)"
        : "";
  }
}
