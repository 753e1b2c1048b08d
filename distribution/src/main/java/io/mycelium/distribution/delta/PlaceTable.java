package io.mycelium.distribution.delta;

import java.util.Arrays;

/** Maps the key of a piece to its place. A hash table with open addressing. */
final class PlaceTable {
  /** No place. */
  static final long NOWHERE = -1;

  /** The most probes in the table, since the author of a content can choose colliding checksums. */
  private static final int MAX_STEPS = 256;

  /** Keys are never 0, so that is a free slot. */
  private final long[] keys;

  private final long[] places;
  private final int maxCount;
  private int count;

  PlaceTable(int maxCount) {
    this.maxCount = maxCount;
    int slots = Integer.highestOneBit(maxCount + maxCount / 2 + 1) * 2;
    this.keys = new long[slots];
    this.places = new long[slots];
    Arrays.fill(places, NOWHERE);
  }

  boolean isFull() {
    return count == maxCount;
  }

  /** Keeps the first place of each piece. */
  void put(long key, long place) {
    int slot = slot(key);
    if (slot >= 0 && keys[slot] == 0) {
      keys[slot] = key;
      places[slot] = place;
      count++;
    }
  }

  long get(long key) {
    int slot = slot(key);
    return slot < 0 ? NOWHERE : places[slot];
  }

  /** The slot that has a key, or the free one where it would be; -1 if both are too far. */
  private int slot(long key) {
    for (int step = 0; step < MAX_STEPS; step++) {
      // The low half of a key is a checksum.
      int slot = ((int) key + step) & (keys.length - 1);
      if (keys[slot] == 0 || keys[slot] == key) {
        return slot;
      }
    }
    return -1;
  }
}
