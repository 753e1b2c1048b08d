package io.mycelium.runtime.event;

import java.util.Arrays;
import java.util.Collection;
import java.util.Set;

/**
 * Whether an event leaves its entity with work to do. An open entity is woken automatically after a
 * node's death or stop. The journal gets this value as a tag of the event.
 */
public enum Openness {
  /** The entity stays open or closed as before. */
  UNCHANGED(""),
  /** The entity has work to do. */
  OPENED("opened"),
  /** The entity has no work left. */
  CLOSED("closed");

  private final String tag;

  Openness(String tag) {
    this.tag = tag;
  }

  /** The tags of an event with this value. */
  public Set<String> tags() {
    return tag.isEmpty() ? Set.of() : Set.of(tag);
  }

  /** The value in an event's tags. */
  public static Openness of(Collection<String> tags) {
    return Arrays.stream(values())
        .filter(each -> tags.contains(each.tag))
        .findFirst()
        .orElse(UNCHANGED);
  }
}
