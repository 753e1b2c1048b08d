package io.mycelium.distribution.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerServerTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(150);
  private static final Duration BOUND = Duration.ofSeconds(20);

  private static final int LARGE = 4 << 20;
  private static final int ASKED_WITHOUT_READING = 60;

  private static final NodeId OTHER_ASKER = new NodeId("d".repeat(64));

  private final TestContent content = TestContent.of(9, 70_000, 300_000);
  private final Digest root = content.layout().root();
  private TestPeer peer;

  @TempDir Path folder;

  private static PeerLimits limits(int strangers, Duration hello, Duration idle, Duration send) {
    return new PeerLimits(16, strangers, 16, 16, 16, 4, 256, hello, idle, send, 1L << 40, 0);
  }

  private void serve(PeerLimits limits) {
    peer = new TestPeer(1, folder, limits, Transport.plain());
    content.storeIn(peer.cache());
  }

  @BeforeEach
  void start() {
    serve(PeerLimits.defaults());
  }

  @AfterEach
  void stop() {
    peer.close();
  }

  private void restart(PeerLimits limits) {
    peer.close();
    peer = new TestPeer(1, folder, limits, Transport.plain());
  }

  private void serve(BundleAccess access) {
    peer.close();
    peer =
        new TestPeer(
            1, folder, new PeerServerSettings(Transport.plain(), PeerLimits.defaults(), access));
  }

  private void assertRefused(SourceSession session, String why) {
    try (session) {
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(session::available)
          .withMessageContaining(why);
    }
  }

  private SocketChannel connect() throws IOException {
    return SocketChannel.open(peer.server().address());
  }

  private ByteBuffer hello() {
    Ticket ticket = peer.tickets().mint(root, TestPeer.ASKER);
    return new Hello(ticket, TestPeer.ASKER, root, RateClass.NORMAL).encode();
  }

  /** What comes until the server closes: how much, and the end of it as text. */
  private record Rest(long bytes, String end) {}

  private static Rest readToEnd(SocketChannel channel) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1 << 20);
    long bytes = 0;
    for (int count = channel.read(last); count >= 0; count = channel.read(last)) {
      bytes += count;
      if (last.remaining() < last.capacity() / 2) {
        last.flip().position(last.limit() - Math.min(last.limit(), 1_000)).compact();
      }
    }
    return new Rest(bytes, UTF_8.decode(last.flip()).toString());
  }

  @Test
  void fetch_withAnnouncements_deliversInOrder() {
    assertDelivers();
  }

  private void assertDelivers() {
    try (SourceSession session = peer.source(root).session(content.layout())) {
      assertThat(session.available().isComplete()).isTrue();
      session.request(4);
      session.request(0);
      session.request(2);
      for (int chunk : new int[] {4, 0, 2}) {
        assertThat(TestPeer.take(session, chunk, lengthOf(chunk))).isEqualTo(content.chunk(chunk));
      }
    }
  }

  private int lengthOf(int chunk) {
    return content.layout().span(chunk).lengthBytes();
  }

  @Test
  void chunks_ofADownload_areAnnouncedAsTheyCome() {
    TestContent other = TestContent.of(10, 70_000, 300_000);
    try (Partial partial = peer.cache().begin(other.layout(), TestContent.envelope());
        SourceSession session = peer.source(other.layout().root()).session(other.layout())) {
      partial.write(1, other.chunk(1));
      assertThat(session.available().stream()).containsExactly(1);
      partial.write(3, other.chunk(3));
      assertThat(session.next()).isEqualTo(gained(3));
      partial.write(0, other.chunk(0));
      assertThat(session.next()).isEqualTo(gained(0));
    }
  }

  private static SourceSession.Word gained(int... chunks) {
    BitSet bits = new BitSet();
    Arrays.stream(chunks).forEach(bits::set);
    return new SourceSession.Word.Gained(ChunkSet.of(5, bits));
  }

  @Test
  void requests_takenBack_areNotServed() throws IOException {
    restart(new PeerLimits(16, 8, 16, 16, 16, 100, 256, LONG, LONG, LONG, 1L << 40, 0));
    try (SocketChannel channel = connectWithoutReading()) {
      for (int i = 0; i < ASKED_WITHOUT_READING; i++) {
        channel.write(Frame.cancel(0));
      }
      channel.write(Frame.get(99));
      Rest rest = readToEnd(channel);
      assertThat(rest.end()).contains("chunk 99 is not here");
      assertThat(rest.bytes()).isLessThan((long) ASKED_WITHOUT_READING / 2 * LARGE);
    }
  }

  @Test
  void ticket_usedTwice_isRefused() {
    Ticket ticket = peer.tickets().mint(root, TestPeer.ASKER);
    try (SourceSession first = peer.source(ticket).session(content.layout())) {
      first.available();
      assertRefused(peer.source(ticket).session(content.layout()), "used before");
    }
  }

  @Test
  void ticket_ofAnotherRootAskerOrNobody_isRefused() {
    Ticket otherRoot = peer.tickets().mint(new Digest("c".repeat(64)), TestPeer.ASKER);
    assertRefused(peer.source(otherRoot).session(content.layout()), "for another bundle");
    Ticket otherAsker = peer.tickets().mint(root, new NodeId("c".repeat(64)));
    assertRefused(peer.source(otherAsker).session(content.layout()), "given to another node");
    assertRefused(peer.source(new Ticket("0".repeat(32))).session(content.layout()), "is unknown");
  }

  @Test
  void bundle_thatTheAskerMayNotHave_isRefusedAlsoWithATicket() {
    serve((asked, asker) -> Optional.of("%s is not for %s".formatted(asked, asker)));
    assertRefused(
        peer.source(root).session(content.layout()),
        "%s is not for %s".formatted(root, TestPeer.ASKER));
  }

  @Test
  void asker_whoMayNotHaveItAnyMore_getsNoFurtherChunk() {
    AtomicReference<Optional<String>> barred = new AtomicReference<>(Optional.empty());
    serve((asked, asker) -> barred.get());
    try (SourceSession session = peer.source(root).session(content.layout())) {
      assertThat(session.available().isComplete()).isTrue();
      session.request(0);
      assertThat(TestPeer.take(session, 0, lengthOf(0))).isEqualTo(content.chunk(0));

      barred.set(Optional.of("its key was revoked"));
      session.request(1);
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(session::next)
          .withMessageContaining("its key was revoked");
    }
  }

  @Test
  void chunks_underACap_takeTheTimeThatItLeaves() {
    restart(PeerLimits.defaults().withMaxBytesPerSecond(500_000));
    long begun = System.nanoTime();
    assertDelivers();
    // The last of three chunks waits until there is room for the 90,000 bytes before it.
    assertThat(System.nanoTime() - begun).isGreaterThan(100_000_000L);
  }

  @Test
  void bundle_thatIsGone_isRefused() {
    SourceSession session = peer.source(root).session(content.layout());
    peer.cache().remove(root);
    assertRefused(session, "not here any more");
  }

  @Test
  void chunk_ofABundleThatIsFetchedAnew_isNotSentBeforeItIsThere() {
    try (SourceSession session = peer.source(root).session(content.layout())) {
      assertThat(session.available().isComplete()).isTrue();
      peer.cache().remove(root);
      try (Partial partial = peer.cache().begin(content.layout(), TestContent.envelope())) {
        partial.write(1, content.chunk(1));
        assertThat(TestPeer.fetch(session, 1, lengthOf(1))).isEqualTo(content.chunk(1));

        session.request(0);
        assertThatExceptionOfType(SourceException.class)
            .isThrownBy(session::next)
            .withMessageContaining("chunk 0 is not here");
      }
    }
  }

  @Test
  void hello_ofAStranger_isAnswered() throws IOException {
    try (SocketChannel channel = connect()) {
      channel.write(
          ByteBuffer.wrap("GET / HTTP/1.1\r\n".repeat(8).getBytes(UTF_8)).limit(Hello.BYTES));
      assertThat(readToEnd(channel).end()).contains("speaks the Mycelium data plane only");
    }
  }

  @Test
  void hello_ofAnotherVersion_isAnsweredWithOurs() throws IOException {
    ByteBuffer hello = hello();
    hello.put(4, (byte) 1);
    try (SocketChannel channel = connect()) {
      channel.write(hello);
      assertThat(readToEnd(channel).end()).contains("version 1 is not supported, only version 2");
    }
  }

  @Test
  void frames_cutAtEveryLength_endTheConnectionOnly() throws IOException {
    byte[] whole = hello().array();
    for (int length = 0; length < whole.length; length += 13) {
      try (SocketChannel channel = connect()) {
        channel.write(ByteBuffer.wrap(whole, 0, length));
      }
      await().atMost(BOUND).until(() -> peer.server().connectionCount() == 0);
    }
    assertDelivers();
  }

  @Test
  void request_outOfBounds_isRefused() throws IOException {
    for (ByteBuffer request :
        new ByteBuffer[] {
          Frame.get(99),
          Frame.get(-1),
          ByteBuffer.allocate(5).put((byte) 2).putInt(Integer.MAX_VALUE).flip(),
          ByteBuffer.allocate(5).put((byte) 2).putInt(-1).flip(),
          ByteBuffer.allocate(5).put((byte) 77).putInt(0).flip()
        }) {
      try (SocketChannel channel = connect()) {
        channel.write(hello());
        channel.write(request);
        assertThat(readToEnd(channel).end()).containsAnyOf("is not here", "is not a request");
      }
    }
  }

  @Test
  void client_thatDripsItsHello_isCut() throws IOException {
    restart(limits(8, SHORT, LONG, LONG));
    try (SocketChannel channel = connect()) {
      channel.write(hello().limit(50));
      assertThat(channel.read(ByteBuffer.allocate(1))).isEqualTo(-1);
    }
    await().atMost(BOUND).until(() -> peer.server().connectionCount() == 0);
  }

  @Test
  void client_thatIsIdle_isCut() {
    restart(limits(8, LONG, SHORT, LONG));
    try (SourceSession session = peer.source(root).session(content.layout())) {
      session.available();
      await().atMost(BOUND).until(() -> peer.server().connectionCount() == 0);
    }
  }

  @Test
  void client_thatDoesNotRead_isCut() throws IOException {
    restart(limits(8, LONG, LONG, SHORT));
    try (SocketChannel channel = connectWithoutReading()) {
      assertThat(channel.isConnected()).isTrue();
      await().atMost(BOUND).until(() -> peer.server().connectionCount() == 0);
    }
  }

  /** A client that asks for more than the socket buffers of both ends hold. */
  private SocketChannel connectWithoutReading() throws IOException {
    TestContent large = TestContent.of(11, LARGE, LARGE);
    Digest name = large.layout().root();
    if (peer.cache().open(name).isEmpty()) {
      large.storeIn(peer.cache());
    }
    Ticket ticket = peer.tickets().mint(name, TestPeer.ASKER);
    SocketChannel channel = connect();
    channel.write(new Hello(ticket, TestPeer.ASKER, name, RateClass.NORMAL).encode());
    for (int i = 0; i < ASKED_WITHOUT_READING; i++) {
      channel.write(Frame.get(0));
    }
    return channel;
  }

  @Test
  void clients_thatDoNotRead_doNotHoldUpOthers() throws Exception {
    restart(limits(16, LONG, LONG, LONG));
    List<SocketChannel> stuck = new ArrayList<>();
    try {
      for (int i = 0; i < Math.min(12, 2 + Runtime.getRuntime().availableProcessors()); i++) {
        stuck.add(connectWithoutReading());
      }
      CompletableFuture.runAsync(this::assertDelivers).get(30, TimeUnit.SECONDS);
    } finally {
      for (SocketChannel channel : stuck) {
        channel.close();
      }
    }
  }

  @Test
  void silentConnection_beyondTheLimit_takesThePlaceOfTheOldestFromTheSameAddress()
      throws IOException {
    restart(limits(3, LONG, LONG, LONG));
    try (SocketChannel elsewhere = SocketChannel.open();
        SocketChannel first = connect()) {
      elsewhere.bind(new InetSocketAddress("127.0.0.2", 0)).connect(peer.server().address());
      try (SocketChannel second = connect();
          SocketChannel third = connect()) {
        assertThat(first.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        for (SocketChannel stays : List.of(elsewhere, second, third)) {
          stays.write(hello());
          assertThat(stays.read(ByteBuffer.allocate(1))).isEqualTo(1);
        }
      }
    }
  }

  @Test
  void slowHello_amongManyNewerConnectionsOfItsAddress_isStillAnswered() throws IOException {
    restart(limits(64, LONG, LONG, LONG));
    List<SocketChannel> many = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        many.add(connect());
      }
      assertThat(many.get(100).read(ByteBuffer.allocate(1))).isEqualTo(-1);
      many.getFirst().write(hello());
      assertThat(many.getFirst().read(ByteBuffer.allocate(1))).isEqualTo(1);
    } finally {
      for (SocketChannel channel : many) {
        channel.close();
      }
    }
  }

  @Test
  void silentConnections_keepNobodyOut() throws IOException {
    restart(limits(3, LONG, LONG, LONG));
    List<SocketChannel> silent = new ArrayList<>();
    try (SourceSession served = peer.source(root, OTHER_ASKER).session(content.layout())) {
      served.available();
      for (int i = 0; i < 20; i++) {
        silent.add(connect());
      }
      assertDelivers();
      assertThat(TestPeer.fetch(served, 1, lengthOf(1))).isEqualTo(content.chunk(1));
    } finally {
      for (SocketChannel channel : silent) {
        channel.close();
      }
    }
  }

  @Test
  void connections_byTheThousand_takeNoMoreThanTheLimitAndLeaveNothingBehind() throws IOException {
    restart(limits(8, LONG, LONG, LONG));
    List<SocketChannel> many = new ArrayList<>();
    try {
      for (int i = 0; i < 2_000; i++) {
        many.add(connect());
        assertThat(peer.server().connectionCount()).isLessThanOrEqualTo(8);
      }
    } finally {
      for (SocketChannel channel : many) {
        channel.close();
      }
    }
    // The server may still be closing some that it had not accepted yet.
    await()
        .atMost(BOUND)
        .ignoreException(SourceException.class)
        .untilAsserted(this::assertDelivers);
    await().atMost(BOUND).until(() -> peer.server().connectionCount() == 0);
  }

  @Test
  void requests_withoutEnd_areRefused() {
    restart(limits(8, LONG, LONG, LONG));
    try (SourceSession session = peer.source(root).session(content.layout())) {
      session.available();
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  TestPeer.fetch(session, 0, lengthOf(0));
                }
              })
          .withMessageContaining("too many requests");
    }
  }

  @Test
  void requests_tooFarAhead_areRefused() throws IOException {
    restart(new PeerLimits(16, 8, 16, 16, 16, 4, 5, LONG, LONG, LONG, 1L << 40, 0));
    try (SocketChannel channel = connectWithoutReading()) {
      assertThat(readToEnd(channel).end()).contains("more than 5 outstanding requests");
    }
  }

  @Test
  void connection_thatGetsNoThread_endsAndTheNextIsServed() throws IOException {
    AtomicBoolean exhausted = new AtomicBoolean(true);
    peer.close();
    peer =
        new TestPeer(
            1,
            folder,
            new PeerServerSettings(
                Transport.plain(),
                PeerLimits.defaults(),
                BundleAccess.ALL,
                work -> new ScarceThread(work, exhausted)));
    try (SocketChannel channel = connect()) {
      assertThat(channel.read(ByteBuffer.allocate(1))).isEqualTo(-1);
    }
    assertThat(peer.server().connectionCount()).isZero();

    exhausted.set(false);
    assertDelivers();
  }

  private static final class ScarceThread extends Thread {
    private final AtomicBoolean exhausted;

    ScarceThread(Runnable work, AtomicBoolean exhausted) {
      super(work);
      this.exhausted = exhausted;
      setDaemon(true);
    }

    @Override
    public synchronized void start() {
      if (exhausted.get()) {
        throw new OutOfMemoryError("unable to create native thread");
      }
      super.start();
    }
  }
}
