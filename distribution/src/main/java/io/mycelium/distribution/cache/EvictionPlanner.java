package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CachePlan.Line;
import io.mycelium.distribution.cache.CachePlan.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;

/**
 * A pure function that chooses the bundles to evict when the cache needs space: expired ones first,
 * then those of components over their byte budget, then the least recently used.
 */
final class EvictionPlanner {
  private final List<StoredBundle> bundles;
  private final RetentionRules rules;
  private final Instant now;

  /** For each bundle that {@code min-versions} protects, the value of that setting. */
  private final Map<Digest, Integer> newest = new HashMap<>();

  private final Set<Digest> overBudget = new HashSet<>();

  /**
   * The space that an incoming bundle needs.
   *
   * @param components the components that the bundle belongs to, if known
   * @param comingBytes the size of its content, excluding content that is already cached
   * @param here the extents that it shares with cached bundles; evicting those does not free them
   * @param shortBytes the number of bytes that must be freed
   * @param shortBundles the number of bundles by which the cache would exceed its limit
   */
  record Need(
      Set<ComponentId> components,
      long comingBytes,
      List<Extent> here,
      long shortBytes,
      int shortBundles) {
    static final Need NOTHING = new Need(Set.of(), 0, List.of(), 0, 0);

    long bytesHere() {
      return here.stream().mapToLong(Extent::bytes).sum();
    }

    Need less(long freedBytes) {
      return new Need(components, comingBytes, here, shortBytes - freedBytes, shortBundles);
    }
  }

  private EvictionPlanner(List<StoredBundle> bundles, RetentionRules rules, Instant now) {
    this.bundles = bundles;
    this.rules = rules;
    this.now = now;
  }

  /** Computes the plan. It evicts nothing if the evictable bundles would not free enough. */
  static CachePlan plan(List<StoredBundle> bundles, RetentionRules rules, Need need, Instant now) {
    EvictionPlanner planner = new EvictionPlanner(bundles, rules, now);
    planner.findNewest();
    return planner.decide(need);
  }

  /**
   * The reason to keep a bundle whose retention has expired: a retention rule protects it, or it is
   * one of the last copies. Empty if the bundle may be evicted.
   */
  static Optional<Line> keptByRules(
      Digest root, List<StoredBundle> bundles, RetentionRules rules, Instant now) {
    EvictionPlanner planner = new EvictionPlanner(bundles, rules, now);
    planner.findNewest();
    return bundles.stream()
        .filter(bundle -> bundle.holding().root().equals(root))
        .findFirst()
        .flatMap(bundle -> planner.ruled(bundle).or(() -> planner.lastCopies(bundle)));
  }

  /**
   * The bundles that must stay but lose their unused trees, the least recently used first. None if
   * evictions alone free enough, or if even the trees would not.
   */
  static List<Digest> treesToDrop(
      List<StoredBundle> bundles,
      ToLongFunction<Digest> unusedTreeBytes,
      RetentionRules rules,
      Need need,
      Instant now) {
    EvictionPlanner planner = new EvictionPlanner(bundles, rules, now);
    planner.findNewest();
    List<Digest> spare =
        bundles.stream()
            .filter(bundle -> unusedTreeBytes.applyAsLong(bundle.holding().root()) > 0)
            .filter(bundle -> planner.held(bundle).isPresent())
            .map(StoredBundle::holding)
            .sorted(Comparator.comparing(Holding::lastUsed))
            .map(Holding::root)
            .toList();
    for (int count = 0; !spare.isEmpty() && count <= spare.size(); count++) {
      List<Digest> chosen = spare.subList(0, count);
      if (planner.decide(need.less(chosen.stream().mapToLong(unusedTreeBytes).sum())).fits()) {
        return chosen;
      }
    }
    return List.of();
  }

