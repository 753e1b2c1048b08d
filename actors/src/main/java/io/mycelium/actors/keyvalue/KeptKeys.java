package io.mycelium.actors.keyvalue;

import io.mycelium.distribution.Digest;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keys that a store still has, for a watcher that may have missed a forgotten deletion.
 *
 * @param fingerprints 64 bits of the digest of each key, since the keys may not fit into a message
 */
public record KeptKeys(ForgottenKeys forgotten, List<Long> fingerprints) {
  /** Copies the list. */
  public KeptKeys {
    fingerprints = List.copyOf(fingerprints);
  }

  static KeptKeys of(KeyValueState state, String prefix) {
    return new KeptKeys(
        state.forgottenOrNone(),
        state.entries().stream()
            .map(KeyValueEntry::key)
            .filter(key -> key.startsWith(prefix))
            .map(KeptKeys::fingerprint)
            .toList());
  }

  /**
   * The deletions that a watcher has missed. Their version is at least the real one, and below that
   * of the key's next write.
   *
   * @param live the revision of each key that the watcher takes to exist
   */
  List<KeyValueEntry> missedBy(Map<String, Long> live) {
    Set<Long> kept = Set.copyOf(fingerprints);
    return live.entrySet().stream()
        // A late message knows nothing of later keys.
        .filter(known -> known.getValue() < forgotten.revision())
        .map(Map.Entry::getKey)
        .filter(key -> !kept.contains(fingerprint(key)))
        .map(
            key ->
                new KeyValueEntry(
                    key, new byte[0], forgotten.version(), forgotten.revision(), true))
        .toList();
  }

  private static long fingerprint(String key) {
    return HexFormat.fromHexDigitsToLong(
        Digest.of(key.getBytes(StandardCharsets.UTF_8)).hex(), 0, 2 * Long.BYTES);
  }
}
