package io.mycelium.cli.keys;

import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that take over a role. They keep the current threshold unless an option sets one. */
final class NextGroup {
  private NextGroup() {}

  /**
   * Refuses fewer keys than the current threshold, so that it is never lowered implicitly.
   *
   * @param option the name of the option that sets the threshold
   * @param said the value of that option; null if it is absent
   * @param now the current threshold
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
