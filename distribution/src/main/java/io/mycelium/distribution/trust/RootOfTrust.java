package io.mycelium.distribution.trust;

import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The key groups that govern a fleet. The first version has one key, whose id permanently names the
 * fleet; each later version is signed by enough keys of the previous one and of its own (TUF, 5.3).
 *
 * @param version from 1; the next is one higher
 * @param root the keys that delegate names, revoke keys and sign the next version
 * @param directors the keys that bound the versions that the fleet runs
 * @param witnesses the external keys that must have signed the log's tree head before its new
 *     statements are used; null for none
 */
public record RootOfTrust(
    long version, KeyGroup root, KeyGroup directors, @Nullable KeyGroup witnesses) {
  /** Refuses an invalid version. */
  public RootOfTrust {
    if (version < 1) {
      throw new IllegalArgumentException("a root has no version " + version);
    }
  }

  /** A root without witnesses outside of the fleet. */
  public RootOfTrust(long version, KeyGroup root, KeyGroup directors) {
    this(version, root, directors, null);
  }

  /** The root of a new fleet: one key that decides everything. */
  public static RootOfTrust first(PublicKeySet key) {
    return new RootOfTrust(1, KeyGroup.of(key), KeyGroup.of(key));
  }

  /** The key with this id, if it belongs to the root or the directors; witnesses are excluded. */
  public Optional<PublicKeySet> key(KeyId id) {
    return root.key(id).or(() -> directors.key(id));
  }

  /** All keys that are named, those of witnesses too; some may come twice. */
  public Stream<KeyId> keys() {
    return Stream.of(Optional.of(root), Optional.of(directors), Optional.ofNullable(witnesses))
        .flatMap(Optional::stream)
        .flatMap(group -> group.keys().stream())
        .map(PublicKeySet::id);
  }

  /** Whether one of the keys is in the group that delegates. */
  public boolean isAmong(Collection<KeyId> signers) {
    return root.count(signers) > 0;
  }
}
