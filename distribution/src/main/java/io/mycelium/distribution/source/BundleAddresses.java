package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where on a site a bundle file may be. */
@FunctionalInterface
interface BundleAddresses {
  /**
   * One place where it may be.
   *
   * @param pieces where the list of its pieces may be; null if it has none
   */
  record Place(URI bundle, @Nullable URI pieces) {}

  /**
   * The places to try, best first.
   *
   * @param exchange asks the site, where that is needed to know
   * @throws SourceException if the site has no such bundle
   */
  List<Place> of(ContentLayout layout, WebSite site, HttpExchange exchange);

  /** Those of a folder: by component and version, then by root digest. */
  static List<Place> inFolder(ContentLayout layout, WebSite site, HttpExchange exchange) {
    return files(BundleFiles.names(layout), site);
  }

  /** Files of a site by their names, each with the list beside it. */
  static List<Place> files(List<String> names, WebSite site) {
    return names.stream()
        .map(name -> new Place(site.resolve(name), site.resolve(PieceFile.nameFor(name))))
        .toList();
  }
}
