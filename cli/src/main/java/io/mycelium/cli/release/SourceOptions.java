package io.mycelium.cli.release;

import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.access.ProxySettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The further settings of a trusted source; the same as in {@code mycelium.sources}. */
public final class SourceOptions {
  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "CA certificates for verifying the server, in PEM (default: the system's).")
  private @Nullable Path ca;

  @Option(
      names = "--login",
      paramLabel = "FILE",
      description = "A file with USER:PASSWORD, a Docker config.json or a Maven settings.xml.")
  private @Nullable Path login;

  @Option(
      names = "--server",
      paramLabel = "ID",
      description = "The server's id in a Maven settings.xml.")
  private @Nullable String server;

  @Option(
      names = "--proxy",
      paramLabel = "URL",
      description = "An HTTP proxy, or 'none' (default: HTTPS_PROXY, HTTP_PROXY and NO_PROXY).")
  private @Nullable String proxy;

  @Option(
      names = "--proxy-login",
      paramLabel = "FILE",
      description = "A file with the proxy's USER:PASSWORD.")
  private @Nullable Path proxyLogin;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Another host, or *.SUFFIX, that the server may redirect to; may be repeated.")
  private @Nullable Set<String> hosts;

  public SourceSettings of(URI address) {
    return new SourceSettings(
        address,
        Optional.ofNullable(ca),
        Optional.ofNullable(login),
        hosts == null ? Set.of() : hosts,
        Optional.empty(),
        Optional.ofNullable(server),
        new ProxySettings(Optional.ofNullable(proxy), Optional.ofNullable(proxyLogin)));
  }
}
