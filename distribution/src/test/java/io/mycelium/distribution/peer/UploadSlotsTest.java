package io.mycelium.distribution.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadSlotsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration BOUND = Duration.ofSeconds(20);
  private static final NodeId OTHER_ASKER = new NodeId("d".repeat(64));

  private final TestContent content = TestContent.of(9, 70_000, 300_000);
  private final Digest root = content.layout().root();
  private TestPeer peer;

  @TempDir Path folder;

  @BeforeEach
  void start() {
    peer = new TestPeer(1, folder, PeerLimits.defaults(), Transport.plain());
    content.storeIn(peer.cache());
  }

  private void serve(PeerLimits limits) {
    peer.close();
    peer = new TestPeer(1, folder, limits, Transport.plain());
  }

  @AfterEach
  void stop() {
    peer.close();
  }

  private SourceSession session(NodeId asker, TestContent wanted) {
    return peer.source(wanted.layout().root(), asker).session(wanted.layout());
  }

  @Test
  void guests_whoAllShareALinkOf128KiBPerSecond_areNotCut() {
    PeerLimits limits = PeerLimits.defaults();

    assertThat(limits.minBytesPerSecond() * limits.maxGuestsOfWhole())
        .isLessThanOrEqualTo(128 << 10);
  }

  @Test
  void guest_beyondThePlaces_isSentAwayWithoutBlame_untilOneHasLeft() {
    serve(new PeerLimits(16, 8, 1, 1, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    ChunkSet all = ChunkSet.all(content.layout().chunkCount());
    try (SourceSession first = peer.source(root).session(content.layout())) {
      assertThat(first.available()).isEqualTo(all);
      assertHasNoPlace(OTHER_ASKER, content);
    }

    await()
        .atMost(BOUND)
        .ignoreException(SourceException.class)
        .until(
            () -> {
              try (SourceSession third = peer.source(root).session(content.layout())) {
                return third.available().equals(all);
              }
            });
  }

  @Test
  void bundle_thatIsComplete_hasMorePlacesThanOneThatIsComing() {
    serve(new PeerLimits(16, 8, 1, 2, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    TestContent coming = TestContent.of(14, 70_000, 300_000);
    try (Partial _ = peer.cache().begin(coming.layout(), TestContent.envelope());
        SourceSession first = session(TestPeer.ASKER, content);
        SourceSession second = session(OTHER_ASKER, content);
        SourceSession only = session(TestPeer.ASKER, coming)) {
      assertThat(first.available().isComplete()).isTrue();
      assertThat(second.available().isComplete()).isTrue();
      assertThat(only.available().count()).isZero();
      assertHasNoPlace(OTHER_ASKER, coming);
    }
  }

  @Test
  void asker_whoComesAgainAndAgain_hasOnePlaceForABundle() {
    serve(new PeerLimits(16, 8, 2, 2, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    try (SourceSession first = session(TestPeer.ASKER, content);
        SourceSession second = session(TestPeer.ASKER, content);
        SourceSession third = session(TestPeer.ASKER, content);
        SourceSession other = session(OTHER_ASKER, content)) {
      first.available();
      second.available();
      third.available();

      assertThat(other.available().isComplete()).isTrue();
      assertThat(TestPeer.fetch(third, 0, content.layout().span(0).lengthBytes()))
          .isEqualTo(content.chunk(0));
      assertThatExceptionOfType(SourceException.class).isThrownBy(first::next);
    }
  }

  @Test
  void asker_ofManyBundles_leavesPlacesForOthers() {
    serve(new PeerLimits(16, 8, 16, 16, 1, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    TestContent more = TestContent.of(13, 70_000, 300_000);
    more.storeIn(peer.cache());
    try (SourceSession first = session(TestPeer.ASKER, content);
        SourceSession other = session(OTHER_ASKER, more)) {
      first.available();
      assertHasNoPlace(TestPeer.ASKER, more);
      assertThat(other.available().isComplete()).isTrue();
    }
  }

  @Test
  void connectionWithATicket_beyondTheLimit_isSentAwayWithoutBlame() {
    serve(new PeerLimits(1, 8, 16, 16, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    TestContent other = TestContent.of(12, 70_000, 300_000);
    other.storeIn(peer.cache());
    try (SourceSession first = peer.source(root).session(content.layout());
        SourceSession second = peer.source(other.layout().root()).session(other.layout())) {
      first.available();
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(second::available)
          .matches(SourceException::isWithoutPlace);
    }
  }

  @Test
  void guestInTheBackground_givesHisPlaceToWhoIsWaitedFor_andThatOneToWhoIsUrgent() {
    serve(new PeerLimits(16, 8, 1, 1, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    try (SourceSession background = session(TestPeer.ASKER, RateClass.BACKGROUND);
        SourceSession also = session(OTHER_ASKER, RateClass.BACKGROUND);
        SourceSession normal = session(OTHER_ASKER, RateClass.NORMAL);
        SourceSession urgent = session(TestPeer.ASKER, RateClass.URGENT)) {
      assertThat(background.available().isComplete()).isTrue();
      assertHasNoPlace(also);

      assertThat(normal.available().isComplete()).isTrue();
      assertIsToldThatThereIsNoPlace(background);
      assertThat(urgent.available().isComplete()).isTrue();
      assertIsToldThatThereIsNoPlace(normal);
    }
  }

  @Test
  void guestWhoIsUrgent_takesThePlaceOfTheLeastUrgent_andNoneOfHisOwnClass() {
    serve(new PeerLimits(16, 8, 2, 2, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    try (SourceSession normal = session(TestPeer.ASKER, RateClass.NORMAL);
        SourceSession background = session(OTHER_ASKER, RateClass.BACKGROUND);
        SourceSession urgent = session(new NodeId("b".repeat(64)), RateClass.URGENT);
        SourceSession second = session(new NodeId("c".repeat(64)), RateClass.URGENT);
        SourceSession third = session(new NodeId("e".repeat(64)), RateClass.URGENT)) {
      normal.available();
      background.available();

      urgent.available();
      assertIsToldThatThereIsNoPlace(background);
      assertThat(TestPeer.fetch(normal, 0, content.layout().span(0).lengthBytes()))
          .isEqualTo(content.chunk(0));

      second.available();
      assertIsToldThatThereIsNoPlace(normal);
      assertHasNoPlace(third);
    }
    // Who gave way has a place again when the urgent ones are done.
    await()
        .atMost(BOUND)
        .ignoreException(SourceException.class)
        .until(
            () -> {
              try (SourceSession again = session(TestPeer.ASKER, RateClass.NORMAL)) {
                return again.available().isComplete();
              }
            });
  }

  @Test
  void guestInTheBackground_whosePlaceIsOfNoUse_keepsIt() {
    serve(new PeerLimits(16, 8, 1, 1, 16, 4, 256, LONG, LONG, LONG, 1L << 40, 0));
    TestContent more = TestContent.of(13, 70_000, 300_000);
    more.storeIn(peer.cache());
    Digest other = more.layout().root();
    try (SourceSession background =
            peer.source(other, TestPeer.ASKER, RateClass.BACKGROUND).session(more.layout());
        SourceSession served = session(TestPeer.ASKER, RateClass.NORMAL);
        SourceSession normal = session(OTHER_ASKER, RateClass.NORMAL)) {
      background.available();
      served.available();
      assertHasNoPlace(normal);

      assertThat(TestPeer.fetch(background, 0, more.layout().span(0).lengthBytes()))
          .isEqualTo(more.chunk(0));
    }
  }

  private SourceSession session(NodeId asker, RateClass rateClass) {
    return peer.source(root, asker, rateClass).session(content.layout());
  }

  private void assertHasNoPlace(NodeId asker, TestContent wanted) {
    try (SourceSession session = session(asker, wanted)) {
      assertHasNoPlace(session);
    }
  }

  private static void assertIsToldThatThereIsNoPlace(SourceSession served) {
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(served::next)
        .matches(SourceException::isWithoutPlace);
  }

  private static void assertHasNoPlace(SourceSession session) {
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(session::available)
        .matches(SourceException::isWithoutPlace);
  }
}
