package io.mycelium.distribution.source;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Reads ranges of a content from a source, for a node that already has the rest. */
public interface ContentParts {
  /**
   * A part of the content.
   *
   * @param offset its offset in the content
   * @param lengthBytes its length
   */
  record Part(long offset, int lengthBytes) {}

  /**
   * Starts or continues reading the content's piece list. Blocks.
   *
   * @param file holds the bytes read so far and gets the new ones; none if the source has no list
   * @param goesOn polled regularly; false suspends the reading
   * @return whether the reading is finished
   * @throws SourceException if the source does not deliver
   */
  boolean readPieces(ByteArrayOutputStream file, BooleanSupplier goesOn);

  /**
   * Reads parts, one after the other, into an array that they fill. Blocks. The bytes are not
   * verified.
   *
   * @param parts in ascending order, without overlaps
   * @throws SourceException if the source does not deliver
   */
  void read(List<Part> parts, byte[] target);
}
