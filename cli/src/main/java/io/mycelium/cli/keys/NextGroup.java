package io.mycelium.cli.keys;

import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that take over a role, of which as many must sign together as now unless it is said. */
final class NextGroup {
  private NextGroup() {}

  /**
   * Refuses fewer keys than must sign now: how many decide together falls only when somebody says
   * so.
   *
   * @param option how that is said
   * @param said what was said; null for nothing
   * @param now how many must sign now
   */
  static KeyGroup of(String option, @Nullable Integer said, int now, List<PublicKeySet> keys) {
    if (said == null && now > keys.size()) {
      throw new IllegalArgumentException(
          ("the current threshold is %d keys, but only %d %s named; name more, or set the"
                  + " threshold with %s")
              .formatted(now, keys.size(), keys.size() == 1 ? "is" : "are", option));
    }
    return KeyGroup.of(said == null ? now : said, keys);
  }
}
