package io.mycelium.distribution.reputation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.Blame;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.reputation.DeliveryNote.Delivery;
import io.mycelium.distribution.source.SourceKind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReputationTest {
  private static final NodeId SELF = node(1);
  private static final NodeId PEER = node(2);
  private static final NodeId STRANGER = node(3);
  private static final Digest ROOT = Digest.of(new byte[] {1});
  private static final Digest RIGHT = Digest.of(new byte[] {2});
  private static final Digest WRONG = Digest.of(new byte[] {3});
  private static final Reputation.StatedDigests STATED =
      (root, chunk) -> root.equals(ROOT) ? Optional.of(RIGHT) : Optional.empty();

  private Instant now = Instant.parse("2026-12-18T03:00:00Z");
  private final Reputation reputation = reputation();

  @Test
  void peer_thatDelivered_isAskedBeforeAStranger() {
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.UNPROVEN);
    reputation.learn(delivered(PEER, 8, ""));
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.PROVEN);
    assertThat(reputation.order(List.of(STRANGER, PEER))).containsExactly(PEER, STRANGER);
  }

  @Test
  void peer_thatLied_isNotAskedForTenMinutes_thenFourTimesAsLong_atMostADay() {
    List<Long> minutes =
        IntStream.range(0, 5)
            .mapToObj(
                lie -> {
                  reputation.learn(lied(PEER));
                  assertThat(reputation.order(List.of(PEER))).isEmpty();
                  Instant until = reputation.of(PEER).quarantinedUntil();
                  long quarantine = Duration.between(now, until).toMinutes();
                  now = until;
                  return quarantine;
                })
            .toList();
    assertThat(minutes).containsExactly(10L, 40L, 160L, 640L, 1_440L);
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.UNPROVEN);
  }

  @Test
  void peer_thatFailed_isForgivenBeforeOneThatLied() {
    reputation.learn(delivered(PEER, 8, ""));
    reputation.learn(delivered(STRANGER, 8, ""));
    now = now.plus(Duration.ofHours(24));
    reputation.learn(delivered(PEER, 0, "did not answer"));
    reputation.learn(delivered(PEER, 0, "did not answer"));
    reputation.learn(lied(STRANGER));
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.UNPROVEN);
    now = now.plus(Duration.ofHours(24));
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.PROVEN);
    assertThat(reputation.of(STRANGER).standing()).isEqualTo(SourceStanding.UNPROVEN);
  }

  @Test
  void hearsay_ofAsManyAsLike_lowersWhatIsExpectedBy30PercentAtMost() throws IOException {
    reputation.learn(delivered(PEER, 10, ""));
    double before = reputation.of(PEER).honesty();
    for (int i = 0; i < 100; i++) {
      reputation.learn(delivered(node(100 + i), 10, ""));
      reputation.hear(complaint(node(100 + i), PEER, null), network(i), STATED);
    }
    Reputation.Opinion after = reputation.of(PEER);
    assertThat(after.honesty()).isCloseTo(0.7 * before, within(1e-9));
    assertThat(after.standing()).isEqualTo(SourceStanding.PROVEN);
  }

  @Test
  void hearsay_ofStrangersInOneNetwork_countsTwice() throws IOException {
    reputation.learn(delivered(PEER, 10, ""));
    for (int i = 0; i < 2; i++) {
      reputation.hear(complaint(node(100 + i), PEER, null), network(1), STATED);
    }
    double ofTwo = reputation.of(PEER).honesty();
    for (int i = 2; i < 8; i++) {
      reputation.hear(complaint(node(100 + i), PEER, null), network(1), STATED);
    }
    assertThat(reputation.of(PEER).honesty()).isEqualTo(ofTwo).isGreaterThan(0.7 * 11 / 12);
  }

  @Test
  void proof_fromAStranger_quarantinesOnce() throws IOException {
    reputation.learn(delivered(PEER, 10, ""));
    Complaint proof = complaint(STRANGER, PEER, note(WRONG, now));
    assertThat(reputation.hear(proof, network(1), STATED)).isTrue();
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.QUARANTINED);
    now = now.plus(Duration.ofMinutes(11));
    assertThat(reputation.hear(proof, network(1), STATED)).isFalse();
    assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.UNPROVEN);
  }

  @Test
  void note_thatProvesNothing_isHearsay() throws IOException {
    for (DeliveryNote note :
        List.of(
            note(RIGHT, now),
            note(WRONG, now.minus(Duration.ofHours(25))),
            note(WRONG, now.plus(Duration.ofHours(1))))) {
      assertThat(reputation.hear(complaint(STRANGER, PEER, note), network(1), STATED)).isFalse();
      assertThat(reputation.of(PEER).standing()).isEqualTo(SourceStanding.UNPROVEN);
    }
  }

  @Test
  void order_triesOutTheUnproven() {
    reputation.learn(delivered(PEER, 8, ""));
    long triedOut =
        IntStream.range(0, 1_000)
            .filter(i -> reputation.order(List.of(PEER, STRANGER)).getFirst().equals(STRANGER))
            .count();
    assertThat(triedOut).isBetween(25L, 100L);
  }

  @Test
  void peers_beyondTheLimit_areForgotten_theLeastKnownFirst() {
    reputation.learn(lied(PEER));
    for (int i = 0; i < 2 * Reputation.MAX_PEERS; i++) {
      reputation.learn(delivered(node(100 + i), 1, ""));
    }
    assertThat(reputation.known()).hasSize(Reputation.MAX_PEERS).contains(PEER);
  }

  @Test
  void file_keepsWhatWasSeen_andADamagedOneIsNoReasonNotToStart(@TempDir Path folder)
      throws IOException {
    Path path = folder.resolve("reputation");
    ReputationFile file = new ReputationFile(path, reputation);
    reputation.learn(lied(PEER));
    reputation.learn(delivered(STRANGER, 8, ""));
    file.keep();

    Reputation after = reputation();
    new ReputationFile(path, after).keep();
    assertThat(after.of(PEER)).isEqualTo(reputation.of(PEER));
    assertThat(after.of(STRANGER)).isEqualTo(reputation.of(STRANGER));

    byte[] bytes = Files.readAllBytes(path);
    bytes[bytes.length / 2] ^= 1;
    Files.write(path, bytes);
    Reputation damaged = reputation();
    new ReputationFile(path, damaged).keep();
    assertThat(damaged.known()).isEmpty();
  }

  private Reputation reputation() {
    return new Reputation(SELF, () -> now, new SplittableRandom(4));
  }

  private static DownloadReport delivered(NodeId peer, int mebibytes, String trouble) {
    SourceUse use =
        new SourceUse(SourceKind.PEER, (long) mebibytes << 20, mebibytes, 1_000, trouble);
    return report(peer, use, List.of());
  }

  private static DownloadReport lied(NodeId peer) {
    Blame blame = new Blame(P2PClient.sourceId(peer), 0, RIGHT, WRONG);
    return report(peer, new SourceUse(SourceKind.PEER, 0, 0, 1, "lied"), List.of(blame));
  }

  private static DownloadReport report(NodeId peer, SourceUse use, List<Blame> blamed) {
    return new DownloadReport(
        ROOT, Duration.ofMinutes(5), Map.of(P2PClient.sourceId(peer), use), blamed, 0, 0, 0);
  }

  private Complaint complaint(NodeId reporter, NodeId about, @Nullable DeliveryNote note) {
    return new Complaint(reporter, about, now, note, new byte[0]);
  }

  private static DeliveryNote note(Digest sent, Instant at) {
    return new DeliveryNote(PEER, new Delivery(ROOT, 0, sent, at), new byte[0]);
  }

  private static InetAddress network(int number) throws IOException {
    return InetAddress.getByAddress(new byte[] {10, 0, (byte) number, 1});
  }

  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }
}
