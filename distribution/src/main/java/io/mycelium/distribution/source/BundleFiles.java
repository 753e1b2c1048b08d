package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.ContentLayout;
import java.util.List;

/** The names of bundle files, and the offset of their content. */
final class BundleFiles {
  /** The most bytes before the content: the magic and the signed envelope. */
  static final long MAX_HEAD_BYTES = BundleLimits.MAX_ENVELOPE_BYTES + 4096L;

  /** The suffix of a bundle file's name. */
  static final String ENDING = ".bundle";

  private BundleFiles() {}

  static List<String> names(ContentLayout layout) {
    return List.of(layout.name() + ENDING, layout.root().hex() + ENDING);
  }

  static long contentStart(long fileBytes, ContentLayout layout) {
    long start = fileBytes - layout.contentBytes();
    if (start < 0 || start > MAX_HEAD_BYTES) {
      throw new SourceException(
          "the bundle file has %d bytes; %d bytes of content and a head of at most %d are expected"
              .formatted(fileBytes, layout.contentBytes(), MAX_HEAD_BYTES));
    }
    return start;
  }
}
