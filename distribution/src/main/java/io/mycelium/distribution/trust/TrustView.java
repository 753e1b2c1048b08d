package io.mycelium.distribution.trust;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Which publisher key may sign which component names, at one moment. Immutable. */
public final class TrustView {
  /** Trusts nobody. */
  public static final TrustView NOBODY =
      new TrustView(PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());

  private static final int MAX_PATTERNS_SHOWN = 16;

  private final PersistentMap<KeyId, Publisher> publishers;
  private final PersistentMap<KeyId, Long> revoked;
  private final PersistentMap<NamePattern, Integer> thresholds;

  private TrustView(
      PersistentMap<KeyId, Publisher> publishers,
      PersistentMap<KeyId, Long> revoked,
      PersistentMap<NamePattern, Integer> thresholds) {
    this.publishers = publishers;
    this.revoked = revoked;
    this.thresholds = thresholds;
  }

  /** Trusts one key for the names that match a pattern. */
  public static TrustView of(NamePattern pattern, PublicKeySet key) {
    return NOBODY.plus(pattern, key);
  }

  /** A copy in which the key may also sign for this pattern. */
  public TrustView plus(NamePattern pattern, PublicKeySet key) {
    return plus(pattern, key, 1);
  }

  /**
   * A copy in which the key may also sign for this pattern, with a threshold.
   *
   * @param threshold how many keys must sign for these names together, from now on; it never falls
   */
  public TrustView plus(NamePattern pattern, PublicKeySet key, int threshold) {
    PersistentMap<NamePattern, NamePattern> patterns = patterns(key.id()).with(pattern, pattern);
    Integer before = thresholds.get(pattern);
    return new TrustView(
        publishers.with(key.id(), new Publisher(key, patterns)),
        revoked,
        thresholds.with(pattern, before == null ? threshold : Math.max(before, threshold)));
  }

  /** How many keys must sign for a component together: the most that any of its patterns asks. */
  public int thresholdFor(ComponentId component) {
    return NamePattern.matching(component).mapToInt(this::thresholdOf).max().orElse(1);
  }

  /** How many keys a pattern asks for. */
  public int thresholdOf(NamePattern pattern) {
    Integer threshold = thresholds.get(pattern);
    return threshold == null ? 1 : threshold;
  }

  /**
   * The key group that signs for a component; empty if it has fewer keys than its threshold, or
   * more than a group allows.
   */
  public Optional<KeyGroup> publishersOf(ComponentId component) {
    int threshold = thresholdFor(component);
    List<PublicKeySet> keys =
        publishers.values().stream()
            .map(Publisher::key)
            .filter(key -> allows(key.id(), component))
            .toList();
    return keys.size() < threshold || keys.size() > KeyGroup.MAX_KEYS
        ? Optional.empty()
        : Optional.of(KeyGroup.of(threshold, keys));
  }

  /** A copy in which a key is revoked, as of this log index. */
  public TrustView without(KeyId key, long index) {
    return new TrustView(publishers.without(key), revoked.with(key, index), thresholds);
  }

  /** A copy in which a key may sign no name. The key stays known, so that it can be revoked. */
  public TrustView withoutNames(KeyId id) {
    return key(id)
        .map(key -> publishers.with(id, new Publisher(key, PersistentMap.empty())))
        .map(left -> new TrustView(left, revoked, thresholds))
        .orElse(this);
  }

  /** The log index at which a key was revoked; empty if it was not. */
  public Optional<Long> revokedAt(KeyId key) {
    return Optional.ofNullable(revoked.get(key));
  }

  /** The log indexes of all key revocations, ascending. */
  public List<Long> revocations() {
    return revoked.values().stream().sorted().toList();
  }

  /** The key of an id, if it was delegated and is not revoked. */
  public Optional<PublicKeySet> key(KeyId id) {
    return Optional.ofNullable(publishers.get(id)).map(Publisher::key);
  }

  /** The ids of all keys that were delegated and are not revoked. */
  public Set<KeyId> keys() {
    return Set.copyOf(publishers.keys());
  }

  /** The patterns that a key may sign; empty for an unknown key. */
  public Set<NamePattern> patternsOf(KeyId id) {
    return Set.copyOf(patterns(id).keys());
  }

  /** Whether a key may sign for a component. */
  public boolean allows(KeyId id, ComponentId component) {
    return NamePattern.matching(component).anyMatch(patterns(id)::has);
  }

  /** Refuses a key that was revoked. */
  public void requireNotRevoked(KeyId id) {
    if (revoked.has(id)) {
      throw new VerificationException(
          VerificationException.Reason.KEY_REVOKED,
          "key %s was revoked by the root of this fleet; use another".formatted(id));
    }
  }

  /** Refuses a key that is not known here, or was revoked. */
  public PublicKeySet requireKey(KeyId id) {
    requireNotRevoked(id);
    return key(id)
        .orElseThrow(
            () ->
                new VerificationException(
                    VerificationException.Reason.UNKNOWN_KEY,
                    ("key %s is not delegated by the root of this fleet; 'mycelium release delegate' lets"
                            + " it sign for names")
                        .formatted(id)));
  }

  /** Refuses a key that may not sign for a component. */
  public void requireAllowed(KeyId id, ComponentId component) {
    if (!allows(id, component)) {
      List<NamePattern> patterns = patterns(id).keys();
      String more = patterns.size() > MAX_PATTERNS_SHOWN ? " of %d".formatted(patterns.size()) : "";
      throw new VerificationException(
          VerificationException.Reason.NAME_NOT_DELEGATED,
          patterns.isEmpty()
              ? "key %s may sign no name; 'mycelium release delegate' lets it sign '%s'"
                  .formatted(id, component)
              : "key %s may sign %s%s, not '%s'"
                  .formatted(
                      id,
                      patterns.subList(0, Math.min(patterns.size(), MAX_PATTERNS_SHOWN)),
                      more,
                      component));
    }
  }

  /** Refuses signers of which one may not sign for a component, or who are too few. */
  public void requireEnough(Collection<KeyId> signers, ComponentId component) {
    signers.forEach(signer -> requireAllowed(signer, component));
    int threshold = thresholdFor(component);
    if (signers.size() < threshold) {
      throw new VerificationException(
          VerificationException.Reason.TOO_FEW_SIGNERS,
          "%d of %d required keys have signed for '%s'; collect the missing signatures"
              .formatted(signers.size(), threshold, component));
    }
  }

  private PersistentMap<NamePattern, NamePattern> patterns(KeyId id) {
    Publisher publisher = publishers.get(id);
    return publisher == null ? PersistentMap.empty() : publisher.patterns();
  }

  private record Publisher(PublicKeySet key, PersistentMap<NamePattern, NamePattern> patterns) {}
}
