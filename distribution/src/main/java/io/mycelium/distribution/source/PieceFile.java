package io.mycelium.distribution.source;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.PieceList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** The list of a bundle's pieces, in a file beside it, for nodes that have an older version. */
public final class PieceFile {
  private PieceFile() {}

  /** The path of a bundle's piece list. */
  public static Path of(Path bundle) {
    return bundle.resolveSibling(nameFor(bundle.getFileName().toString()));
  }

  /** The name or address of the piece list, given that of a bundle file with the usual suffix. */
  static String nameFor(String bundle) {
    return bundle.substring(0, bundle.length() - BundleFiles.ENDING.length()) + PieceList.ENDING;
  }

  /**
   * The piece list of a bundle; empty if the bundle is too small for one, or the list is too long.
   */
  static Optional<byte[]> list(Path bundle, ContentLayout layout, int maxBytes) throws IOException {
    if (layout.contentBytes() < PieceList.MIN_CONTENT_BYTES) {
      return Optional.empty();
    }
    byte[] list = PieceList.ofFile(bundle, layout.contentBytes()).encoded(layout.root());
    return Optional.of(list).filter(bytes -> bytes.length <= maxBytes);
  }

  /** Writes the piece list atomically, unless the bundle is too small for one. */
  public static void write(Path bundle) throws IOException {
    ContentLayout layout;
    try (BundleReader reader = BundleReader.open(bundle)) {
      layout = ContentLayout.of(ComponentSignatureVerifier.claim(reader.envelope()));
    }
    Optional<byte[]> list = list(bundle, layout, PieceList.MAX_BYTES);
    if (list.isEmpty()) {
      return;
    }
    AtomicFile.replaceShared(
        of(bundle), draft -> Files.write(draft, list.get(), StandardOpenOption.CREATE_NEW));
  }
}
