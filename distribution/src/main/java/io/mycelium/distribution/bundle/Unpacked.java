package io.mycelium.distribution.bundle;

/**
 * The signed size of the tree that the archives of a bundle unpack to. A manifest has it if and
 * only if it is of version 3.
 *
 * @param bytes the sum of the lengths of the files
 * @param paths the number of files, links and folders
 */
public record Unpacked(long bytes, long paths) {
  private static final int BLOCK_BYTES = 4_096;

  /** Refuses negative numbers. */
  public Unpacked {
    if (bytes < 0 || paths < 0) {
      throw Extras.malformed(
          "an unpacked size of %d bytes and %d paths: one is negative".formatted(bytes, paths));
    }
  }

  /** The bytes with one more block for each path. */
  long diskBytes() {
    return bytes + BLOCK_BYTES * paths;
  }
}
