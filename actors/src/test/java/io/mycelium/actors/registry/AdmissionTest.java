package io.mycelium.actors.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.spore.LogHead;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.SigningKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What may be used where both the sclerotia and witnesses outside of the fleet have to sign. */
class AdmissionTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final SigningKey AUDITOR = SigningKey.generate(new SecureRandom());

  @TempDir private Path directory;
  private final TreeMap<Long, ReleaseLog> verified = new TreeMap<>();

  private ReleaseLog verified(long index) {
    return Objects.requireNonNull(verified.get(index));
  }

  private final Kept seen = new Kept();
  private HeadWitnesses members = new HeadWitnesses(1, List.of());

  private static final class Kept implements SeenHead {
    private Floor floor =
        Floor.of(new TreeHead(0, io.mycelium.distribution.Digest.of(new byte[0])));

    @Override
    public Floor floor() {
      return floor;
    }

    @Override
    public void keep(Floor further) {
      floor = floor.and(further);
    }
  }

  @BeforeEach
  void publish() {
    Published published = new Published(directory);
    verified.put(1L, published.log());
    published.publish("1.0.0");
    verified.put(2L, published.log());
    TreeHead head = published.log().head();
    members =
        new HeadWitnesses(
            1,
            List.of(
                new HeadWitnesses.Vouch("a", new LogHead(2, head.root()), NOW.minusSeconds(1))));
  }

  private Admission.Result judge(WitnessedHead... heard) {
    KeyGroup named = KeyGroup.of(AUDITOR.publicKeys());
    return new Admission(
            seen,
            log -> List.of(members, HeadWitnesses.outside(named, List.of(heard))),
            InstantSource.fixed(NOW))
        .judge(WaitingLog.after(verified.firstKey() - 1).plus(List.copyOf(verified.values())));
  }

  private WitnessedHead signed(long index, Duration ago) {
    return new WitnessedHead(AUDITOR.id(), verified(index).head(), NOW.minus(ago));
  }

  @Test
  void log_thatOnlyTheMembersHaveSigned_waitsForTheWitnessOutside() {
    assertThat(judge())
        .isInstanceOfSatisfying(
            Admission.Result.Wait.class,
            wait ->
                assertThat(wait.why().toString())
                    .startsWith("NO_WITNESSES")
                    .contains("1 external witnesses"));
    assertThat(judge(signed(2, HeadWitnesses.MAX_AGE_OUTSIDE.plusSeconds(1))))
        .isInstanceOfSatisfying(
            Admission.Result.Wait.class,
            wait -> assertThat(wait.why().toString()).startsWith("STALE_WITNESSES"));
  }

  private void sawTheWholeLog_underAClockThatWasAhead() {
    seen.keep(
        new SeenHead.Floor(
            verified(2).head(), seen.floor().used(), NOW.plus(Duration.ofDays(200))));
  }

  @Test
  void witnessedTime_fromTheFuture_givesWayToSignaturesOfAllThatTheNodeHasSeen() {
    sawTheWholeLog_underAClockThatWasAhead();

    assertThat(judge(signed(2, Duration.ZERO))).isEqualTo(new Admission.Result.Use(verified(2)));
    assertThat(seen.floor().witnessed()).isEqualTo(NOW);
  }

  @Test
  void witnessedTime_fromTheFuture_stillRefusesTheReplayOfAShorterLog() {
    sawTheWholeLog_underAClockThatWasAhead();
    SeenHead.Floor before = seen.floor();

    assertThat(judge(signed(1, Duration.ZERO))).isInstanceOf(Admission.Result.Wait.class);
    assertThat(seen.floor()).isEqualTo(before);
  }

  @Test
  void log_thatAllHaveSigned_isUsedAsFarAsTheShortestOfThem() {
    assertThat(judge(signed(1, Duration.ofHours(2))))
        .isEqualTo(new Admission.Result.Use(verified(1)));
    assertThat(seen.floor().used()).isEqualTo(verified(1).head());
    assertThat(seen.floor().witnessed()).isEqualTo(NOW.minusSeconds(1));

    verified.remove(1L);
    assertThat(judge(signed(2, Duration.ofHours(1))))
        .isEqualTo(new Admission.Result.Use(verified(2)));
  }
}
