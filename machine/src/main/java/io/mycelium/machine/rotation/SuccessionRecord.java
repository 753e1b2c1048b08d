package io.mycelium.machine.rotation;

import io.mycelium.audit.proof.Succession;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.persistence.SharedRecords;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last succession among the journal's shared records. Members read it there, and its
 * conditional write lets only one of two replacements go on.
 */
public record SuccessionRecord(AuthorityFiles files, SharedRecords store) {
  private static final Logger LOG = LoggerFactory.getLogger(SuccessionRecord.class);
  private static final String KIND = "authority";
  private static final String NAME = "succession";

  /**
   * Gives the machine a newer succession of the store, or the store the machine's, which it lacks
   * after a restore or a migration. Blocks.
   *
   * @param root the latest root that the caller knows
   */
  public void sync(RootOfTrust root) {
    String text = store.get(KIND, NAME);
    Optional<Succession> stored = adopt(text, root);
    files
        .succession()
        .filter(own -> !textOf(own).equals(text))
        .filter(own -> stored.map(is -> givesWay(is, own, root)).orElse(true))
        .ifPresent(own -> store.swap(KIND, NAME, text, textOf(own)));
  }

  /** A thief can write the record until the journal has a new password. */
  private boolean givesWay(Succession stored, Succession own, RootOfTrust root) {
    return own.authorities().follow(stored.authorities()) || files.fault(stored, root).isPresent();
  }

  /** The store's succession, if the root has signed it. It may be one that the machine lacks. */
  public Optional<Succession> genuine(RootOfTrust root) {
    return decoded(store.get(KIND, NAME)).filter(stored -> files.fault(stored, root).isEmpty());
  }

  /** Makes a succession the fleet's; refuses one that the nodes would not take. */
  void publish(Succession next, RootOfTrust root) {
    String text = store.get(KIND, NAME);
    var _ = adopt(text, root);
    Optional<String> refusal = files.refusal(next, root);
    if (refusal.isPresent() || !store.swap(KIND, NAME, text, textOf(next))) {
      throw new WardenException(
          "the new authority is refused, and only the join tokens were deleted: %s; repeat the command, with a new --draft if you gave one"
              .formatted(refusal.orElse("another machine is replacing it too")));
    }
  }

  private Optional<Succession> adopt(String text, RootOfTrust root) {
    Optional<Succession> stored = decoded(text);
    stored
        .filter(next -> !files.authorities().all().contains(next.authorities().current()))
        .flatMap(next -> files.install(next, root))
        .ifPresent(why -> LOG.warn("refused the authority that the journal names: {}", why));
    files.settle();
    return stored;
  }

  private static Optional<Succession> decoded(String text) {
    try {
      return Succession.in(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  private static String textOf(Succession succession) {
    return Base64.getEncoder().encodeToString(succession.encoded());
  }
}
