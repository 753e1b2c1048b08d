package io.mycelium.actors.registry;

import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import java.util.List;

/**
 * A node's verified release log, in a form that it can store.
 *
 * @param used how many of the statements are in effect; the others await their witnesses
 */
public record StoredReleases(List<byte[]> statements, long used) {
  /** The log of a registry now. */
  public static StoredReleases of(ComponentRegistry registry) {
    long used = registry.lastIndex();
    return new StoredReleases(
        registry.verified().entriesFrom(1).stream().map(entry -> entry.signed().cose()).toList(),
        used);
  }

  /** Verifies the statements again, and puts them into effect in a registry that has none yet. */
  public void restore(ComponentRegistry registry) {
    ReleaseLog all = registry.log();
    ReleaseLog inEffect = all;
    for (byte[] statement : statements) {
      if (!(all.append(new SignedStatement(statement)) instanceof AppendResult.Appended next)) {
        throw new IllegalArgumentException(
            "statement %d of the stored release log is not valid"
                .formatted(all.head().lastIndex() + 1));
      }
      all = next.log();
      inEffect = all.head().lastIndex() <= used ? all : inEffect;
    }
    registry.accept(inEffect.withdrawnAs(all));
  }
}
