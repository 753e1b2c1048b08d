package io.mycelium.distribution.trust;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A group of keys with a signing threshold, so that no single stolen or lost key decides.
 *
 * @param threshold how many must sign
 * @param keys whose signatures count, in the order of their ids, each once
 */
public record KeyGroup(int threshold, List<PublicKeySet> keys) {
  /** The most keys. */
  public static final int MAX_KEYS = 8;

  /** Refuses a threshold that can't be reached, and a key that comes twice. */
  public KeyGroup {
    keys = List.copyOf(keys);
    if (keys.isEmpty() || keys.size() > MAX_KEYS) {
      throw new IllegalArgumentException(
          "%d keys; a group has 1 to %d".formatted(keys.size(), MAX_KEYS));
    }
    if (threshold < 1 || threshold > keys.size()) {
      throw new IllegalArgumentException(
          "a threshold of %d is not possible with %d keys".formatted(threshold, keys.size()));
    }
    for (int i = 1; i < keys.size(); i++) {
      if (keys.get(i - 1).id().compareTo(keys.get(i).id()) >= 0) {
        throw new IllegalArgumentException(
            "key %s after %s; they are sorted and none comes twice"
                .formatted(keys.get(i).id(), keys.get(i - 1).id()));
      }
    }
  }

  /** A group of one. */
  public static KeyGroup of(PublicKeySet key) {
    return new KeyGroup(1, List.of(key));
  }

  /** A group of these keys, in any order. */
  public static KeyGroup of(int threshold, Collection<PublicKeySet> keys) {
    return new KeyGroup(
        threshold, keys.stream().sorted(Comparator.comparing(PublicKeySet::id)).toList());
  }

  /** The key of an id, if its signature counts. */
  public Optional<PublicKeySet> key(KeyId id) {
    return keys.stream().filter(key -> key.id().equals(id)).findFirst();
  }

  /** How many of the signers count. */
  public long count(Collection<KeyId> signers) {
    return keys.stream().filter(key -> signers.contains(key.id())).count();
  }

  /** Whether enough have signed. */
  public boolean isSatisfiedBy(Collection<KeyId> signers) {
    return count(signers) >= threshold;
  }

  @Override
  public String toString() {
    return "%d of %s".formatted(threshold, keys);
  }
}
