package io.mycelium.cli.audit;

import io.mycelium.audit.attest.Provenance;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides which results of a proof a file is. The results whose names agree best with the end of
 * its path must have its digest. If no name agrees at all, any result may.
 */
record SubjectMatch(Path file, String digest) {
  private static final int MAX_LISTED = 3;

  /** The names of the results that the file is; refuses it if there is none. */
  List<String> namesIn(Path proof, Provenance history) {
    List<Provenance.File> all = history.subjects();
    List<Provenance.File> equal = all.stream().filter(is -> is.digest().equals(digest)).toList();
    if (equal.isEmpty()) {
      throw new RefusedException(
          "%s is NOT VERIFIED: its SHA-256 is %s, and %s is about %s; it is another file, or it was changed"
              .formatted(
                  file,
                  digest,
                  proof,
                  all.size() == 1 ? all.getFirst().digest() : all.size() + " others"));
    }
    int best = all.stream().mapToInt(this::agreement).max().orElseThrow();
    List<String> matched = names(equal.stream().filter(is -> agreement(is) == best).toList());
    if (matched.isEmpty()) {
      throw new RefusedException(
          "%s is NOT VERIFIED: it has the content of %s, and %s has another digest for %s; the files were mixed up, so give it its right name"
              .formatted(
                  file,
                  listed(names(equal)),
                  proof,
                  listed(names(all.stream().filter(is -> agreement(is) == best).toList()))));
    }
    return matched;
  }

  /** Two points for each last part that the name shares with the path, and one if that is all. */
  private int agreement(Provenance.File result) {
    List<String> name = parts(result.name());
    List<String> path = parts(file.toAbsolutePath().normalize().toString());
    int shared = 0;
    while (shared < Math.min(name.size(), path.size())
        && name.get(shared).equals(path.get(shared))) {
      shared++;
    }
    return 2 * shared + (shared == name.size() ? 1 : 0);
  }

  /** The parts of a path, the last first. */
  private static List<String> parts(String path) {
    return List.of(path.split("/", -1)).reversed();
  }

  private static List<String> names(List<Provenance.File> results) {
    return results.stream().map(Provenance.File::name).toList();
  }

  /** The first of these names, for a message. */
  static String listed(List<String> names) {
    return names.stream().limit(MAX_LISTED).collect(Collectors.joining("' and '", "'", "'"))
        + (names.size() > MAX_LISTED ? " and %d more".formatted(names.size() - MAX_LISTED) : "");
  }
}
