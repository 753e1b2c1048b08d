package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;

/**
 * Bundle files on a web server, fetched by byte ranges. A server that ignores ranges is read as one
 * stream.
 */
final class HttpSource implements Source, AutoCloseable {
  private final SourceId id;
  private final WebSite site;
  private final HttpSettings settings;
  private final BundleAddresses addresses;

  /**
   * A source over the bundle files of a site.
   *
   * @param addresses finds the addresses of the bundle files
   */
  HttpSource(SourceId id, WebSite site, HttpSettings settings, BundleAddresses addresses) {
    this.id = id;
    this.site = site;
    this.settings = settings;
    this.addresses = addresses;
  }

  @Override
  public SourceId id() {
    return id;
  }

  @Override
  public SourceKind kind() {
    return SourceKind.TRUSTED;
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    HttpExchange exchange = new HttpExchange(site, settings);
    return new HttpSession(
        () -> addresses.of(layout, site, exchange), exchange, settings.maxRestarts(), layout);
  }

  /** Ends all requests. */
  @Override
  public void close() {
    site.close();
  }
}
