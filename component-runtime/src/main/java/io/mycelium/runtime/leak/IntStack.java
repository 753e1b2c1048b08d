package io.mycelium.runtime.leak;

import java.util.ArrayList;
import java.util.List;

/**
 * A stack of ints at four bytes each. It grows by blocks, since copying it would take twice the
 * memory.
 */
final class IntStack {
  private static final int BLOCK = 1 << 16;

  private final List<int[]> blocks = new ArrayList<>();
  private int inLast = BLOCK;

  void push(int number) {
    if (inLast == BLOCK) {
      blocks.add(new int[BLOCK]);
      inLast = 0;
    }
    blocks.getLast()[inLast++] = number;
  }

  boolean isEmpty() {
    return blocks.isEmpty();
  }

  /** Takes the last one; there must be one. */
  int pop() {
    int number = blocks.getLast()[--inLast];
    if (inLast == 0) {
      blocks.removeLast();
      inLast = BLOCK;
    }
    return number;
  }
}
