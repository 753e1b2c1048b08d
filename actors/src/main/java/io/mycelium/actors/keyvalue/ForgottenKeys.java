package io.mycelium.actors.keyvalue;

/**
 * The summary of the deleted keys that a store has forgotten.
 *
 * @param revision that of the last of their deletions
 * @param version the highest of their versions; a new key starts above it
 */
public record ForgottenKeys(long revision, long version) {
  static final ForgottenKeys NONE = new ForgottenKeys(0, 0);

  ForgottenKeys plus(KeyValueEntry deleted) {
    return new ForgottenKeys(
        Math.max(revision, deleted.revision()), Math.max(version, deleted.version()));
  }
}
