package io.mycelium.audit.replay;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The software bills of materials of bundles. */
@FunctionalInterface
public interface Sboms {
  /** The name of the CycloneDX file in a bundle. */
  String FILE = "sbom.cdx.json";

  /** Knows none. */
  Sboms NONE = _ -> Optional.empty();

  /** The package URLs in a bundle's SBOM; empty if it has none, or that can't be read. Blocks. */
  Optional<List<String>> libraries(Manifest bundle);

  /** The readable ones of all bundles in a release log, by their roots. */
  default Map<Digest, List<String>> of(ReleaseLog log) {
    Map<Digest, List<String>> all = new HashMap<>();
    log.bundles()
        .map(release -> release.verified().manifest())
        .forEach(bundle -> libraries(bundle).ifPresent(purls -> all.put(bundle.root(), purls)));
    return all;
  }

  /** Whether a bundle has an SBOM that every viewer may read. */
  static boolean isOpenIn(Manifest bundle) {
    return isIn(bundle) && !bundle.restricted() && !ConfidentialFiles.isIn(bundle);
  }

  /** Whether a bundle has an SBOM. */
  static boolean isIn(Manifest bundle) {
    return bundle.entries().stream().anyMatch(entry -> entry.path().equals(FILE));
  }
}
