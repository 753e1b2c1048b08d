package io.mycelium.cli.exec;

import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings back the files that a Snakemake job writes without declaring them, such as an index or a
 * benchmark. The job links them into a folder of logs, from which they are moved to their paths.
 *
 * <p>INVARIANT: such a file replaces only the content that its job was given.
 *
 * @param folder relative to the working directory
 */
record SideFiles(String folder) {
  private static final String PREFIX = JobRecords.FOLDER + "/files-";

  /** A home directory has its keys and settings there, and a repository its hooks. */
  private static final Pattern NEVER = Pattern.compile("(?s)\\..*|.*/\\.git/.*");

  static SideFiles inNewFolder() {
    return new SideFiles(PREFIX + UUID.randomUUID().toString().substring(0, 8));
  }

  static Optional<SideFiles> of(Invocation job) {
    return job.logs().stream().filter(log -> log.startsWith(PREFIX)).map(SideFiles::new).findAny();
  }

  /** The job's commands, and around them those that collect all but the declared paths. */
  String collecting(String script, List<String> declared) {
    String others =
        declared.stream()
            .map(
                path ->
                    " -o -path " + Invocation.quoted("./" + path.replaceAll("[*?\\[]", "\\\\$0")))
            .collect(Collectors.joining());
    return """
      list() { find . \\( -path './.*' -o -name .git -o -name __pycache__%s \\) -prune -o -type f "$@" -print 2>/dev/null; }
      before=$(mktemp) && { echo .; list; :; } >"$before" && (
      %s
      ) && { list -newer "$before"; list | grep -avxFf "$before"; } | sort -u | while IFS= read -r file; do
        mkdir -p "%3$s/${file%%/*}" && ln "$file" "%3$s/$file" || exit
      done
      """
        .formatted(others, script, folder);
  }

  /**
   * Moves the files that have come back to their paths.
   *
   * @param inputs what the job was given
   * @return a sentence for each file that had to be put beside another writer's
   */
  List<String> place(Places places, Collection<NamedFile> inputs, FileTime submitted)
      throws IOException {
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
              .filter(name -> !NEVER.matcher(name.toString()).matches())
              .toList();
    }
    Map<Path, Path> moves = new HashMap<>();
    List<String> notes = new ArrayList<>();
    for (Path name : names) {
      Path copy = top.resolve(name);
      Path target = places.workdir().resolve(name);
      Arrival.check(places.workdir(), target, false);
      // A file that was only touched must not look newer than the outputs that were made from it.
      if (Files.exists(target) && Files.mismatch(copy, target) < 0) {
        continue;
      }
      if (!Files.exists(target)
          || (given.containsKey(target) && digest(target).equals(given.get(target)))) {
        moves.put(copy, target);
      } else if (given.containsKey(target)
          || Files.getLastModifiedTime(target).compareTo(submitted) >= 0) {
        String beside = name + "." + folder.substring(PREFIX.length());
        moves.put(copy, places.workdir().resolve(beside));
        notes.add(
            "%s was written here while the job ran, so the job's is %s".formatted(name, beside));
      } else {
        throw new RefusedException(
            "the job has written %s, which was not sent to it: declare it in the rule, or delete it first"
                .formatted(name));
      }
    }
    for (Map.Entry<Path, Path> move : moves.entrySet()) {
      Files.createDirectories(move.getValue().resolveSibling(""));
      Files.move(move.getKey(), move.getValue(), StandardCopyOption.REPLACE_EXISTING);
    }
    FileTree.delete(top);
    return notes;
  }

  private static String digest(Path file) {
    return FileTransfers.identify(file, FileTransfers.Listener.NONE).digest();
  }
}
