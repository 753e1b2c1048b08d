package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.ImageRegistry;
import io.mycelium.distribution.source.SourceException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An image in a registry, by its tag or digest. Registries count pulls, so documents are kept. */
record RegistryStore(ImageRegistry registry, String version, RegistryCache cache)
    implements ImageStore {
  private static final Pattern REFERENCE =
      Pattern.compile(
          "(?:(?<scheme>docker|https?)://)?(?:(?<host>localhost|[\\w.-]+:\\d+|[\\w-]+\\.[\\w.-]+|\\[[\\p{XDigit}:]+](?::\\d+)?)/)?"
              + "(?<name>[a-z0-9][a-z0-9._/-]*)(?::(?<tag>\\w[\\w.-]*))?(?:@(?<digest>sha256:[0-9a-f]{64}))?");

  /**
   * Reads a reference as Docker does. One on this machine gets plain HTTP, unless it says https.
   */
  static RegistryStore of(String reference, RegistryOptions options) {
    Matcher parts = parts(reference);
    String host = Objects.requireNonNullElse(parts.group("host"), "docker.io");
    boolean plain =
        "http".equals(parts.group("scheme"))
            || (!"https".equals(parts.group("scheme"))
                && options.ca().isEmpty()
                && host.matches("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?"));
    URI repository =
        URI.create("%s://%s/%s".formatted(plain ? "oci+http" : "oci", host, parts.group("name")));
    return new RegistryStore(
        new ImageRegistry(repository, options.ca(), options.logins()),
        Objects.requireNonNullElse(
            parts.group("digest"), Objects.requireNonNullElse(parts.group("tag"), "latest")),
        new RegistryCache(options.cache()));
  }

  /** The refusal does not repeat the text, which may hold a password. */
  static Matcher parts(String reference) {
    Matcher parts = REFERENCE.matcher(reference);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "write the image as [REGISTRY/]NAME[:TAG][@sha256:DIGEST] with a lower-case name and no login, as oci:FOLDER[:TAG], or as docker-archive:FILE");
    }
    return parts;
  }

  @Override
  public byte[] top() throws IOException {
    try {
      if (version.contains(":")) {
        Digest pinned = ImageStore.digest(version);
        return ImageStore.verified(pinned, manifest(pinned));
      }
      return registry
          .digestOf(version)
          .flatMap(cache::document)
          .orElseGet(() -> cache.keep(registry.manifest(version)));
    } catch (SourceException e) {
      throw advised(e);
    }
  }

  @Override
  public byte[] manifest(Digest digest) throws IOException {
    try {
      return cache
          .document(digest)
          .orElseGet(() -> cache.keep(registry.manifest("sha256:" + digest)));
    } catch (SourceException e) {
      throw advised(e);
    }
  }

  private static IOException advised(SourceException e) {
    return new IOException(
        e.getMessage()
            + (e.status() == 429
                ? ". The registry limits pulls: try later, or log in with 'docker login' or --registry-login for a higher limit"
                : ". Check the name and the tag. A private registry may need 'docker login' or --registry-login, --registry-ca, or http:// before its name"),
        e);
  }

  @Override
  public byte[] configuration(JsonNode descriptor) throws IOException {
    Optional<byte[]> known = cache.document(ImageStore.digest(descriptor));
    return known.isPresent() ? known.get() : cache.keep(ImageStore.super.configuration(descriptor));
  }

  @Override
  public void keep(JsonNode descriptor, Path layer) throws IOException {
    cache.keep(ImageStore.digest(descriptor), layer);
  }

  @Override
  public void fetch(JsonNode descriptor, Path file, LongConsumer progress) throws IOException {
    if (!cache.take(ImageStore.digest(descriptor), file)) {
      ImageStore.super.fetch(descriptor, file, progress);
    }
  }

  @Override
  public void copy(JsonNode descriptor, OutputStream out, LongConsumer progress)
      throws IOException {
    registry.download(
        ImageStore.digest(descriptor), descriptor.path("size").asLong(), out, progress);
  }

  @Override
  public void close() {
    registry.close();
  }
}
