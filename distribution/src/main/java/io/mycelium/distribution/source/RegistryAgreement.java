package io.mycelium.distribution.source;

import io.mycelium.distribution.source.OciManifest.Blob;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Lets the publishers of one repository agree on a tag's file, although a registry has no
 * conditional write, and may apply a write long after its sender has given up.
 *
 * <p>They go through numbered rounds, each with tags of its own. At most one publisher wins a
 * round: it signs the claim, is among those who begin the round, and finds the claim unchanged. Its
 * file is chosen unless another has contested the round by then. Whoever contests later finds the
 * winner's file, and proposes that instead of its own. So the agreed tag is only ever written with
 * one file. No clock is involved; the pauses only keep publishers from contesting each other for
 * ever.
 */
record RegistryAgreement(Tags tags, RandomGenerator random, Consumer<Duration> pause) {
  static final String CLAIM = "releases.claim";

  /** Rounds that others have begun do not count, since killed publishers leave any number. */
  private static final int MAX_OWN_ROUNDS = 20;

  private static final long FIRST_PAUSE_MS = 250;
  private static final int MAX_DOUBLINGS = 5;

  /** The content of a tag: a file, and the random id of the publisher who wrote the tag. */
  record Proposal(Blob file, String writer) {}

  /** A read must return the last write that was acknowledged, or a later one. */
  interface Tags {
    Optional<Proposal> read(String tag);

    /** Is never repeated; the agreement ends if it throws. */
    void write(String tag, Proposal proposal);
  }

  /** The file that the tag has for good: the proposed one, or that of another publisher. */
  Blob agree(String tag, Blob file) {
    String writer = new UUID(random.nextLong(), random.nextLong()).toString();
    Proposal proposal = new Proposal(file, writer);
    int ownRounds = 0;
    for (int number = 1; ownRounds < MAX_OWN_ROUNDS; number++) {
      String round = tag + "." + number;
      tags.write(CLAIM, proposal);
      if (tags.read(round + ".begun").isEmpty()) {
        ownRounds++;
        if (isChosen(round, proposal)) {
          tags.write(tag, proposal);
          return proposal.file();
        }
      }
      long longest = FIRST_PAUSE_MS << Math.min(number - 1, MAX_DOUBLINGS);
      pause.accept(Duration.ofMillis(random.nextLong(longest)));
      Optional<Proposal> agreed = tags.read(tag);
      if (agreed.isPresent()) {
        return agreed.get().file();
      }
      tags.write(round + ".contested", proposal);
      Blob next = tags.read(round + ".won").orElse(proposal).file();
      proposal = new Proposal(next, writer);
    }
    throw new SourceException(
        "this publisher got no turn in %d rounds: others keep writing, or the registry does not answer with a tag's last write"
            .formatted(MAX_OWN_ROUNDS));
  }

  private boolean isChosen(String round, Proposal proposal) {
    tags.write(round + ".begun", proposal);
    if (!tags.read(CLAIM).equals(Optional.of(proposal))) {
      return false;
    }
    tags.write(round + ".won", proposal);
    return tags.read(round + ".contested").isEmpty();
  }
}
