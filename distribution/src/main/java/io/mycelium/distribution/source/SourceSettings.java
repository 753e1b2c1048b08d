package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.ProxySettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The operator's settings for a trusted source.
 *
 * @param address the source's address, whose scheme selects its kind; see {@link Sources}
 * @param ca a file of certificates in PEM that an https server is judged by, in place of those of
 *     the system
 * @param login a file with one line, {@code USER:PASSWORD}, a Docker {@code config.json} or a Maven
 *     {@code settings.xml}
 * @param hosts other hosts that the source may send a node to, by redirects or for a token
 * @param budget the download limit for a metered link
 * @param server the id of its entry in a {@code settings.xml}
 * @param proxy the source's proxy settings
 */
public record SourceSettings(
    URI address,
    Optional<Path> ca,
    Optional<Path> login,
    Set<String> hosts,
    Optional<ByteBudget.Limit> budget,
    Optional<String> server,
    ProxySettings proxy) {
  /** Copies the hosts. */
  public SourceSettings {
    hosts = Set.copyOf(hosts);
  }

  /** A source that is reached as the environment says. */
  public SourceSettings(
      URI address,
      Optional<Path> ca,
      Optional<Path> login,
      Set<String> hosts,
      Optional<ByteBudget.Limit> budget) {
    this(address, ca, login, hosts, budget, Optional.empty(), ProxySettings.DEFAULT);
  }

  @Override
  public String toString() {
    return Addresses.shown(address);
  }

  /** A source that needs nothing but its address. */
  public static SourceSettings of(URI address) {
    return new SourceSettings(
        address, Optional.empty(), Optional.empty(), Set.of(), Optional.empty());
  }
}
