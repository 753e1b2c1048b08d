package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.ImageRegistry;
import io.mycelium.distribution.source.SourceException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An image in a registry, by its tag or digest. */
record RegistryStore(ImageRegistry registry, String version) implements ImageStore {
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
            parts.group("digest"), Objects.requireNonNullElse(parts.group("tag"), "latest")));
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
      byte[] document = registry.manifest(version);
      return version.contains(":")
          ? ImageStore.verified(ImageStore.digest(version), document)
          : document;
    } catch (SourceException e) {
      throw new IOException(
          e.getMessage()
              + ". Check the name and the tag. A private registry may need 'docker login' or --registry-login, --registry-ca, or http:// before its name",
          e);
    }
  }

  @Override
  public byte[] manifest(Digest digest) {
    return registry.manifest("sha256:" + digest);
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
