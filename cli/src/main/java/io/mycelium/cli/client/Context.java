package io.mycelium.cli.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.distribution.trust.PublicKeySet;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The addresses and credentials for using a fleet without its directory.
 *
 * @param urls the URL of the login, then those of the fleet's other nodes
 * @param caDigest the digest of the fleet's certificate authority; empty if the system's list
 *     verifies the server
 * @param rootKey the fleet's first root key as the login saw it, in base64
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Context(String name, List<URI> urls, String caDigest, String token, String rootKey) {
  /** The most URLs that are kept; each dead one delays a command. */
  static final int MAX_URLS = 8;

  /** Copies the list; refuses an empty one. */
  public Context {
    urls = List.copyOf(urls);
    if (urls.isEmpty() || Stream.of(name, caDigest, token, rootKey).anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException("a context is incomplete; log in again");
    }
  }

  /**
   * The same with the addresses in a list of nodes. They are used only with a pinned authority,
   * since the token must not go wherever a node's card points.
   */
  public Context withAddressesOf(List<ListedNode> nodes) {
    if (caDigest.isEmpty()) {
      return this;
    }
    Stream<URI> current =
        nodes.stream()
            .map(node -> node.summary().address())
            .filter(url -> url.startsWith("https://") && FleetOptions.isAddress(url))
            .sorted()
            .map(URI::create);
    List<URI> all =
        Stream.of(Stream.of(urls.getFirst()), current, urls.stream())
            .flatMap(each -> each)
            .distinct()
            .limit(MAX_URLS)
            .toList();
    return new Context(name, all, caDigest, token, rootKey);
  }

  /** The fleet's first root key. */
  public PublicKeySet root() {
    return PublicKeySet.decode(Base64.getDecoder().decode(rootKey));
  }

  @Override
  public String toString() {
    return "Context[" + name + "]";
  }
}
