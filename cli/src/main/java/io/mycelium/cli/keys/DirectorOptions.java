package io.mycelium.cli.keys;

import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the directors, who limit the versions that the fleet runs. */
final class DirectorOptions {
  private static final String THRESHOLD = "--director-threshold";

  @Option(
      names = "--director",
      paramLabel = "PUB",
      description =
          "The public key of a director, who limits the versions that may run. Replaces the"
              + " current directors; may be repeated. Until one is named, the root is the"
              + " director.")
  private @Nullable List<Path> directors;

  @Option(
      names = THRESHOLD,
      paramLabel = "N",
      description = "How many directors must sign (default: unchanged).")
  private @Nullable Integer threshold;

  /**
   * The directors of the next root.
   *
   * @param now the current root
   * @param next the keys of the next root
   * @param keys reads a public key
   */
  KeyGroup next(RootOfTrust now, KeyGroup next, Function<Path, PublicKeySet> keys) {
    if (directors != null) {
      List<PublicKeySet> named = directors.stream().map(keys).toList();
      // Naming exactly the root's keys makes the root the director, also after later changes.
      return threshold == null && Set.copyOf(named).equals(Set.copyOf(next.keys()))
          ? next
          : NextGroup.of(THRESHOLD, threshold, now.directors().threshold(), named);
    }
    boolean byRoot = now.directors().equals(now.root());
    if (threshold == null) {
      return byRoot ? next : now.directors();
    }
    if (byRoot) {
      throw new IllegalArgumentException(
          "the root is the director, and --threshold sets how many of its keys must sign;"
              + " name separate directors with --director");
    }
    return KeyGroup.of(threshold, now.directors().keys());
  }
}
