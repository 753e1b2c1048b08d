package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real certificates of a fleet's authority around real connections. */
final class TlsDataPlaneTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int CHUNK_BYTES = 300_000;

  private final FleetAuthority authority =
      FleetAuthority.create("garden", InstantSource.system().instant(), RANDOM);
  private final byte[] chunk = new byte[CHUNK_BYTES];
  private final Node server = new Node(authority);
  private final Node client = new Node(authority);
  private final TicketBook tickets =
      new TicketBook(RANDOM, System::nanoTime, Duration.ofMinutes(1));

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init")
  private ContentLayout layout;

  @SuppressWarnings("NullAway.Init")
  private ComponentDiskCache cache;

  @SuppressWarnings("NullAway.Init")
  private PeerServer serving;

  /** A node with a key, a certificate, and what it makes of them. */
  private record Node(NodeId id, Transport transport) {
    Node(FleetAuthority authority) {
      this(FleetAuthority.newKeyPair(RANDOM), authority);
    }

    private Node(KeyPair keys, FleetAuthority authority) {
      this(
          new MutualTls(
              new NodeIdentity(
                  authority.fleet(),
                  keys.getPrivate(),
                  authority.admit(
                      keys.getPublic(), "127.0.0.1", InstantSource.system().instant(), RANDOM),
                  authority.certificate()),
              id -> true),
          NodeIdentity.nodeIdOf(keys.getPublic()));
    }

    private Node(MutualTls tls, String id) {
      this(
          new NodeId(id),
          Transport.tls(tls.context(), certificate -> new NodeId(tls.nodeOf(certificate))));
    }
  }

  @BeforeEach
  void serve() {
    new SplittableRandom(5).nextBytes(chunk);
    Digest digest = Digest.of(chunk);
    layout =
        ContentLayout.of(
            digest, "one-1.0.0", List.of(new ContentLayout.Piece(digest, CHUNK_BYTES)));
    cache = new ComponentDiskCache(folder, CacheLimits.defaults());
    try (Partial partial = cache.begin(layout, new byte[] {1})) {
      partial.write(0, ByteBuffer.wrap(chunk));
      cache.complete(digest);
    }
    serving = server(server.transport());
  }

  private PeerServer server(Transport transport) {
    return new PeerServer(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        tickets,
        cache::share,
        new PeerServerSettings(transport, PeerLimits.defaults(), BundleAccess.ALL),
        System::nanoTime);
  }

  @AfterEach
  void stop() {
    serving.close();
    cache.close();
  }

  /** A session in which the asker says that it is a node, and proves what the transport proves. */
  private SourceSession session(NodeId wanted, NodeId asker, Transport transport) {
    P2PClient.Offer offer =
        new P2PClient.Offer(wanted, serving.address(), tickets.mint(layout.root(), asker));
    return new P2PClient(offer, asker, RateClass.NORMAL, transport, Duration.ofSeconds(5))
        .session(layout);
  }

  private void refuses(SourceSession session, String why) {
    try (session) {
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(session::available)
          .withMessageContaining(why);
    }
  }

  @Test
  void chunk_betweenTwoNodesOfAFleet_arrives() {
    takesTheChunk(client.transport());
  }

  @Test
  void chunk_betweenTwoNodesThatCompress_arrives() {
    serving.close();
    serving = server(Transport.packing(server.transport()));
    takesTheChunk(Transport.packing(client.transport()));
  }

  private void takesTheChunk(Transport transport) {
    try (SourceSession session = session(server.id(), client.id(), transport)) {
      assertThat(session.available().isComplete()).isTrue();
      session.request(0);
      assertThat(session.next()).isEqualTo(new SourceSession.Word.Coming(0));
      ByteBuffer target = ByteBuffer.allocate(CHUNK_BYTES);
      session.fetch(0, target);
      assertThat(target.array()).isEqualTo(chunk);
    }
  }

  @Test
  void server_thatIsNotTheNodeThatWasWanted_isLeft() {
    Node other = new Node(authority);
    refuses(
        session(other.id(), client.id(), client.transport()),
        "it is node %s, wanted was %s".formatted(server.id(), other.id()));
  }

  @Test
  void client_withTheTicketOfAnotherNode_isRefused() {
    Node thief = new Node(authority);
    refuses(
        session(server.id(), client.id(), thief.transport()),
        "not the node that the transport authenticated");
  }

  @Test
  void nodes_ofAnotherFleetOrWithoutTls_getNothing() {
    Node stranger =
        new Node(FleetAuthority.create("garden", InstantSource.system().instant(), RANDOM));
    refuses(session(server.id(), stranger.id(), stranger.transport()), "PKIX path");
    refuses(session(server.id(), client.id(), Transport.plain()), "cannot query its chunks");
  }
}
