package io.mycelium.distribution.delta;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Finds the pieces of a list in older contents. For one thread at a time. */
public final class PieceSearch {
  private static final int FREE = -1;
  private static final long NOWHERE = -1;
  private static final int NO_SLOT = -1;

  /**
   * The most probes in the hash table. Random checksums never need so many, but the author of a
   * list can choose colliding ones; such pieces are not searched for.
   */
  private static final int MAX_STEPS = 256;

  /** The bits of a position; the number of its content is stored in the higher bits. */
  private static final int POSITION_BITS = 40;

  private static final long MAX_POSITION = (1L << POSITION_BITS) - 1;

  private final PieceList wanted;

  // A hash table with open addressing: equal pieces of the list share a slot.
  private final int[] pieces;
  private final long[] places;

  /** A search that has found nothing yet. */
  public PieceSearch(PieceList wanted) {
    this.wanted = wanted;
    int slots = Integer.highestOneBit(wanted.count() + wanted.count() / 2 + 1) * 2;
    this.pieces = new int[slots];
    this.places = new long[slots];
    Arrays.fill(pieces, FREE);
    Arrays.fill(places, NOWHERE);
    for (int i = wanted.count() - 1; i >= 0; i--) {
      int slot = slot(wanted.key(i));
      if (slot != NO_SLOT) {
        pieces[slot] = i;
      }
    }
  }

  /** The slot that has a key, or the free one where it would be, or none. */
  private int slot(long key) {
    int mask = pieces.length - 1;
    for (int step = 0; step < MAX_STEPS; step++) {
      // The low half of a key is a checksum.
      int slot = ((int) key + step) & mask;
      if (pieces[slot] == FREE || wanted.key(pieces[slot]) == key) {
        return slot;
      }
    }
    return NO_SLOT;
  }

  /**
   * Looks through a content.
   *
   * @param number of the content, for {@link #runs}
   * @param goesOn asked before each piece; false ends the search, and what was found stays
   * @return how many bytes of it were looked at
   */
  public long look(int number, ContentReader content, long contentBytes, BooleanSupplier goesOn)
      throws IOException {
    Window window = new Window(content, contentBytes);
    int next = 0;
    while (window.hasNext() && goesOn.getAsBoolean()) {
      int begin = window.begin();
      // A piece that was found is usually followed by the next one in the list. Then only its
      // checksum is computed, and no boundary is searched for.
      int end = next < wanted.count() ? begin + wanted.lengthBytes(next) : Integer.MAX_VALUE;
      long key = end <= window.end() ? PieceList.key(window.bytes(), begin, end) : 0;
      if (key == 0 || key != wanted.key(next)) {
        end = wanted.cutting().cut(window.bytes(), begin, window.end());
        key = PieceList.key(window.bytes(), begin, end);
      }
      int slot = slot(key);
      if (slot == NO_SLOT || pieces[slot] == FREE) {
        next = wanted.count();
      } else {
        next = (next < wanted.count() && key == wanted.key(next) ? next : pieces[slot]) + 1;
        if (places[slot] == NOWHERE) {
          places[slot] = ((long) number << POSITION_BITS) | window.position();
        }
      }
      window.skip(end - begin);
    }
    return window.position();
  }

  /** Locates the bytes of a range of the new content, in order and without gaps. */
  public List<Run> runs(long offset, int lengthBytes) {
    List<Run> runs = new ArrayList<>();
    long end = offset + lengthBytes;
    long at = offset;
    for (int piece = wanted.at(offset); at < end; piece++) {
      int count = (int) (Math.min(end, wanted.offset(piece + 1)) - at);
      int slot = slot(wanted.key(piece));
      long place = slot == NO_SLOT ? NOWHERE : places[slot];
      Run.append(
          runs,
          place == NOWHERE
              ? new Run(Run.NOWHERE, at, count)
              : new Run(
                  (int) (place >>> POSITION_BITS),
                  (place & MAX_POSITION) + at - wanted.offset(piece),
                  count));
      at += count;
    }
    return runs;
  }
}
