package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.PathList;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Keeps git-ignored files out of a bundle until its author decides. Git ignores private files and
 * build outputs alike, so only libraries, compiled code and the usual folders of builds pass.
 */
final class GitIgnoredFiles {
  private static final Set<String> BUILD_FOLDERS =
      Set.of("bin", "build", "dist", "lib", "out", "target", "vendor");
  private static final Set<String> LIBRARY_FOLDERS = Set.of("node_modules", "site-packages");
  private static final Pattern COMPILED = Pattern.compile("(?s).*\\.(class|jar|war|wasm|whl)");
  private static final String ELF = "\177ELF";

  private final IgnoreFiles rules;
  private final IgnoreFiles git;
  private final Path top;
  private final Map<Path, Boolean> passingFolders = new HashMap<>();

  private GitIgnoredFiles(IgnoreFiles rules, IgnoreFiles git) {
    this.rules = rules;
    this.git = git;
    this.top = rules.top();
  }

  /** Why these files can't be bundled; empty if none needs a decision. */
  static Optional<String> refusal(IgnoreFiles rules, IgnoreFiles git, Collection<Path> files)
      throws IOException {
    Path top = rules.top();
    // An author who publishes an ignored folder has decided on it as a whole.
    boolean isIgnored = git.highestIgnored(top).isPresent();
    GitIgnoredFiles search =
        new GitIgnoredFiles(rules, isIgnored ? IgnoreFiles.ofGit(top, List.of()) : git);
    SortedSet<String> found = new TreeSet<>();
    for (Path file : files) {
      search.undecided(file).ifPresent(path -> found.add(top.relativize(path).toString()));
    }
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "git ignores these, so they may be private, and others could read them in the fleet: %s. %s"
                .formatted(
                    PathList.of(List.copyOf(found)), IgnoreFiles.remedy(top, found.getFirst())));
  }

  /** The ignored file or folder on which the author must decide for the sake of this file. */
  private Optional<Path> undecided(Path file) throws IOException {
    if (passes(file.resolveSibling(""))) {
      return Optional.empty();
    }
    Optional<Path> highest = git.highestIgnored(file);
    return highest.isEmpty() || rules.includes(file, false) || isMeantForBundles(file)
        ? Optional.empty()
        : outsideOfBuild(file, highest.get());
  }

  /** Within the folder of a build, a file may be ignored for a reason of its own. */
  private Optional<Path> outsideOfBuild(Path file, Path highest) throws IOException {
    boolean isByName = git.ignoresByName(highest, !highest.equals(file));
    Path folder = isByName ? highest : highest.resolveSibling("");
    if (folder.equals(file) || !isIn(BUILD_FOLDERS, folder)) {
      return Optional.of(highest);
    }
    for (Path each = file; !each.equals(folder); each = each.resolveSibling("")) {
      boolean isFolder = !each.equals(file);
      if (git.ignoresByName(each, isFolder) && !(isFolder && isIn(BUILD_FOLDERS, each))) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** Whether a folder, or one above it, is allowed or holds libraries. */
  private boolean passes(Path folder) throws IOException {
    Boolean passes = passingFolders.get(folder);
    if (passes == null) {
      passes =
          !folder.equals(top)
              && (passes(folder.resolveSibling(""))
                  || rules.includes(folder, true)
                  || isIn(LIBRARY_FOLDERS, folder)
                  || hasPipPackages(folder));
      passingFolders.put(folder, passes);
    }
    return passes;
  }

  private static boolean isIn(Set<String> names, Path folder) {
    return names.contains(String.valueOf(folder.getFileName()));
  }

  private static boolean hasPipPackages(Path folder) throws IOException {
    try (DirectoryStream<Path> records = Files.newDirectoryStream(folder, "*.dist-info")) {
      return records.iterator().hasNext();
    }
  }

  private boolean isMeantForBundles(Path file) throws IOException {
    String path = top.relativize(file).toString();
    try (InputStream in = Files.newInputStream(file)) {
      return ProgramFolder.FILES.contains(path)
          || BundleAttestations.FILES.contains(path)
          || COMPILED.matcher(path).matches()
          || new String(in.readNBytes(ELF.length()), ISO_8859_1).equals(ELF);
    }
  }
}
