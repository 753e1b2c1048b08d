package io.mycelium.cli.statement;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.TrustView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the keys that can make nodes run code without a second signature, so that one theft is
 * enough. This is normal while a fleet has one owner.
 */
public final class LoneKeys {
  /** The most patterns that are named. */
  static final int MAX_PATTERNS = 5;

  private LoneKeys() {}

  /**
   * A line for each power of a single key, with the remedy; empty if there is none.
   *
   * @param rootKey the file in which a new fleet keeps its first private root key
   */
  public static List<String> in(ReleaseLog log, Path rootKey) {
    List<String> found = new ArrayList<>();
    if (log.root().root().threshold() == 1) {
      boolean lies = log.root().root().keys().contains(log.firstKey()) && Files.exists(rootKey);
      found.add(
          ("a single key controls the root%s ('mycelium keys rotate KEY... --threshold 2'"
                  + " requires two)")
              .formatted(lies ? ", and is stored in " + rootKey : ""));
    }
    List<NamePattern> open = patterns(log);
    if (!open.isEmpty()) {
      found.add(
          ("a single key can publish code that runs as %s ('mycelium release delegate"
                  + " PATTERN KEY --threshold 2' requires two, 'mycelium release bound NAME"
                  + " VERSION'"
                  + " allows only one published version to run)")
              .formatted(
                  TerminalText.some(open.stream().map(NamePattern::value).toList(), MAX_PATTERNS)));
    }
    return found;
  }

  private static List<NamePattern> patterns(ReleaseLog log) {
    TrustView trust = log.trust();
    List<Release.Bound> bounds = log.bounds();
    return trust.keys().stream()
        .flatMap(key -> trust.patternsOf(key).stream())
        .distinct()
        .filter(pattern -> pattern.covering().allMatch(each -> trust.thresholdOf(each) == 1))
        .filter(pattern -> bounds.stream().noneMatch(bound -> isDecided(pattern, bound, log)))
        .sorted()
        .toList();
  }

  /**
   * Whether a bound leaves nothing to publish, because it allows one version and that is published.
   * Never true for a wildcard pattern, under which new names can be published.
   */
  private static boolean isDecided(NamePattern pattern, Release.Bound bound, ReleaseLog log) {
    if (pattern.isOfMany()) {
      return false;
    }
    ComponentId component = new ComponentId(pattern.value());
    VersionRange range = bound.range();
    Version only = range.lower();
    return only != null
        && only.equals(range.upper())
        && bound.pattern().matches(component)
        && log.release(component, only).isPresent();
  }
}
