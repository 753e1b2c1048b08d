package io.mycelium.distribution.source;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The description of a bundle in an OCI registry: an image manifest (OCI image specification 1.1)
 * with one layer, the bundle file, and the list of its pieces as the configuration. {@code
 * docs/reference/bundle-format.md#bundles-in-sources} specifies it.
 *
 * <p>The list is not a second layer: older readers accept exactly one layer, and ignore the
 * configuration.
 *
 * @param bundle the bundle file
 * @param root the root of its content
 * @param pieces the list of its pieces; null if there is none
 */
record OciManifest(Blob bundle, Digest root, @Nullable Blob pieces) {
  /**
   * A file in a registry.
   *
   * @param digest its SHA-256
   * @param bytes its length
   */
  record Blob(Digest digest, long bytes) {
    static Blob of(byte[] file) {
      return new Blob(Digest.of(file), file.length);
    }
  }

  static final String MEDIA_TYPE = "application/vnd.oci.image.manifest.v1+json";

  /** The longest manifest that registries must take. */
  static final int MAX_BYTES = 4 << 20;

  /** The longest configuration that skopeo and similar tools copy; a longer list is left out. */
  static final int MAX_PIECES_BYTES = 4 << 20;

  /** The longest name of a version in a registry. */
  static final int MAX_TAG_LENGTH = 128;

  /** The configuration of a bundle without a piece list. */
  private static final byte[] EMPTY = {'{', '}'};

  private static final String EMPTY_TYPE = "application/vnd.oci.empty.v1+json";
  private static final String BUNDLE_TYPE = "application/vnd.mycelium.bundle";
  private static final String PIECES_TYPE = "application/vnd.mycelium.pieces";
  private static final String ROOT = "io.mycelium.bundle.root";
  private static final String SHA_256 = "sha256:";
  private static final Pattern WRITTEN = Pattern.compile(SHA_256 + "[0-9a-f]{64}");

  static byte[] emptyConfiguration() {
    return EMPTY.clone();
  }

  static String written(Digest digest) {
    return SHA_256 + digest.hex();
  }

  /** The name of a version in a registry. */
  static String tag(ContentLayout layout) {
    if (layout.name().length() > MAX_TAG_LENGTH) {
      throw new SourceException(
          "'%s' has %d characters; a registry takes %d"
              .formatted(layout.name(), layout.name().length(), MAX_TAG_LENGTH));
    }
    return layout.name();
  }

  byte[] encoded(String name) {
    Map<String, @Nullable Object> layer = descriptor(BUNDLE_TYPE, bundle);
    layer.put("annotations", Map.of("org.opencontainers.image.title", name + ".bundle"));
    return artifact(
        BUNDLE_TYPE,
        pieces == null ? empty() : descriptor(PIECES_TYPE, pieces),
        layer,
        Map.of(ROOT, root.hex()));
  }

  /** The manifest of an artifact with one layer and the empty configuration. */
  static byte[] ofOneFile(String type, Blob file, Map<String, String> annotations) {
    return artifact(type, empty(), descriptor(type, file), annotations);
  }

  private static byte[] artifact(
      String type,
      Map<String, @Nullable Object> config,
      Map<String, @Nullable Object> layer,
      Map<String, String> annotations) {
    Map<String, @Nullable Object> manifest = new LinkedHashMap<>();
    manifest.put("schemaVersion", 2);
    manifest.put("mediaType", MEDIA_TYPE);
    manifest.put("artifactType", type);
    manifest.put("config", config);
    manifest.put("layers", List.of(layer));
    manifest.put("annotations", annotations);
    return Json.bytes(manifest);
  }

  /** The descriptor of the empty configuration. */
  private static Map<String, @Nullable Object> empty() {
    return descriptor(EMPTY_TYPE, Blob.of(EMPTY));
  }

  private static Map<String, @Nullable Object> descriptor(String type, Blob blob) {
    Map<String, @Nullable Object> descriptor = new LinkedHashMap<>();
    descriptor.put("mediaType", type);
    descriptor.put("digest", written(blob.digest()));
    descriptor.put("size", blob.bytes());
    return descriptor;
  }

  /**
   * Parses a manifest from a registry.
   *
   * @throws IllegalArgumentException if it is no manifest of a bundle
   */
  static OciManifest decoded(byte[] json) {
    Map<String, @Nullable Object> manifest = Json.object(json);
    if (manifest.get("layers") instanceof List<?> layers
        && layers.size() == 1
        && manifest.get("annotations") instanceof Map<?, ?> annotations
        && annotations.get(ROOT) instanceof String root) {
      Blob bundle = blob(BUNDLE_TYPE, layers.getFirst());
      if (bundle != null) {
        return new OciManifest(
            bundle, Digest.ofHex(root), blob(PIECES_TYPE, manifest.get("config")));
      }
    }
    throw new IllegalArgumentException(
        "it is not the manifest of a bundle: one layer of the type %s and the annotation %s"
            .formatted(BUNDLE_TYPE, ROOT));
  }

  /** Parses a descriptor; null if it is absent, malformed or of another type. */
  static @Nullable Blob blob(String type, @Nullable Object descriptor) {
    return descriptor instanceof Map<?, ?> fields
            && type.equals(fields.get("mediaType"))
            && fields.get("digest") instanceof String digest
            && WRITTEN.matcher(digest).matches()
            && fields.get("size") instanceof Long bytes
        ? new Blob(Digest.ofHex(digest.substring(SHA_256.length())), bytes)
        : null;
  }
}
