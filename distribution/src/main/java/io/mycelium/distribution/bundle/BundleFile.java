package io.mycelium.distribution.bundle;

/** The header of a bundle file: the magic with the format version, then the envelope's length. */
final class BundleFile {
  /** "MYCOBND" and the format version. */
  static final byte[] MAGIC = {'M', 'Y', 'C', 'O', 'B', 'N', 'D', 1};

  /** The magic and the length of the envelope as four bytes, big-endian. */
  static final int HEADER_BYTES = MAGIC.length + Integer.BYTES;

  private BundleFile() {}
}
