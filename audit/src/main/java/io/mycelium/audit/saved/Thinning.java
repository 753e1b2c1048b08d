package io.mycelium.audit.saved;

import java.util.List;

/** Thins out positions in the log so that the gaps between them grow with their age. */
public final class Thinning {
  private Thinning() {}

  /** Which of at least three ascending positions to drop; never the first or the last. */
  public static int dropped(List<Long> positions) {
    int dropped = 1;
    for (int i = 2; i < positions.size() - 1; i++) {
      dropped = gapByAge(positions, i) < gapByAge(positions, dropped) ? i : dropped;
    }
    return dropped;
  }

  private static double gapByAge(List<Long> all, int without) {
    return (double) (all.get(without + 1) - all.get(without - 1))
        / (all.getLast() - all.get(without));
  }
}
