package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Service;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A dependency, with the version that needs it.
 *
 * @param by the version that has the dependency; null for the requested component
 * @param because the need for which that version was chosen; null for the requested component
 * @param what the needed component or service
 */
record Need(@Nullable PublishedVersion by, @Nullable Need because, What what) {

  /** The target of a dependency. */
  sealed interface What {
    /** A component. */
    record OfComponent(ComponentId component, VersionRange range) implements What {
      @Override
      public String toString() {
        return range.equals(VersionRange.ANY) ? component.value() : component + " " + range;
      }
    }

    /** A service of any component. */
    record OfService(Service service) implements What {
      @Override
      public String toString() {
        return "a provider of " + service.contract() + " " + service.range();
      }
    }
  }

  static Need asked(ComponentId component, VersionRange range) {
    return new Need(null, null, new What.OfComponent(component, range));
  }

  /** The dependencies of a version that was chosen for this need. */
  List<Need> of(PublishedVersion chosen) {
    List<Need> needs = new ArrayList<>();
    chosen
        .dependencies()
        .forEach(
            is ->
                needs.add(
                    new Need(chosen, this, new What.OfComponent(is.component(), is.range()))));
    chosen
        .requires()
        .forEach(service -> needs.add(new Need(chosen, this, new What.OfService(service))));
    return needs;
  }

  /** Whether a version meets this need. */
  boolean isMetBy(PublishedVersion version) {
    return switch (what) {
      case What.OfComponent(var component, var range) ->
          component.equals(version.component()) && range.contains(version.version());
      case What.OfService(var service) -> version.offers(service);
    };
  }

  /** The chain of dependencies from the requested component to this need. */
  String chain() {
    String link = (by == null ? "the request is for " : by + " needs ") + what;
    // The requester knows the requested component, so it is named only if the chain has nothing
    // else.
    return because == null || because.by() == null ? link : because.chain() + ", " + link;
  }
}
