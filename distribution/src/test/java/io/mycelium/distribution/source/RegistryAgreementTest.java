package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.source.OciManifest.Blob;
import io.mycelium.distribution.source.RegistryAgreement.Proposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class RegistryAgreementTest {
  private static final String TAG = "releases.0";

  private final Map<String, Proposal> registry = new HashMap<>();

  /** The files that were written to the agreed tag, or returned to a publisher. */
  private final Set<Blob> agreed = new HashSet<>();

  private static Blob file(int publisher) {
    return Blob.of(new byte[] {(byte) publisher});
  }

  /** Ends a publisher's run before its next request. */
  private static final class Suspended extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Suspended() {
      super(null, null, false, false);
    }
  }

  /**
   * A publisher that makes a few requests at a time: each step runs it again from its start, with
   * the answers that it has had. A late write is a publisher that waits long for its next step.
   */
  private final class Publisher implements RegistryAgreement.Tags {
    private final int id;
    private final List<Optional<Proposal>> answers = new ArrayList<>();
    private int position;
    private int allowed;

    Publisher(int id) {
      this.id = id;
    }

    /** Makes at most so many requests, and says whether it has ended. */
    boolean endsWithin(int requests) {
      position = 0;
      allowed = answers.size() + requests;
      try {
        agreed.add(
            new RegistryAgreement(this, new SplittableRandom(id), _ -> {}).agree(TAG, file(id)));
        return true;
      } catch (Suspended _) {
        return false;
      }
    }

    private boolean isNewRequest() {
      if (position == allowed) {
        throw new Suspended();
      }
      return position++ == answers.size();
    }

    @Override
    public Optional<Proposal> read(String tag) {
      if (isNewRequest()) {
        answers.add(Optional.ofNullable(registry.get(tag)));
      }
      return answers.get(position - 1);
    }

    @Override
    public void write(String tag, Proposal proposal) {
      if (isNewRequest()) {
        answers.add(Optional.empty());
        registry.put(tag, proposal);
        if (tag.equals(TAG)) {
          agreed.add(proposal.file());
        }
      }
    }
  }

  @Test
  void publishers_inAnyOrderOfRequests_agreeOnOneFile() {
    Set<Blob> winners = new HashSet<>();
    for (int seed = 0; seed < 5_000; seed++) {
      registry.clear();
      agreed.clear();
      SplittableRandom random = new SplittableRandom(seed);
      List<Publisher> running =
          new ArrayList<>(List.of(new Publisher(1), new Publisher(2), new Publisher(3)));
      while (!running.isEmpty()) {
        Publisher next = running.get(random.nextInt(running.size()));
        if (next.endsWithin(1 + random.nextInt(1 + seed % 10))) {
          running.remove(next);
        }
      }
      assertThat(agreed).as("seed %d", seed).hasSize(1);
      winners.addAll(agreed);
    }
    assertThat(winners).containsExactlyInAnyOrder(file(1), file(2), file(3));
  }

  @Test
  void publisher_afterManyKilledOnes_getsItsTurn() {
    for (int round = 1; round <= 100; round++) {
      registry.put("%s.%d.begun".formatted(TAG, round), new Proposal(file(0), "killed"));
    }

    assertThat(new Publisher(1).endsWithin(1_000)).isTrue();

    assertThat(agreed).containsExactly(file(1));
  }

  @Test
  void registry_thatForgetsWrites_isRefused() {
    RegistryAgreement.Tags forgetful =
        new RegistryAgreement.Tags() {
          @Override
          public Optional<Proposal> read(String tag) {
            return Optional.empty();
          }

          @Override
          public void write(String tag, Proposal proposal) {
            registry.put(tag, proposal);
          }
        };
    List<Duration> pauses = new ArrayList<>();

    assertThatThrownBy(
            () ->
                new RegistryAgreement(forgetful, new SplittableRandom(1), pauses::add)
                    .agree(TAG, file(1)))
        .hasMessageContaining("does not answer with a tag's last write");
    assertThat(registry).doesNotContainKey(TAG);
    assertThat(pauses).allMatch(pause -> pause.toSeconds() < 8);
  }
}
