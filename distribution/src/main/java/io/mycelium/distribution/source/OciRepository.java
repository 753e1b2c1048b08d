package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.HttpExchange.Request;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.DockerHub;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One repository of an OCI registry, by its distribution API (OCI distribution specification). */
final class OciRepository implements BundleTarget {
  /** The scheme of a registry over https. */
  static final String SCHEME = "oci";

  /** The scheme of a registry over http, for one on the same machine or network. */
  static final String PLAIN_SCHEME = "oci+http";

  /** The statuses with which registries refuse an unknown type of configuration. */
  private static final Set<Integer> MAY_TAKE_NO_LIST = Set.of(400, 403, 405, 415);

  private static final Logger LOG = LoggerFactory.getLogger(OciRepository.class);

  private final WebSite site;
  private final HttpSettings settings;

  OciRepository(WebSite site, HttpSettings settings) {
    this.site = site;
    this.settings = settings;
  }

  /** The API address of a repository that is written as {@code oci://registry/name}. */
  static URI base(URI address) {
    String path = String.valueOf(address.getRawPath()).replaceAll("^/+|/+$", "");
    if (path.isEmpty() || address.getHost() == null) {
      throw new IllegalArgumentException(
          "'%s' names no repository; expected is oci://registry.example/fleet/bundles"
              .formatted(Addresses.shown(address)));
    }
    String authority = address.getRawAuthority();
    int host = authority.lastIndexOf('@') + 1;
    if (DockerHub.isHub(authority.substring(host))) {
      authority = authority.substring(0, host) + DockerHub.REGISTRY;
      path = path.contains("/") ? path : "library/" + path;
    }
    boolean plain = PLAIN_SCHEME.equalsIgnoreCase(address.getScheme());
    return WebSite.withQuery(
        URI.create("%s://%s/v2/%s/".formatted(plain ? "http" : "https", authority, path)),
        Objects.requireNonNullElse(address.getRawQuery(), ""));
  }

  /**
   * Reads and checks the manifest, and returns the addresses of the bundle's blob and piece list.
   */
  static List<BundleAddresses.Place> places(
      ContentLayout layout, WebSite site, HttpExchange exchange) {
    URI address = manifestAddress(site, OciManifest.tag(layout));
    HttpResponse<InputStream> response = exchange.send(manifest(address));
    if (response.statusCode() == 404) {
      // A publisher gives a bundle its name only after the log has the release.
      SourceException absent = exchange.refused(response);
      address = manifestAddress(site, layout.root().hex());
      response = exchange.send(manifest(address));
      if (response.statusCode() == 404) {
        HttpExchange.discard(response.body());
        throw absent;
      }
    }
    if (response.statusCode() != 200) {
      throw exchange.refused(response);
    }
    byte[] json = exchange.document(response, OciManifest.MAX_BYTES);
    requireDigest(address, response, json);
    OciManifest manifest;
    try {
      manifest = OciManifest.decoded(json);
    } catch (IllegalArgumentException e) {
      throw new SourceException("%s: %s".formatted(address, e.getMessage()), e);
    }
    if (!manifest.root().equals(layout.root())) {
      throw new SourceException(
          "%s has content with the root %s; wanted is %s"
              .formatted(address, manifest.root(), layout.root()));
    }
    OciManifest.Blob pieces = manifest.pieces();
    return List.of(
        new BundleAddresses.Place(
            blob(site, manifest.bundle().digest()),
            pieces == null ? null : blob(site, pieces.digest())));
  }

  private static void requireDigest(URI address, HttpResponse<?> response, byte[] json) {
    String actual = OciManifest.written(Digest.of(json));
    String said = response.headers().firstValue("Docker-Content-Digest").orElse(actual);
    if (!said.equals(actual)) {
      throw new SourceException(
          "%s: the registry says its manifest has the digest %s, but it has %s"
              .formatted(address, said, actual));
    }
  }

  private static URI manifestAddress(WebSite site, String tag) {
    return site.resolve("manifests/" + tag);
  }

  static URI blob(WebSite site, Digest digest) {
    return site.resolve("blobs/" + OciManifest.written(digest));
  }

  @Override
  public boolean put(ContentLayout layout, Path file) {
    return put(layout, file, OciManifest.tag(layout));
  }

  /** Puts a bundle there under a tag; false if it is there already. */
  boolean put(ContentLayout layout, Path file, String tag) {
    HttpExchange exchange = new HttpExchange(site, settings);
    URI address = manifestAddress(site, tag);
    try {
      OciManifest.Blob bundle = new OciManifest.Blob(digest(file), Files.size(file));
      if (isThere(exchange, address, bundle, layout.root())) {
        return false;
      }
      putBlob(exchange, bundle.digest(), BodyPublishers.ofFile(file));
      Optional<byte[]> pieces = PieceFile.list(file, layout, OciManifest.MAX_PIECES_BYTES);
      tag(exchange, address, layout, bundle, pieces);
      return true;
    } catch (IOException e) {
      throw new SourceException("cannot read %s: %s".formatted(file, e), e);
    }
  }

