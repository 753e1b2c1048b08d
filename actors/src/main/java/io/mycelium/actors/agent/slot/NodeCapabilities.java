package io.mycelium.actors.agent.slot;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import java.util.List;
import java.util.Optional;

/**
 * The API version and platform that a node offers to components.
 *
 * @param api the version of the component API
 * @param platform like {@code linux-x86_64}
 */
record NodeCapabilities(Version api, String platform) {

  /** Why a component can't work here; empty when it can. */
  Optional<String> refusal(Manifest manifest) {
    String release = manifest.component() + " " + manifest.version();
    if (!manifest.api().contains(api)) {
      return Optional.of(
          "%s needs the component API %s, this node has %s: publish a release for it"
              .formatted(release, manifest.api(), api));
    }
    if (!manifest.declaration().runsOn(platform)) {
      return Optional.of(Platform.mismatch(release, List.of(manifest.platform()), platform));
    }
    return Optional.empty();
  }
}
