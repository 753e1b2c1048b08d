package io.mycelium.benchmarks.swarm;

import io.mycelium.api.NodeId;
import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.Ticket;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.DeltaSource;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of a node that distribute: cache, data plane and client, which is told its peers. */
final class SwarmPeer implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** The number of a card's fields before the tickets. */
  private static final int CARD_FIELDS = 3;

  private final int host;
  private final VerifiedManifest manifest;
  private final ComponentDiskCache cache;
  private final TicketBook tickets;
  private final PeerServer server;
  private final ComponentDistributionClient client;

  /** When the cache was opened, and when the first chunk was asked for; 0 if none was yet. */
  private final long openingAtNanos;

  private final AtomicLong askedAtNanos = new AtomicLong();

  SwarmPeer(Path folder, LargeBundle bundle, InetSocketAddress address, int host)
      throws IOException {
    this.host = host;
    manifest = bundle.verified();
    openingAtNanos = System.nanoTime();
    cache = new ComponentDiskCache(folder, CacheLimits.defaults());
    tickets = new TicketBook(new SecureRandom(), System::nanoTime, LIMIT);
    server =
        new PeerServer(
            address, tickets, cache::share, PeerServerSettings.defaults(), System::nanoTime);
    client =
        new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SplittableRandom(host), System::nanoTime);
  }

  private static NodeId node(int host) {
    return new NodeId(Digest.of(new byte[] {(byte) host}).hex());
  }

  /** Copies a generated bundle into the cache. */
  void take(LargeBundle made) throws IOException {
    client.download(
        made.verified(), List.of(), List.of(new DirectorySource(made.source())), Progress.NONE);
  }

  /** Flips a bit of each chunk on its own disk, which a server sends without verifying it. */
  void rot() throws IOException {
    for (Path file : cache.open(manifest.manifest().root()).orElseThrow().contentFiles()) {
      try (FileChannel content =
          FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        ByteBuffer one = ByteBuffer.allocate(1);
        for (long at = 0; at < content.size(); at += BundleLimits.MIN_CHUNK_BYTES) {
          content.read(one.clear(), at);
          content.write(one.put(0, (byte) (one.get(0) ^ 1)).flip(), at);
        }
      }
    }
  }

  /** The peer's address, and a ticket for each host. */
  String card(int hosts) {
    return server.address().getAddress().getHostAddress()
        + ","
        + server.address().getPort()
        + ","
        + cache.open(manifest.manifest().root()).isPresent()
        + ","
        + IntStream.range(0, hosts)
            .mapToObj(asker -> tickets.mint(manifest.manifest().root(), node(asker)).hex())
            .collect(Collectors.joining(","));
  }

  /** Fetches the bundle from hosts, by their cards, and from a trusted source. */
  DownloadReport download(
      List<String> cards, List<Integer> others, @Nullable String trusted, Progress progress) {
    List<Source> peers = others.stream().map(other -> peer(other, cards.get(other))).toList();
    List<NodeId> fetching =
        Stream.concat(
                Stream.of(host),
                others.stream().filter(other -> !Boolean.parseBoolean(part(cards.get(other), 2))))
            .map(SwarmPeer::node)
            .toList();
    // A ticket is good for one session, so each is named once.
    PeerFinder once = PeerFinder.of(peers);
    List<Source> trust =
        trusted == null
            ? List.of()
            : List.of(
                new DeltaSource(
                    Sources.open(SourceSettings.of(URI.create(trusted))),
                    cache::contentsLike,
                    System::nanoTime));
    return client.download(
        manifest, () -> new PeerFinder.Found(once.find().peers(), fetching), trust, progress);
  }

  private Source peer(int other, String card) {
    Source peer =
        new P2PClient(
            new P2PClient.Offer(
                node(other),
                new InetSocketAddress(part(card, 0), Integer.parseInt(part(card, 1))),
                new Ticket(part(card, CARD_FIELDS + host))),
            node(host),
            RateClass.NORMAL,
            Transport.plain(),
            LIMIT);
    return new WatchedSource(peer, () -> askedAtNanos.compareAndSet(0, System.nanoTime()));
  }

  private static String part(String card, int index) {
    return card.split(",", -1)[index];
  }

  /**
   * From opening the cache until the first chunk was asked for, without the idle time in between.
   */
  double readyMs(long idleNanos) {
    return (askedAtNanos.get() - openingAtNanos - idleNanos) / 1e6;
  }

  @Override
  public void close() {
    server.close();
    cache.close();
  }
}
