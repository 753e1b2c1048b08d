package io.mycelium.distribution.source;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.PieceList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The list of a bundle's pieces, in a file beside it, for nodes that have an older version. */
public final class PieceFile {
  private PieceFile() {}

  /** Where the list of a bundle is. */
  public static Path of(Path bundle) {
    return bundle.resolveSibling(nameFor(bundle.getFileName().toString()));
  }

  /** The name, or address, of the list of a bundle with a name that ends as bundles' do. */
  static String nameFor(String bundle) {
    return bundle.substring(0, bundle.length() - BundleFiles.ENDING.length()) + PieceList.ENDING;
  }

  /** The list of a bundle, if it is worth one that has no more than so many bytes. */
  static Optional<byte[]> list(Path bundle, ContentLayout layout, int maxBytes) throws IOException {
    if (layout.contentBytes() < PieceList.MIN_CONTENT_BYTES) {
      return Optional.empty();
    }
    byte[] list = PieceList.ofFile(bundle, layout.contentBytes()).encoded(layout.root());
    return Optional.of(list).filter(bytes -> bytes.length <= maxBytes);
  }

  /** Writes the list of a bundle that is worth one. It appears whole, or not at all. */
  public static void write(Path bundle) throws IOException {
    ContentLayout layout;
    try (BundleReader reader = BundleReader.open(bundle)) {
      layout = ContentLayout.of(ComponentSignatureVerifier.claim(reader.envelope()));
    }
    Optional<byte[]> list = list(bundle, layout, PieceList.MAX_BYTES);
    if (list.isEmpty()) {
      return;
    }
    AtomicFile.replaceShared(of(bundle), draft -> Files.write(draft, list.get()));
  }
}
