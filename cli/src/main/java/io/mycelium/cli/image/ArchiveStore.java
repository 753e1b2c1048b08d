package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.ImageRegistry;
import io.mycelium.fleet.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * An image in a file of {@code docker save}; the tag may be empty if that has only one. Such a file
 * has no OCI manifest, so one is made up, whose descriptors have paths.
 */
record ArchiveStore(Path file, String tag) implements ImageStore {
  private static final int MAX_LINKS = 4;

  @Override
  public byte[] top() throws IOException {
    JsonNode all = Json.MAPPER.readTree(document("manifest.json"));
    List<JsonNode> named =
        all.valueStream()
            .filter(
                each ->
                    tag.isEmpty() || tagsOf(each).anyMatch(is -> ("/" + is).endsWith("/" + tag)))
            .toList();
    if (named.size() != 1) {
      throw new IOException(
          "name one of its images %s, as in docker-archive:FILE:NAME:TAG"
              .formatted(all.valueStream().flatMap(ArchiveStore::tagsOf).toList()));
    }
    String config = named.getFirst().path("Config").asText();
    ObjectNode manifest = Json.MAPPER.createObjectNode();
    manifest
        .putObject("config")
        .put("path", config)
        .put("digest", "sha256:" + Digest.of(document(config)));
    ArrayNode layers = manifest.putArray("layers");
    named.getFirst().path("Layers").forEach(path -> layers.addObject().put("path", path.asText()));
    return Json.MAPPER.writeValueAsBytes(manifest);
  }

  private static Stream<String> tagsOf(JsonNode image) {
    return image.path("RepoTags").valueStream().map(JsonNode::asText);
  }

  @Override
  public byte[] manifest(Digest digest) throws IOException {
    return document("blobs/sha256/" + digest);
  }

  @Override
  public void copy(JsonNode descriptor, OutputStream out, LongConsumer progress)
      throws IOException {
    copy(descriptor.path("path").asText(), out, Long.MAX_VALUE);
  }

  /** A layer that occurs twice is a link the second time. */
  private void copy(String path, OutputStream out, long maxBytes) throws IOException {
    String wanted = TarReader.clean(path);
    for (int links = 0; links < MAX_LINKS; links++) {
      try (InputStream in = Compression.open(file)) {
        TarReader tar = new TarReader(in);
        TarReader.Member member = tar.next();
        while (member != null && !member.path().equals(wanted)) {
          member = tar.next();
        }
        if (member == null || member.bytes() > maxBytes) {
          break;
        }
        if (!member.isSymbolicLink()) {
          tar.copyTo(out);
          return;
        }
        wanted = Path.of(wanted).resolveSibling(member.target()).normalize().toString();
      } catch (EOFException e) {
        throw new IOException("it is cut off: save the image again", e);
      }
    }
    throw new IOException(
        "it has no usable '%.200s': write the file with 'docker save', not with 'docker export'"
            .formatted(path));
  }

  private byte[] document(String path) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    copy(path, out, ImageRegistry.MAX_DOCUMENT_BYTES);
    return out.toByteArray();
  }
}
