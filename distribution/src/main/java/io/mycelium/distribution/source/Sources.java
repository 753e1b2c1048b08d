package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.access.Addresses;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Opens trusted sources from the operator's settings. The scheme of the address selects the kind:
 *
 * <table>
 *   <caption>Kinds of sources</caption>
 *   <tr><th>scheme</th><th>source</th></tr>
 *   <tr><td>{@code file}</td><td>a folder of bundle files</td></tr>
 *   <tr><td>{@code http}, {@code https}</td><td>the same on a web server</td></tr>
 *   <tr><td>{@code oci}, {@code oci+http}</td><td>a repository of an OCI registry</td></tr>
 *   <tr><td>{@code maven+file}, {@code maven+http}, {@code maven+https}</td>
 *       <td>a Maven repository</td></tr>
 * </table>
 */
public final class Sources {
  private Sources() {}

  /**
   * Opens a source; contacts nobody.
   *
   * @throws IllegalArgumentException if the settings can't be used; the message says why
   */
  public static Source open(SourceSettings source) {
    return open(source, HttpSettings.defaults());
  }

  /** The same with other limits. */
  public static Source open(SourceSettings source, HttpSettings settings) {
    URI address = source.address();
    return switch (scheme(address)) {
      case "maven+file", "maven+http", "maven+https" -> maven(source, settings);
      case "file" -> new DirectorySource(Path.of(address));
      case "http", "https" -> web(source, settings, address, BundleAddresses::inFolder);
      case OciRepository.SCHEME, OciRepository.PLAIN_SCHEME ->
          web(source, settings, OciRepository.base(address), OciRepository::places);
      default ->
          throw new IllegalArgumentException(
              ("'%s' is not a source: it must begin with file:, http:, https:, oci: or"
                      + " maven+https:")
                  .formatted(source));
    };
  }

  /** Reads by the layout of Maven repositories, so that a chunk is checked before it is written. */
  private static Source maven(SourceSettings source, HttpSettings settings) {
    String group = MavenCoordinates.group(source.address());
    URI repository = MavenCoordinates.repository(source.address());
    Function<ContentLayout, List<String>> names =
        layout -> List.of(MavenCoordinates.of(group, layout).path());
    return scheme(repository).equals("file")
        ? new DirectorySource(Path.of(repository), names)
        : web(
            source,
            settings,
            repository,
            (layout, site, exchange) -> BundleAddresses.files(names.apply(layout), site));
  }

  private static Source web(
      SourceSettings source, HttpSettings settings, URI base, BundleAddresses addresses) {
    WebSite site = WebSite.open(base, source, settings);
    return new HttpSource(
        new SourceId(Addresses.shown(source.address())), site, settings, addresses);
  }

  /**
   * Opens a source to put bundles there.
   *
   * @throws IllegalArgumentException if the settings can't be used, or nothing can be put there
   */
  public static BundleTarget target(SourceSettings source) {
    return target(source, HttpSettings.defaults());
  }

  static BundleTarget target(SourceSettings source, HttpSettings settings) {
    URI address = source.address();
    return switch (scheme(address)) {
      case "file" -> new DirectoryTarget(Path.of(address));
      case OciRepository.SCHEME, OciRepository.PLAIN_SCHEME ->
          new OciRepository(
              WebSite.open(OciRepository.base(address), source, settings, true), settings);
      default ->
          throw new IllegalArgumentException(
              ("'%s' is not a writable source: it must begin with file:, oci:, oci+http: or"
                      + " maven+https:")
                  .formatted(source));
    };
  }

  private static String scheme(URI address) {
    return String.valueOf(address.getScheme()).toLowerCase(Locale.ROOT);
  }
}
