package io.mycelium.machine.identity;

import io.mycelium.distribution.trust.RootOfTrust;
import java.util.List;

/**
 * The newest root that a machine has verified, in {@code authority/root.json}. A node needs it
 * before it can read the release log, to refuse the word of a root that was replaced.
 *
 * @param keys the ids of its keys, in order
 */
record SeenRoot(long version, int threshold, List<String> keys) {
  static final String FILE = "root.json";

  static SeenRoot of(RootOfTrust root) {
    return new SeenRoot(
        root.version(),
        root.root().threshold(),
        root.root().keys().stream().map(key -> key.id().hex()).toList());
  }
}
