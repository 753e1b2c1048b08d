package io.mycelium.audit.replay;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.fleet.routes.AuditApi.UnknownBundleFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides which libraries each bundle has, and for which types of package that list is whole. */
final class BundleLibraries {
  private static final List<String> DISTRIBUTION_TYPES = List.of("apk", "deb");

  private static final String NOT_COMPARED =
      "its SBOM was not compared with its files: ask, or export again, on a member from 0.4.0 on that has the whole bundle";

  private final Map<Digest, List<String>> sboms = new HashMap<>();
  private final List<Manifest> searchedImages;

  BundleLibraries(List<Manifest> bundles, Sboms source) {
    bundles.forEach(
        bundle -> source.libraries(bundle).ifPresent(purls -> sboms.put(bundle.root(), purls)));
    this.searchedImages =
        bundles.stream().filter(bundle -> !Sboms.searchedIn(bundle).isEmpty()).toList();
  }

  static String name(Manifest bundle) {
    return bundle.component() + "@" + bundle.declaration().bundleVersion();
  }

  /** The package URLs of a bundle. */
  Stream<String> of(Manifest bundle) {
    return describing(bundle)
        .flatMap(each -> sboms.getOrDefault(each.root(), List.of()).stream())
        .filter(purl -> !purl.equals(Sboms.COMPARED))
        .distinct();
  }

  /** Why a bundle may have more libraries; empty if its SBOM was compared with its files. */
  Optional<UnknownBundleFacts> unknown(Manifest bundle) {
    boolean isListed = describing(bundle).findAny().isPresent();
    if (bundle.image().isEmpty() || (!isListed && Sboms.isIn(bundle))) {
      if (!isListed) {
        return Optional.of(new UnknownBundleFacts(name(bundle), whyUnlisted(bundle)));
      }
      return Sboms.isCompared(bundle, sboms.getOrDefault(bundle.root(), List.of()))
          ? Optional.empty()
          : Optional.of(new UnknownBundleFacts(name(bundle), NOT_COMPARED));
    }
    Image image = bundle.image().orElseThrow();
    Set<String> searched = new TreeSet<>(isListed ? Sboms.ALWAYS_SEARCHED : List.of());
    describing(bundle).map(Sboms::searchedIn).forEach(searched::addAll);
    // An image without the database of any distribution may still have files of its packages.
    if (!image.conda() && of(bundle).noneMatch(BundleLibraries::isOfDistribution)) {
      DISTRIBUTION_TYPES.forEach(searched::remove);
    }
    String reason =
        isListed
            ? "only these types of package are listed: " + String.join(", ", searched)
            : "no package was found in it";
    if (Sboms.searchedIn(bundle).isEmpty() && publishedAgain(bundle).findAny().isEmpty()) {
      reason += "; for maven and npm, publish %s again".formatted(image);
    }
    return Optional.of(new UnknownBundleFacts(name(bundle), reason, List.copyOf(searched)));
  }

  private static boolean isOfDistribution(String purl) {
    return DISTRIBUTION_TYPES.stream().anyMatch(type -> purl.startsWith("pkg:" + type + "/"));
  }

  /** The bundles whose readable SBOMs apply to this one. */
  private Stream<Manifest> describing(Manifest bundle) {
    return Stream.concat(Stream.of(bundle), publishedAgain(bundle))
        .filter(each -> sboms.containsKey(each.root()));
  }

  /**
   * The releases of the same image, if this one is from 0.3.0. A digest is only its publisher's
   * claim, so a release counts only if it has the same component or key.
   */
  private Stream<Manifest> publishedAgain(Manifest old) {
    if (old.image().isEmpty() || !Sboms.searchedIn(old).isEmpty()) {
      return Stream.empty();
    }
    return searchedImages.stream()
        .filter(each -> each.image().map(Image::digest).equals(old.image().map(Image::digest)))
        .filter(each -> each.declaration().platform().equals(old.declaration().platform()))
        .filter(
            each ->
                each.component().equals(old.component())
                    || each.publisher().equals(old.publisher()));
  }

  private static String whyUnlisted(Manifest bundle) {
    if (!Sboms.isIn(bundle)) {
      return "it has no " + Sboms.FILE;
    }
    return Sboms.isOpenIn(bundle)
        ? "its SBOM is not CycloneDX, or its content was not at hand"
        : "it is restricted or encrypted";
  }
}
