package io.mycelium.actors.extension;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the extension that is in force for a component. */
public final class Extensions {
  private static final Logger LOG = LoggerFactory.getLogger(Extensions.class);

  /** The extension that each component had last, since every submission asks for it. */
  private static final Map<ComponentId, Parsed> PARSED = new ConcurrentHashMap<>();

  private record Parsed(String json, Optional<Extension> extension) {}

  private Extensions() {}

  /** The extensions of all components that have a usable release, by name. */
  public static List<Extension> all(ReleaseLog log) {
    return log.components().stream().sorted().flatMap(each -> of(log, each).stream()).toList();
  }

  /**
   * The extension of the newest usable release, or the installation's if that declares none. A
   * pre-release counts only if there is nothing else.
   */
  public static Optional<Extension> of(ReleaseLog log, ComponentId component) {
    return log.newestFirst(component)
        .filter(release -> release.isUsable() && release.version().isRelease())
        .findFirst()
        .or(() -> log.newestFirst(component).filter(Release::isUsable).findFirst())
        .flatMap(release -> parsed(component, release.declaration().extras().extension()));
  }

  private static Optional<Extension> parsed(ComponentId component, String json) {
    Parsed known = PARSED.get(component);
    if (known == null || !known.json().equals(json)) {
      known = new Parsed(json, parse(component, json));
      PARSED.put(component, known);
    }
    return known.extension();
  }

  private static Optional<Extension> parse(ComponentId component, String json) {
    try {
      return json.isEmpty()
          ? BundledExtensions.of(component)
          : Optional.of(Extension.parse(component, json));
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "this version can't read the extension of {}, and ignores it: {}",
          component,
          String.valueOf(e.getMessage()).replaceAll("\\p{C}", "?"));
      return BundledExtensions.of(component);
    }
  }
}