  /** Uploads a file, and the empty configuration that its manifest needs. */
  OciManifest.Blob upload(Path file) throws IOException {
    HttpExchange exchange = new HttpExchange(site, settings);
    byte[] config = OciManifest.emptyConfiguration();
    putBlob(exchange, Digest.of(config), BodyPublishers.ofByteArray(config));
    OciManifest.Blob blob = new OciManifest.Blob(digest(file), Files.size(file));
    putBlob(exchange, blob.digest(), BodyPublishers.ofFile(file));
    return blob;
  }

  private void tag(
      HttpExchange exchange,
      URI address,
      ContentLayout layout,
      OciManifest.Blob bundle,
      Optional<byte[]> pieces) {
    HttpResponse<InputStream> answer = putManifest(exchange, address, layout, bundle, pieces);
    if (pieces.isPresent() && MAY_TAKE_NO_LIST.contains(answer.statusCode())) {
      LOG.warn(
          "{} answered {} to {} with a list of its pieces: this registry may take none, so the"
              + " bundle is put there without",
          site.base(),
          answer.statusCode(),
          layout.name());
      HttpExchange.discard(answer.body());
      answer = putManifest(exchange, address, layout, bundle, Optional.empty());
    }
    require(exchange, answer, 201);
  }

  /** Puts the manifest there, after its configuration: the list of pieces, or the empty one. */
  private HttpResponse<InputStream> putManifest(
      HttpExchange exchange,
      URI address,
      ContentLayout layout,
      OciManifest.Blob bundle,
      Optional<byte[]> pieces) {
    byte[] config = pieces.orElseGet(OciManifest::emptyConfiguration);
    putBlob(exchange, Digest.of(config), BodyPublishers.ofByteArray(config));
    byte[] json =
        new OciManifest(bundle, layout.root(), pieces.map(OciManifest.Blob::of).orElse(null))
            .encoded(layout.name());
    Map<String, String> type = Map.of("Content-Type", OciManifest.MEDIA_TYPE);
    return exchange.send(new Request("PUT", address, type, BodyPublishers.ofByteArray(json)));
  }

  /**
   * Whether the manifest of a bundle is there, with a list of pieces or without; a registry keeps
   * none without its blobs.
   */
  private static boolean isThere(
      HttpExchange exchange, URI address, OciManifest.Blob bundle, Digest root) {
    HttpResponse<InputStream> response = exchange.send(manifest(address));
    if (Retries.isTemporary(response.statusCode())) {
      throw exchange.refused(response);
    }
    if (response.statusCode() != 200) {
      HttpExchange.discard(response.body());
      return false;
    }
    byte[] json = exchange.document(response, OciManifest.MAX_BYTES);
    try {
      OciManifest there = OciManifest.decoded(json);
      return there.bundle().equals(bundle) && there.root().equals(root);
    } catch (IllegalArgumentException e) {
      // The tag names another artifact, which the bundle replaces.
      return false;
    }
  }

  private static Request manifest(URI address) {
    return Request.get(address, Map.of("Accept", OciManifest.MEDIA_TYPE));
  }

  static Digest digest(Path file) throws IOException {
    MessageDigest sha256 = Digest.sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return Digest.ofRaw(sha256.digest());
  }

  /** After a temporary failure it starts over: the registry may have dropped the upload. */
  private void putBlob(HttpExchange exchange, Digest digest, BodyPublisher bytes) {
    for (int repeated = 0; !hasBlob(exchange, digest); repeated++) {
      try {
        sendBlob(exchange, digest, bytes);
        return;
      } catch (SourceException e) {
        if (!e.isTemporary() || repeated == settings.retries().max()) {
          throw e;
        }
        exchange.backOff(site.base(), e, repeated);
      }
    }
  }

  /** Only a 200 proves it. A redirect that may not be followed proves nothing. */
  private boolean hasBlob(HttpExchange exchange, Digest digest) {
    Request head = new Request("HEAD", blob(site, digest), Map.of(), BodyPublishers.noBody());
    try {
      HttpResponse<InputStream> response = exchange.sendOnce(head);
      HttpExchange.discard(response.body());
      return response.statusCode() == 200;
    } catch (SourceException e) {
      LOG.debug("the blob is uploaded, though it may exist: {}", e.getMessage());
      return false;
    }
  }

  private void sendBlob(HttpExchange exchange, Digest digest, BodyPublisher bytes) {
    Request begin =
        new Request("POST", site.resolve("blobs/uploads/"), Map.of(), BodyPublishers.noBody());
    HttpResponse<?> begun = require(exchange, exchange.sendOnce(begin), 202);
    String location = begun.headers().firstValue("Location").orElse("nowhere");
    URI upload = site.rules().follow(begun.uri(), location, "directs uploads");
    URI whole = WebSite.withQuery(upload, "digest=" + OciManifest.written(digest));
    Map<String, String> type = Map.of("Content-Type", "application/octet-stream");
    require(exchange, exchange.sendOnce(new Request("PUT", whole, type, bytes)), 201);
  }

  static HttpResponse<?> require(
      HttpExchange exchange, HttpResponse<InputStream> response, int expected) {
    if (response.statusCode() != expected) {
      throw exchange.refused(response);
    }
    exchange.document(response, OciManifest.MAX_BYTES);
    return response;
  }

  @Override
  public void close() {
    site.close();
  }
}
