package io.mycelium.cli.exec;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings back the files that a Snakemake job writes without declaring them, such as an index or a
 * benchmark. The job links them into a folder of logs, from which they are moved to their paths.
 *
 * <p>INVARIANT: such a file replaces only the content that its job was given. None is hidden, since
 * a home directory has its keys there, and a repository its hooks.
 *
 * @param folder relative to the working directory
 */
record SideFiles(String folder) {
  private static final String PREFIX = JobRecords.FOLDER + "/files-";

  static SideFiles inNewFolder() {
    return new SideFiles(PREFIX + UUID.randomUUID().toString().substring(0, 8));
  }

  static Optional<SideFiles> of(Invocation job) {
    return job.logs().stream().filter(log -> log.startsWith(PREFIX)).map(SideFiles::new).findAny();
  }

  /**
   * The job's commands, and around them those that collect its files. They leave out the declared
   * paths, and files with a private key or a line of a secret, since viewers can read outputs.
   */
  String collecting(String script, List<String> declared) {
    String others =
        declared.stream()
            .map(
                path ->
                    " -o -path " + Invocation.quoted("./" + path.replaceAll("[*?\\[]", "\\\\$0")))
            .collect(Collectors.joining());
    return """
      list() {
        find . \\( -name '.?*' -o -name '*.env' -o -name '*.p12' -o -name '*.pfx' -o -name __pycache__%s \\) -prune -o -type f "$@" -print 2>/dev/null
      }
      secrets() { echo ' PRIVATE KEY-----'; grep -ahs '........' "${MYCELIUM_SECRETS:-/dev/null}"/*; }
      before=$(mktemp) && { echo .; list; :; } >"$before" && (
      %s
      ) && { list -newer "$before"; list | grep -avxFf "$before"; } | sort -u | while IFS= read -r file; do
        secrets | grep -aqFf - "$file" || { mkdir -p "%3$s/${file%%/*}" && ln "$file" "%3$s/$file"; } || exit
      done
      """
        .formatted(others, script, folder);
  }

  /**
   * Moves the files that have come back to their paths. One that can't go there stays in the
   * folder.
   *
   * @param inputs what the job was given
   * @return a sentence for each of those
   */
  List<String> place(Places places, Collection<NamedFile> inputs) throws IOException {
    Path top = places.workdir().resolve(folder);
    if (!Files.isDirectory(top)) {
      return List.of();
    }
    Map<Path, String> given = new HashMap<>();
    inputs.forEach(file -> places.path(file.name()).ifPresent(at -> given.put(at, file.digest())));
    List<Path> names;
    try (Stream<Path> all = Files.walk(top)) {
      names =
          all.filter(Files::isRegularFile)
              .map(top::relativize)
              .filter(name -> !("/" + name).contains("/."))
              .sorted()
              .toList();
    }
    List<String> notes = new ArrayList<>();
    for (Path name : names) {
      Path target = places.workdir().resolve(name);
      try {
        place(top.resolve(name), target, given.get(target), places.workdir());
      } catch (IOException | RefusedException e) {
        String reason = e instanceof IOException io ? RefusedException.reason(io) : e.getMessage();
        notes.add("the job's %s is in %s, because %s".formatted(name, folder, reason));
      }
    }
    if (notes.isEmpty()) {
      FileTree.delete(top);
    }
    return notes;
  }

  private static void place(Path copy, Path target, @Nullable String given, Path workdir)
      throws IOException {
    // A file that was only touched must not come back, or look newer than what was made from it.
    if ((given != null && digest(copy).equals(given))
        || (Files.isRegularFile(target) && Files.mismatch(copy, target) < 0)) {
      Files.delete(copy);
      return;
    }
    Arrival.check(workdir, target, false);
    if (Files.exists(target) && (given == null || !digest(target).equals(given))) {
      throw new RefusedException("the file here has content that the job has not seen");
    }
    if (Files.exists(target)
        && !Files.getPosixFilePermissions(target).contains(PosixFilePermission.OWNER_WRITE)) {
      throw new RefusedException("the file here is read-only");
    }
    Files.createDirectories(target.resolveSibling(""));
    Arrival.finish(copy, target, Inputs.isExecutable(copy));
    AtomicFile.rename(copy, target);
    JobRecords.in(workdir).noteUndeclared(target);
  }

  private static String digest(Path file) {
    return FileTransfers.identify(file, FileTransfers.Listener.NONE).digest();
  }
}
