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

  /** The size of the largest SBOM that is read. */
  int MAX_BYTES = 16 << 20;

  /** The types of package that {@code publish} searches an image for. */
  List<String> SEARCHED = List.of("apk", "conda", "deb", "maven", "npm", "pypi");

  /** The types that 0.3.0 searched for too. It did not record them. */
  List<String> ALWAYS_SEARCHED = List.of("apk", "conda", "deb", "pypi");

  /** The folder of an image's bundle with an entry for each type that was searched for. */
  String SEARCHED_FOLDER = "searched/";

  /**
   * Is among the libraries of a bundle whose files were searched for those that its SBOM omits. As
   * a package URL, it passes through exports and members of any version.
   */
  String COMPARED = "pkg:generic/mycelium-sbom-compared";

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

  /** The types of package that an image's release records; none if 0.3.0 published it. */
  static List<String> searchedIn(Manifest image) {
    return image.entries().stream()
        .filter(entry -> entry.path().startsWith(SEARCHED_FOLDER))
        .map(entry -> entry.path().substring(SEARCHED_FOLDER.length()))
        .toList();
  }

  /**
   * Whether these libraries of a bundle come from a search of its files, and not only from its
   * author.
   */
  static boolean isCompared(Manifest bundle, List<String> libraries) {
    return bundle.image().isPresent() || libraries.contains(COMPARED);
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