  private void findNewest() {
    Map<ComponentId, Map<Digest, Version>> whole = new HashMap<>();
    for (StoredBundle bundle : bundles) {
      for (ContentRelease release : bundle.releases()) {
        if (bundle.holding().complete() && !release.withdrawn()) {
          whole
              .computeIfAbsent(release.component(), none -> new HashMap<>())
              .merge(
                  bundle.holding().root(),
                  release.version(),
                  BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
      }
    }
    whole.forEach(
        (component, versions) -> {
          int stay = rules.of(component).minVersions();
          versions.entrySet().stream()
              .sorted(Map.Entry.<Digest, Version>comparingByValue().reversed())
              .limit(stay)
              .forEach(each -> newest.merge(each.getKey(), stay, Math::max));
        });
  }

  private CachePlan decide(Need need) {
    List<Line> held = new ArrayList<>();
    List<StoredBundle> free = new ArrayList<>();
    for (StoredBundle bundle : bundles) {
      held(bundle).ifPresentOrElse(held::add, () -> free.add(bundle));
    }
    free.sort(
        Comparator.comparing((StoredBundle bundle) -> bundle.holding().lastUsed())
            .thenComparing(bundle -> bundle.holding().root()));
    findOverBudget(free, need);
    free.sort(Comparator.comparingInt(this::tier));
    List<Line> gone = new ArrayList<>();
    List<Line> next = new ArrayList<>();
    long bytes = need.shortBytes();
    int count = need.shortBundles();
    ExtentCounts counts = new ExtentCounts(need.here());
    bundles.forEach(counts::add);
    for (StoredBundle bundle : free) {
      if (bytes > 0 || count > 0 || overBudget.contains(bundle.holding().root())) {
        bytes -= counts.remove(bundle);
        count--;
        gone.add(leaving(bundle));
      } else {
        next.add(staying(bundle, Reason.ROOM_ENOUGH, "no more space is needed"));
      }
    }
    boolean fits = bytes <= 0 && count <= 0;
    if (!fits) {
      gone.forEach(
          line ->
              next.add(
                  new Line(
                      line.holding(),
                      Reason.ROOM_ENOUGH,
                      "evicting it alone would not free enough space")));
      gone.clear();
    }
    held.sort(Comparator.comparing(line -> line.holding().root()));
    List<Line> lines = new ArrayList<>(gone);
    lines.addAll(next);
    lines.addAll(held);
    return new CachePlan(
        Math.max(0, need.shortBytes()), Math.max(0, need.shortBundles()), fits, lines);
  }

  /** The reason why a bundle must not be evicted; empty if it may be. */
  private Optional<Line> held(StoredBundle bundle) {
    if (bundle.fetching()) {
      return Optional.of(staying(bundle, Reason.FETCHING, "it is being fetched"));
    }
    if (bundle.loaded()) {
      return Optional.of(staying(bundle, Reason.LOADED, "it is loaded in a slot"));
    }
    return ruled(bundle).or(() -> lastCopies(bundle));
  }

  private Optional<Line> ruled(StoredBundle bundle) {
    RetentionPolicy policy = rules.of(bundle.components());
    if (bundle.holding().pinned()) {
      return Optional.of(staying(bundle, Reason.PINNED, "it is pinned"));
    }
    if (policy.pin()) {
      return Optional.of(staying(bundle, Reason.PINNED, "its component is pinned by the settings"));
    }
    Instant minAgeEnd = bundle.holding().since().plus(policy.minAge());
    if (now.isBefore(minAgeEnd)) {
      return Optional.of(
          staying(bundle, Reason.TOO_YOUNG, "min-age %s keeps it".formatted(policy.minAge())));
    }
    return Optional.ofNullable(newest.get(bundle.holding().root()))
        .map(
            stay ->
                staying(
                    bundle, Reason.NEWEST_VERSIONS, "min-versions %d keeps it".formatted(stay)));
  }

  /** Protects the fleet's last copies of a bundle. An incomplete download is not a copy. */
  private Optional<Line> lastCopies(StoredBundle bundle) {
    int floor = rules.minCopies();
    if (floor == 0 || !bundle.holding().complete()) {
      return Optional.empty();
    }
    if (bundle.copies().isEmpty()) {
      return Optional.of(
          staying(
              bundle,
              Reason.LAST_COPIES,
              "no other node is known to have it, min-copies is " + floor));
    }
    Copies.Holders holders = bundle.copies().get();
    if (holders.before() >= floor) {
      return Optional.empty();
    }
    String why =
        holders.elsewhere() < floor
            ? "%d other nodes have it, min-copies is %d".formatted(holders.elsewhere(), floor)
            : "%d nodes have it, and this is one of the %d that must keep it for min-copies"
                .formatted(holders.elsewhere() + 1, floor);
    return Optional.of(staying(bundle, Reason.LAST_COPIES, why));
  }

  /**
   * Marks the bundles that exceed a byte budget. Shared content counts fully for each component,
   * and a bundle is marked only if every component that it belongs to is over its budget.
   */
  private void findOverBudget(List<StoredBundle> free, Need need) {
    Map<ComponentId, Long> used = new HashMap<>();
    Map<ComponentId, ExtentCounts> counts = new HashMap<>();
    for (ComponentId coming : need.components()) {
      used.put(coming, need.comingBytes() + need.bytesHere());
      counts.put(coming, new ExtentCounts(need.here()));
    }
    for (StoredBundle bundle : bundles) {
      for (ComponentId id : bundle.components()) {
        used.merge(
            id, counts.computeIfAbsent(id, none -> new ExtentCounts()).add(bundle), Long::sum);
      }
    }
    List<StoredBundle> order = new ArrayList<>(free);
    order.sort(Comparator.comparingInt(bundle -> isExpired(bundle) ? 0 : 1));
    for (StoredBundle bundle : order) {
      Set<ComponentId> owners = bundle.components();
      if (!owners.isEmpty()
          && owners.stream().allMatch(id -> used.getOrDefault(id, 0L) > rules.of(id).maxBytes())) {
        overBudget.add(bundle.holding().root());
        owners.forEach(
            id ->
                used.merge(id, -Objects.requireNonNull(counts.get(id)).remove(bundle), Long::sum));
      }
    }
  }

  private boolean isExpired(StoredBundle bundle) {
    return bundle.holding().cleanupAt().filter(at -> !at.isAfter(now)).isPresent();
  }

  private int tier(StoredBundle bundle) {
    if (isExpired(bundle)) {
      return 0;
    }
    return overBudget.contains(bundle.holding().root()) ? 1 : 2;
  }

  private Line leaving(StoredBundle bundle) {
    Holding holding = bundle.holding();
    if (isExpired(bundle)) {
      // INVARIANT: the audit looks for the word "retention" in the stored reason.
      return new Line(
          holding, Reason.EXPIRED, "its retention ended at " + holding.cleanupAt().orElseThrow());
    }
    if (overBudget.contains(holding.root())) {
      return new Line(
          holding,
          Reason.OVER_BUDGET,
          "its component has more than max-bytes %d"
              .formatted(rules.of(bundle.components()).maxBytes()));
    }
    String what = holding.complete() ? "last used at " : "an unfinished download, last used at ";
    return new Line(holding, Reason.LEAST_RECENTLY_USED, what + holding.lastUsed());
  }

  private static Line staying(StoredBundle bundle, Reason reason, String why) {
    return new Line(bundle.holding(), reason, why);
  }
}
