package io.mycelium.node.secret;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.KeyReplacementApi.EncryptionFacts;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the key for secrets. Each stored value names its key and no key is deleted, so all stay
 * readable wherever a replacement stops, and the next one simply begins with another key. Calls
 * block.
 */
public final class SecretsKeyReplacement {
  /** The most values of one round, which must end within the limit of a request. */
  static final int ROUND = 100;

  private final FleetSecrets secrets;
  private final Supplier<List<Encrypted>> others;
  private final ActiveKey active;
  private final SecretKeys keys;
  private final SecureRandom random;

  SecretsKeyReplacement(
      FleetSecrets secrets,
      Supplier<List<Encrypted>> others,
      ActiveKey active,
      SecretKeys keys,
      SecureRandom random) {
    this.secrets = secrets;
    this.others = others;
    this.active = active;
    this.keys = keys;
    this.random = random;
  }

  /**
   * Makes a key, and makes it the active one.
   *
   * @param spread throws unless the running members have the key, so that no machine has the only
   *     copy
   */
  public Digest begin(Principal who, Consumer<Digest> spread) {
    Digest key = secrets.available(() -> Digest.of(keys.create(random)));
    spread.accept(key);
    if (!secrets.available(() -> active.set(key, who))) {
      throw new ApiException(
          ApiError.CONFLICT, "another command is replacing the key for secrets; try again");
    }
    return key;
  }

  /** Gets a key from another member; false if none has it. */
  public boolean obtain(Digest key) {
    return keys.obtain(key).isPresent();
  }

  /** Encrypts some of the values that have another key than the active one. */
  public EncryptionFacts round(Principal who) {
    List<Encrypted> stale = stale();
    Set<Digest> held =
        stale.stream()
            .map(Encrypted::key)
            .distinct()
            .filter(this::obtain)
            .collect(Collectors.toSet());
    List<String> unreadable = new ArrayList<>();
    int encrypted = 0;
    for (Encrypted value : stale) {
      try {
        if (!held.contains(value.key())) {
          unreadable.add(value.name());
        } else if (encrypted < ROUND) {
          value.again().accept(who);
          encrypted++;
        }
      } catch (IllegalStateException damaged) {
        unreadable.add(value.name());
      }
    }
    int left = (int) stale().stream().filter(each -> !unreadable.contains(each.name())).count();
    return new EncryptionFacts(encrypted, left, unreadable.stream().distinct().toList());
  }

  private List<Encrypted> stale() {
    return secrets.available(active::get).stream()
        .flatMap(
            key ->
                Stream.concat(secrets.encrypted().stream(), others.get().stream())
                    .filter(each -> !each.key().equals(key)))
        .toList();
  }

  /** Whether a value still has a key that was replaced. */
  public boolean isUnfinished() {
    return secrets
        .available(active::get)
        .filter(
            key ->
                Stream.concat(
                        secrets.neededKeys().stream(), others.get().stream().map(Encrypted::key))
                    .anyMatch(needed -> !needed.equals(key)))
        .isPresent();
  }
}
