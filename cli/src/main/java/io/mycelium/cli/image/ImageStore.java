package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** The place of an image's documents and layers. */
interface ImageStore extends AutoCloseable {
  /** The index or manifest that the reference names. */
  byte[] top() throws IOException;

  /** The index or manifest with a digest, unverified. */
  byte[] manifest(Digest digest) throws IOException;

  /** Copies the blob of a descriptor, unverified, and reports the bytes so far. */
  void copy(JsonNode descriptor, OutputStream out, LongConsumer progress) throws IOException;

  /** The small blob of a descriptor, unverified. */
  default byte[] configuration(JsonNode descriptor) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    copy(descriptor, out, _ -> {});
    return out.toByteArray();
  }

  /** Copies a layer into a file. */
  default void fetch(JsonNode descriptor, Path file, LongConsumer progress) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      copy(descriptor, out, progress);
    }
  }

  /** May take a fetched layer away for the next try, after a later one has failed. */
  default void keep(JsonNode descriptor, Path layer) throws IOException {}

  @Override
  default void close() {}

  /** Reads {@code sha256:HEX}. */
  static Digest digest(String text) throws IOException {
    if (!text.matches("sha256:[0-9a-f]{64}")) {
      throw new IOException(
          "the digest '%.100s' is not 'sha256:' and 64 hexadecimal digits".formatted(text));
    }
    return Digest.ofHex(text.substring("sha256:".length()));
  }

  static Digest digest(JsonNode descriptor) throws IOException {
    return digest(descriptor.path("digest").asText());
  }

  static byte[] verified(Digest expected, byte[] document) throws IOException {
    require(expected, Digest.of(document));
    return document;
  }

  static void require(Digest expected, Digest actual) throws IOException {
    if (!expected.equals(actual)) {
      throw new IOException(
          "digest mismatch: expected=%s, actual=%s; push or save the image again"
              .formatted(expected, actual));
    }
  }
}
