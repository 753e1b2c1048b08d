package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.ImageRegistry;
import io.mycelium.distribution.source.SmallFile;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/** An image in an OCI layout; the tag may be empty if that has only one. */
record LayoutStore(Path folder, String tag) implements ImageStore {
  @Override
  public byte[] top() throws IOException {
    Path index = folder.resolve("index.json");
    if (!Files.isRegularFile(index)) {
      throw new IOException(
          "%s does not exist: name the folder of an OCI layout, from that of component.yaml"
              .formatted(index));
    }
    byte[] top = document(index);
    JsonNode all = Json.MAPPER.readTree(top).path("manifests");
    List<JsonNode> named =
        all.valueStream().filter(each -> tag.isEmpty() || tagOf(each).equals(tag)).toList();
    if (named.size() > 1
        && all.valueStream()
            .allMatch(each -> each.has("platform") && tagOf(each).equals(tagOf(all.get(0))))) {
      // The layout's own index lists the platforms of one image.
      return top;
    }
    if (named.size() != 1) {
      throw new IOException(
          "name one of its tags %s, as in oci:FOLDER:TAG"
              .formatted(all.valueStream().map(LayoutStore::tagOf).toList()));
    }
    Digest digest = ImageStore.digest(named.getFirst());
    return ImageStore.verified(digest, manifest(digest));
  }

  private static String tagOf(JsonNode descriptor) {
    return descriptor.at("/annotations/org.opencontainers.image.ref.name").asText();
  }

  @Override
  public byte[] manifest(Digest digest) throws IOException {
    return document(blob(digest));
  }

  @Override
  public void copy(JsonNode descriptor, OutputStream out, LongConsumer progress)
      throws IOException {
    Files.copy(blob(ImageStore.digest(descriptor)), out);
  }

  private Path blob(Digest digest) {
    return folder.resolve("blobs/sha256", digest.hex());
  }

  private static byte[] document(Path file) {
    return SmallFile.read(SourceSettings.of(file.toUri()), ImageRegistry.MAX_DOCUMENT_BYTES);
  }
}
