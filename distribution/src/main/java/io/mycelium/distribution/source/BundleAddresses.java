package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the possible addresses of a bundle file on a site. */
@FunctionalInterface
interface BundleAddresses {
  /**
   * One possible address of the bundle file.
   *
   * @param pieces the possible address of its piece list; null if it has none
   */
  record Place(URI bundle, @Nullable URI pieces) {}

  /**
   * The places to try, best first.
   *
   * @param exchange asks the site, where that is needed to know
   * @throws SourceException if the site has no such bundle
   */
  List<Place> of(ContentLayout layout, WebSite site, HttpExchange exchange);

  /** The addresses in a folder: by component and version, then by root digest. */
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
