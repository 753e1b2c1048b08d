package io.mycelium.actors.registry;

import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.trust.VerificationException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a node has verified the release log, for a start without the fleet.
 *
 * @param statements the whole log, as version 0.2.0 stored it; now the node's store has it
 * @param used how many of the statements are in effect; the others await their witnesses
 * @param verified the head of the log in the store
 */
public record StoredReleases(List<byte[]> statements, long used, @Nullable TreeHead verified) {
  /** The log of a registry now; its store must be forced before this is saved. */
  public static StoredReleases of(ComponentRegistry registry) {
    long used = registry.lastIndex();
    return new StoredReleases(List.of(), used, registry.verified().head());
  }

  /** Puts the log into effect in a registry that has none yet. */
  public void restore(ComponentRegistry registry) {
    ReleaseLog all = registry.log();
    try {
      for (byte[] statement : statements) {
        all = all.replayed(new SignedStatement(statement), registry.store());
      }
    } catch (VerificationException e) {
      throw new IllegalArgumentException(
          "the stored release log is not valid: " + e.getMessage(), e);
    }
    if (verified != null && verified.lastIndex() > 0) {
      all =
          registry
              .store()
              .resume(all.firstKey(), verified)
              .orElseThrow(
                  () -> new IllegalArgumentException("the stored release log is incomplete"))
              .log();
    }
    registry.accept(all.upTo(used).withdrawnAs(all));
  }
}
