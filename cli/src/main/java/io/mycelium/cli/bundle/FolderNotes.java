package io.mycelium.cli.bundle;

import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.PathList;
import java.io.IOException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the files of a bundle that its author may not mean to publish. */
final class FolderNotes {
  private FolderNotes() {}

  /** At most two lines: git-ignored files, and names in decomposed form. */
  static List<String> of(ProgramFiles content) throws IOException {
    List<String> decomposed =
        content.tree().files().keySet().stream()
            .filter(path -> !Normalizer.isNormalized(path, Normalizer.Form.NFC))
            .toList();
    List<String> notes = new ArrayList<>();
    add(
        notes,
        "note: git ignores these, but they are bundled: %s. Only .myceliumignore leaves files out.",
        gitIgnored(content));
    add(
        notes,
        "warning: these names have a letter and its accent as two characters, and on Linux the usual spelling does not find them: %s. Rename them in the form NFC.",
        decomposed);
    return notes;
  }

  /** Each ignored file, and each ignored folder with the number of its files. */
  private static List<String> gitIgnored(ProgramFiles content) throws IOException {
    IgnoreFiles git = IgnoreFiles.ofGit(content.top());
    Map<Path, Integer> counts = new TreeMap<>();
    Path last = null;
    for (Path file : content.tree().files().values()) {
      if (last == null || !file.startsWith(last)) {
        last = git.highestIgnored(file).orElse(null);
      }
      Optional.ofNullable(last).ifPresent(ignored -> counts.merge(ignored, 1, Integer::sum));
    }
    List<String> names = new ArrayList<>();
    counts.forEach(
        (ignored, count) -> {
          String path =
              content.top().startsWith(ignored)
                  ? "."
                  : content.top().relativize(ignored).toString();
          names.add(
              content.tree().files().containsKey(path)
                  ? path
                  : "%s/ (%d %s)".formatted(path, count, count == 1 ? "file" : "files"));
        });
    return names;
  }

  private static void add(List<String> notes, String sentence, List<String> paths) {
    if (!paths.isEmpty()) {
      notes.add(sentence.replace("%s", PathList.of(paths)));
    }
  }
}
