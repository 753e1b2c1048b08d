package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.DockerHub;
import io.mycelium.distribution.source.access.Login;
import io.mycelium.distribution.source.access.Proxies;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;

/**
 * The state that all requests to one source share: connections, login and allowed hosts.
 *
 * @param base an http or https address that ends with a slash, without user and query
 * @param query of the source's address, or empty; often a signature
 * @param heldUntilNanos no request is sent before, because the server has asked for that
 */
record WebSite(
    URI base,
    String query,
    HttpClient client,
    Proxies proxies,
    HostRules rules,
    WebLogin login,
    AtomicLong heldUntilNanos)
    implements AutoCloseable {

  /**
   * Opens no connection yet.
   *
   * @param base an address of a folder, in place of that of the settings
   */
  static WebSite open(URI base, SourceSettings source, HttpSettings settings) {
    return open(base, source, settings, false);
  }

  /** The same, with tokens that allow uploads if it {@code pushes}. */
  static WebSite open(URI base, SourceSettings source, HttpSettings settings, boolean pushes) {
    return open(base, source, settings, pushes, source.ca().map(Authorities::only));
  }

  /** The same with other authorities than those of the source; empty for the JVM's. */
  static WebSite open(
      URI base,
      SourceSettings source,
      HttpSettings settings,
      boolean pushes,
      Optional<SSLContext> trust) {
    if (!HostRules.isWeb(base)) {
      throw new IllegalArgumentException(
          "'%s' is not an http or https address with a host".formatted(Addresses.shown(base)));
    }
    Login login = new Login(base, source.login(), source.server(), settings.environment());
    Proxies proxies = new Proxies(source.proxy(), settings.environment());
    if (!settings.isGuest()) {
      Proxies.allowLoginForTunnels();
    }
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(proxies)
            .connectTimeout(settings.connectTimeout());
    trust.ifPresent(client::sslContext);
    String text = Addresses.shown(base).replaceFirst("#.*", "");
    URI folder = URI.create(text.endsWith("/") ? text : text + "/");
    Set<String> hosts = new HashSet<>(source.hosts());
    if (DockerHub.isHub(folder.getAuthority())) {
      hosts.addAll(DockerHub.HOSTS);
    }
    return new WebSite(
        folder,
        Objects.requireNonNullElse(base.getRawQuery(), ""),
        client.build(),
        proxies,
        new HostRules(folder, hosts, InetAddress::getAllByName, to -> proxies.of(to).isPresent()),
        new WebLogin(login, pushes),
        new AtomicLong(System.nanoTime()));
  }

  /** The address of a path below the base, with the query of the source. */
  URI resolve(String path) {
    return withQuery(base.resolve(path), query);
  }

  /** An address with more fields in its query. */
  static URI withQuery(URI address, String fields) {
    return fields.isEmpty()
        ? address
        : URI.create(address + (address.getRawQuery() == null ? "?" : "&") + fields);
  }

  @Override
  public String toString() {
    return base.toString();
  }

  /** Ends all requests. */
  @Override
  public void close() {
    client.shutdownNow();
    client.close();
  }
}
