package io.mycelium.cli.image;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.ImageRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The documents that registries have sent, and the layers of downloads that have failed, by digest.
 * All are checked when they are read, so a damaged or unwritable folder only costs a download.
 */
record RegistryCache(Optional<Path> folder) {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryCache.class);

  Optional<byte[]> document(Digest digest) {
    try (InputStream in = Files.newInputStream(file(digest))) {
      return Optional.of(in.readNBytes(ImageRegistry.MAX_DOCUMENT_BYTES))
          .filter(bytes -> Digest.of(bytes).equals(digest));
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /** Keeps a document, and returns it. */
  byte[] keep(byte[] document) {
    try {
      AtomicFile.replaceShared(file(Digest.of(document)), draft -> Files.write(draft, document));
    } catch (IOException e) {
      LOG.debug("a document is not kept: {}", e.toString());
    }
    return document;
  }

  /** Moves a layer into the cache. */
  void keep(Digest digest, Path layer) {
    try {
      AtomicFile.replaceShared(file(digest), draft -> Files.move(layer, draft));
    } catch (IOException e) {
      LOG.debug("a layer is not kept: {}", e.toString());
    }
  }

  /** Moves a layer out of the cache; false if it is missing or damaged. */
  boolean take(Digest digest, Path layer) {
    MessageDigest sha256 = Digest.sha256();
    try (InputStream in =
        Files.newInputStream(
            Files.move(file(digest), layer, StandardCopyOption.REPLACE_EXISTING))) {
      var _ = new DigestInputStream(in, sha256).transferTo(OutputStream.nullOutputStream());
      return Digest.ofRaw(sha256.digest()).equals(digest);
    } catch (IOException missing) {
      return false;
    }
  }

  /** Images may be private. */
  private Path file(Digest digest) throws IOException {
    return Files.createDirectories(
            folder.orElseThrow(() -> new IOException("the user has no cache folder")),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
        .resolve(digest.hex());
  }
}
