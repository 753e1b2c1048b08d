package io.mycelium.node.api.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CachePlan;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.DiskUsage;
import io.mycelium.distribution.cache.DiskUsageTracker;
import io.mycelium.distribution.cache.Holding;
import io.mycelium.distribution.cache.RemoveOutcome;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi.CachePlanFacts;
import io.mycelium.fleet.routes.NodesApi.CacheReportFacts;
import io.mycelium.fleet.routes.NodesApi.CachedBundleFacts;
import io.mycelium.node.api.CacheControl;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disk cache of this node as the API shows it. */
public final class CacheOrders implements CacheControl {
  private static final Logger LOG = LoggerFactory.getLogger(CacheOrders.class);

  /** The retention rules, which stop an eviction but not a forced removal. */
  private static final Set<CachePlan.Reason> RULES =
      Set.of(
          CachePlan.Reason.LAST_COPIES,
          CachePlan.Reason.TOO_YOUNG,
          CachePlan.Reason.NEWEST_VERSIONS);

  private final NodeId node;
  private final ComponentDiskCache cache;
  private final DiskUsageTracker usage;
  private final Function<ComponentId, Optional<Long>> newestBytes;

  /**
   * The cache of a node.
   *
   * @param newestBytes the size of the newest release of a component, if there is one
   */
  public CacheOrders(
      NodeId node,
      ComponentDiskCache cache,
      DiskUsageTracker usage,
      Function<ComponentId, Optional<Long>> newestBytes) {
    this.node = node;
    this.cache = cache;
    this.usage = usage;
    this.newestBytes = newestBytes;
  }

  @Override
  public Report list() {
    DiskUsage now = usage.measure();
    CacheReportFacts facts =
        new CacheReportFacts(
            node.value(),
            now.contentBytes(),
            now.diskBytes(),
            now.sharedBytes(),
            now.duplicateBytes(),
            now.fileBytes(),
            now.setAsideBytes(),
            now.limitBytes());
    return new Report(
        facts.fields(), cache.plan(0).lines().stream().map(line -> bundle(line, false)).toList());
  }

  @Override
  public Report plan(Optional<ComponentId> component, long comingBytes) {
    long coming =
        comingBytes > 0 ? comingBytes : component.map(this::newestBytes).orElse(comingBytes);
    CachePlan plan = cache.plan(component, coming);
    CachePlanFacts facts =
        new CachePlanFacts(
            node.value(),
            component.map(ComponentId::value).orElse(null),
            coming,
            plan.shortBytes(),
            plan.shortBundles(),
            plan.fits());
    // Deletions come first, in their order, and then the bundles that stay.
    Set<CachePlan.Line> lines = new LinkedHashSet<>(plan.deletions());
    lines.addAll(plan.leaving());
    lines.addAll(plan.lines());
    return new Report(facts.fields(), lines.stream().map(line -> bundle(line, true)).toList());
  }

  private long newestBytes(ComponentId component) {
    return newestBytes
        .apply(component)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'%s' has no usable release: give the size of its bundle with --need"
                        .formatted(component)));
  }

  private static String verdict(CachePlan.Line line) {
    return line.goes() ? "goes" : line.leavesAt().isPresent() ? "leaves" : "stays";
  }

  private static String planned(CachePlan.Line line) {
    return line.leavesAt()
        .map(at -> "its publisher's retention ends at %s; until then: %s".formatted(at, line.why()))
        .orElse(line.why());
  }

  private static Resource bundle(CachePlan.Line line, boolean planned) {
    Holding holding = line.holding();
    return Resource.of(
        holding.root().hex(),
        new CachedBundleFacts.Listed(
            planned ? verdict(line) : null,
            holding.name(),
            holding.contentBytes(),
            holding.complete() ? "complete" : "unfinished",
            holding.pinned(),
            holding.since(),
            holding.lastUsed(),
            holding.cleanupAt().orElse(null),
            line.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'),
            planned ? planned(line) : line.why(),
            holding.root().hex()));
  }

  @Override
  public Outcome pin(String bundle, boolean pinned, Principal who) {
    return onOne(
        bundle,
        holding -> {
          if (pinned) {
            cache.pin(holding.root());
          } else {
            cache.unpin(holding.root());
          }
          LOG.info("{} {} {}", who.name(), pinned ? "pinned" : "unpinned", holding.name());
          return done(holding, pinned, null);
        });
  }

  @Override
  public Outcome remove(String bundle, boolean force, Principal who) {
    return onOne(
        bundle,
        holding -> {
          CachePlan.Line line = cache.plan(0).line(holding.root());
          if (!force && RULES.contains(line.reason())) {
            return new Outcome.Refused(
                Outcome.Reason.CONFLICT,
                "%s is kept: %s; use --force to remove it".formatted(holding.name(), line.why()));
          }
          long freed = cache.freedBytes(holding.root());
          RemoveOutcome outcome = cache.evict(holding.root(), "removed by " + who.name());
          return removed(holding, outcome, freed, who);
        });
  }

  private static Outcome removed(
      Holding holding, RemoveOutcome outcome, long freedBytes, Principal who) {
    String why =
        switch (outcome) {
          case REMOVED -> "";
          case ABSENT -> "is no longer in the cache";
          case LOADED -> "is kept: it is loaded in a slot";
          case PINNED -> "is kept: it is pinned; unpin it first";
          case BUSY -> "is kept: it is being fetched";
        };
    if (!why.isEmpty()) {
      return new Outcome.Refused(Outcome.Reason.CONFLICT, holding.name() + " " + why);
    }
    LOG.info("{} removed {}, {} bytes are free", who.name(), holding.name(), freedBytes);
    return done(holding, null, freedBytes);
  }

  private static Outcome done(
      Holding holding, @Nullable Boolean pinned, @Nullable Long freedBytes) {
    String root = holding.root().hex();
    return Outcome.done(
        root, new CachedBundleFacts.Changed(holding.name(), root, pinned, freedBytes));
  }

  private Outcome onOne(String name, Function<Holding, Outcome> action) {
    List<Holding> named =
        cache.holdings().stream()
            .filter(
                holding ->
                    holding.name().equals(name)
                        || cache.releases(holding.root()).stream()
                            .anyMatch(release -> release.name().equals(name))
                        || (!name.isEmpty() && holding.root().hex().startsWith(name)))
            .toList();
    if (named.size() == 1) {
      return action.apply(named.getFirst());
    }
    return named.isEmpty()
        ? new Outcome.Refused(
            Outcome.Reason.NOT_FOUND,
            "the cache of node %s has no bundle '%s'".formatted(node.shortForm(), name))
        : new Outcome.Refused(
            Outcome.Reason.CONFLICT,
            "'%s' matches %s: give a longer prefix of the root digest"
                .formatted(name, named.stream().map(Holding::root).map(Digest::hex).toList()));
  }
}
