package io.mycelium.distribution.cache;

/**
 * A range of bytes on a disk. Files that share storage have overlapping extents.
 *
 * @param place the address space of the positions; only extents of the same place can overlap
 * @param from the first position
 * @param bytes the length
 */
public record Extent(Object place, long from, long bytes) {
  /** The position after the last. */
  long end() {
    return from + bytes;
  }
}
