package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.trust.NamePattern;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The published releases, and the version bounds that apply to them. Immutable.
 *
 * @param releases by component and version
 * @param bounds the directors' latest bound for each pattern
 */
record Catalogue(
    PersistentMap<ComponentId, PersistentMap<Version, Release>> releases,
    PersistentMap<NamePattern, Release.Bound> bounds) {
  static final Catalogue EMPTY = new Catalogue(PersistentMap.empty(), PersistentMap.empty());

  /** One release of a component, or null. */
  @Nullable Release find(ComponentId component, Version version) {
    return versions(component).get(version);
  }

  /** The bundle with a {@link Declaration#bundleVersion}; for a plain version, the release. */
  Optional<Release> bundle(ComponentId component, Version name) {
    Release named = find(component, name);
    if (named != null || name.isRelease()) {
      return Optional.ofNullable(named);
    }
    String rest = name.preRelease().substring(0, Math.max(0, name.preRelease().lastIndexOf('.')));
    return Optional.ofNullable(
            find(component, new Version(name.major(), name.minor(), name.patch(), rest)))
        .stream()
        .flatMap(Release::bundles)
        .filter(each -> each.publication().bundleVersion().equals(name))
        .findFirst();
  }

  /** With a published bundle: a new release, or a further platform. */
  Catalogue published(LogEntry entry) {
    Release bundle = Release.published(entry);
    Release earlier = find(bundle.component(), bundle.version());
    Catalogue next = with(earlier == null ? bundle : earlier.plus(bundle));
    Version replaces = bundle.publication().replaces();
    Release replaced = replaces == null ? null : find(bundle.component(), replaces);
    return replaced == null || replaced.withdrawn().isPresent()
        ? next
        : next.with(
            replaced.with(
                new Release.Withdrawn(entry.index(), false, "replaced by " + bundle.version())));
  }

  /** The releases of a component. */
  PersistentMap<Version, Release> versions(ComponentId component) {
    PersistentMap<Version, Release> versions = releases.get(component);
    return versions == null ? PersistentMap.empty() : versions;
  }

  /** A copy with a new or changed release, which is checked against the bounds here. */
  Catalogue with(Release release) {
    Release placed = release.within(barrier(release));
    return new Catalogue(
        releases.with(
            release.component(), versions(release.component()).with(release.version(), placed)),
        bounds);
  }

  /** With other bounds for a pattern. */
  Catalogue with(Release.Bound bound) {
    Catalogue next = new Catalogue(releases, bounds.with(bound.pattern(), bound));
    return next.changed(
        bound.pattern()::matches,
        release -> !next.barrier(release).equals(release.barredBy()),
        UnaryOperator.identity());
  }

  /** With some releases changed. */
  Catalogue changed(
      Predicate<ComponentId> of, Predicate<Release> which, UnaryOperator<Release> change) {
    Catalogue next = this;
    for (ComponentId component : releases.keys().stream().filter(of).toList()) {
      for (Release release : versions(component).values()) {
        if (which.test(release)) {
          next = next.with(change.apply(release));
        }
      }
    }
    return next;
  }

  /** A copy that also has the withdrawals of a later catalogue. */
  Catalogue withdrawnAs(Catalogue later) {
    return changed(
        // The map of an unchanged component is usually the same object.
        component -> !versions(component).equals(later.versions(component)),
        release -> !later.same(release).withdrawn().equals(release.withdrawn()),
        release -> release.with(later.same(release).withdrawn().orElseThrow()));
  }

  private Release same(Release earlier) {
    return Objects.requireNonNull(find(earlier.component(), earlier.version()));
  }

  /** The newest bound that a release is outside of. */
  private Optional<Release.Bound> barrier(Release release) {
    if (bounds.size() == 0) {
      return Optional.empty();
    }
    return NamePattern.matching(release.component())
        .map(bounds::get)
        .filter(Objects::nonNull)
        .filter(bound -> !bound.allows(release.version()))
        .max(Comparator.comparingLong(Release.Bound::index));
  }
}
