package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An eviction plan: the bundles to delete, and why each of the others stays.
 *
 * @param shortBytes how many bytes had to become free
 * @param shortBundles how many bundles had to be evicted
 * @param fits whether enough can be freed; if not, nothing is deleted
 * @param lines the bundles to delete, in order, then those that stay, beginning with the next
 *     candidate
 */
public record CachePlan(long shortBytes, int shortBundles, boolean fits, List<Line> lines) {
  private static final int MAX_NAMED = 8;

  /** The decision on one bundle. */
  public record Line(Holding holding, Reason reason, String why) {
    /** Whether the bundle is deleted. */
    public boolean goes() {
      return reason.goes;
    }

    /**
     * When the publisher's retention ends, so that the bundle is deleted even if no room is needed.
     * Use, the operator's rules and the minimum number of copies can postpone that.
     */
    public Optional<Instant> leavesAt() {
      return reason == Reason.ROOM_ENOUGH ? holding.cleanupAt() : Optional.empty();
    }
  }

  /** Why a bundle is deleted or kept. */
  public enum Reason {
    /** The bundle's retention has expired. */
    EXPIRED(true),
    /** The bundle's component exceeds its byte budget. */
    OVER_BUDGET(true),
    /** The bundle is among the least recently used. */
    LEAST_RECENTLY_USED(true),
    /** No room is needed, or earlier deletions free enough. */
    ROOM_ENOUGH(false),
    /** The bundle is being downloaded. */
    FETCHING(false),
    /** A loaded slot uses the bundle. */
    LOADED(false),
    /** The bundle is pinned, or the rules pin its component. */
    PINNED(false),
    /** The bundle is younger than the rules' minimum age. */
    TOO_YOUNG(false),
    /** The bundle is among the newest versions that the rules keep. */
    NEWEST_VERSIONS(false),
    /** Too few other nodes are known to have the bundle. */
    LAST_COPIES(false);

    private final boolean goes;

    Reason(boolean goes) {
      this.goes = goes;
    }
  }

  /** Copies the list. */
  public CachePlan {
    lines = List.copyOf(lines);
  }

  /** The bundles to delete, in order. */
  public List<Line> deletions() {
    return lines.stream().filter(Line::goes).toList();
  }

  /** The bundles that are deleted later, when their retention ends; the earliest first. */
  public List<Line> leaving() {
    return lines.stream()
        .filter(line -> line.leavesAt().isPresent())
        .sorted(Comparator.comparing(line -> line.leavesAt().orElseThrow()))
        .toList();
  }

  /** The decision on the bundle with this root. */
  public Line line(Digest root) {
    return lines.stream()
        .filter(line -> line.holding().root().equals(root))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(root + " is not in the plan"));
  }

  /** The largest bundles that stay and why, for the text of a refusal. */
  String holders() {
    List<Line> holding =
        lines.stream()
            .filter(line -> !line.goes() && line.reason() != Reason.ROOM_ENOUGH)
            .sorted((a, b) -> Long.compare(b.holding().contentBytes(), a.holding().contentBytes()))
            .toList();
    String named =
        holding.stream()
            .limit(MAX_NAMED)
            .map(line -> "%s (%s)".formatted(line.holding().name(), line.why()))
            .collect(Collectors.joining(", "));
    return holding.size() > MAX_NAMED
        ? "%s and %d more".formatted(named, holding.size() - MAX_NAMED)
        : named.isEmpty() ? "nothing" : named;
  }
}
