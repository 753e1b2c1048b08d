package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SettledClock;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileReference;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.MeteredPeer;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.runtime.fetch.Peers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/** Nodes in one process, each with its real folder, endpoint and data plane on loopback. */
final class FileFleet implements AutoCloseable {
  static final Duration RETENTION = Duration.ofDays(14);

  private final ActorTestKit actors;
  private final Path root;
  private final Map<NodeId, Node> running = new ConcurrentHashMap<>();
  private final Map<NodeId, String> names = new ConcurrentHashMap<>();
  private final AtomicLong nowMs = new AtomicLong(InstantSource.system().millis());
  private final AtomicLong starts = new AtomicLong();

  /** The files of open tasks; empty while the journal is away. */
  volatile Optional<Set<Digest>> needed = Optional.of(Set.of());

  /** How long it takes to read them. */
  volatile long neededTakesMs;

  /** The length of a step of the clock that is still in doubt. */
  volatile long doubtedMs;

  /** Whether the clock was set back, and no record of that exists yet. */
  volatile boolean setBack;

  /** The requests between nodes so far. */
  final AtomicLong requests = new AtomicLong();

  /** Whether requests lose the fields that a node of 0.2.0 ignores. */
  volatile boolean released;

  /** Whether each further node has a zone of its own, and budgets. */
  volatile boolean metered;

  /** If set, each further node finds its peers as a member does. */
  volatile @Nullable RealSearches searches;

  /** The running nodes that the others can't reach. */
  volatile Set<Node> unreachable = Set.of();

  volatile Duration healAfter = Duration.ZERO;
  volatile long budgetBytes = 1000;
  volatile long freeBytes = Long.MAX_VALUE / 2;

  FileFleet(ActorTestKit actors, Path root) {
    this.actors = actors;
    this.root = root;
  }

  final class Node {
    final NodeId id;
    final Path directory;
    final FileFolder folder;
    final FileUploads uploads;
    final FleetFiles files;
    final FileKeeper keeper;
    final ByteBudget budget;
    private final FileNodes.Node card;
    final FileDownloads downloads;
    private final ActorRef<Command> endpoint;
    private final TicketBook tickets =
        new TicketBook(new SecureRandom(), System::nanoTime, Duration.ofSeconds(30));
    private final PeerServer server;

    private Node(String name, String host, long maxBytes) {
      id = new NodeId(Digest.of(name.getBytes(StandardCharsets.UTF_8)).hex());
      directory = root.resolve(name);
      card = new FileNodes.Node(metered ? name : "zone", host, false, starts.incrementAndGet());
      FileLimits limits = new FileLimits(maxBytes, 0, RETENTION, healAfter);
      folder =
          new FileFolder(
              directory, limits, _ -> freeBytes, () -> Instant.ofEpochMilli(nowMs.get()));
      uploads = new FileUploads(folder);
      downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
      budget =
          new ByteBudget(
              new SourceId("zone"),
              new ByteBudget.Limit(budgetBytes, Duration.ofDays(1)),
              directory.resolve("budgets"),
              InstantSource.fixed(Instant.EPOCH));
      FilePeers peers =
          new FilePeers(
              folder,
              () -> view(id),
              () -> names,
              FileFleet.this::ask,
              _ -> Optional.of(budget).filter(_ -> metered));
      server =
          new PeerServer(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
              tickets,
              downloads::share,
              new PeerServerSettings(Transport.plain(), PeerLimits.defaults(), BundleAccess.ALL),
              System::nanoTime);
      RealSearches real = searches;
      Function<List<NodeId>, Peers> sources =
          real == null ? this::sources : real.join(id, server.address(), tickets, downloads)::among;
      files = new FleetFiles(peers, new FileFetcher(peers, downloads, sources));
      keeper =
          new FileKeeper(
              files,
              uploads,
              limits,
              () -> {
                nowMs.addAndGet(neededTakesMs);
                return needed.map(FileFleet::asInputs);
              },
              new SettledClock() {
                @Override
                public Instant instant() {
                  return Instant.ofEpochMilli(nowMs.get() - doubtedMs);
                }

                @Override
                public boolean hasUnrecordedStepBack() {
                  return setBack;
                }
              });
      folder.whenFull(keeper::makeRoom);
      files.fetcher().early().follow(uploads);
      endpoint =
          actors.spawn(
              FileEndpoint.create(id, files.fetcher(), keeper, Thread::startVirtualThread));
    }

    Peers sources(List<NodeId> holders) {
      return (content, rate) ->
          () ->
              new PeerFinder.Found(
                  running.values().stream()
                      .filter(node -> holders.contains(node.id) && !node.id.equals(id))
                      .<Source>map(
                          node ->
                              new P2PClient(
                                  new P2PClient.Offer(
                                      node.id,
                                      SourceKind.PEER,
                                      node.server.address(),
                                      node.tickets.mint(content, id),
                                      false),
                                  id,
                                  rate,
                                  Transport.plain(),
                                  Duration.ofSeconds(2)))
                      .map(peer -> metered ? new MeteredPeer(peer, budget) : peer)
                      .toList(),
                  List.of());
    }

    boolean has(StoredFile file) {
      return folder.find(file.digest()).isPresent();
    }

    void stop() {
      running.remove(id);
      server.close();
      downloads.close();
      actors.stop(endpoint);
    }
  }

  Node start(String name) {
    return start(name, "host", 1L << 30);
  }

  Node start(String name, String host, long maxBytes) {
    Node node = new Node(name, host, maxBytes);
    names.put(node.id, name);
    running.put(node.id, node);
    return node;
  }

  List<Node> holders(StoredFile file) {
    return running.values().stream().filter(node -> node.has(file)).toList();
  }

  /** Lets the time pass, and then each node look after its files. */
  void after(Duration time) {
    nowMs.addAndGet(time.toMillis());
    running.values().forEach(node -> node.keeper.round());
  }

  private FileNodes view(NodeId self) {
    return new FileNodes(
        self,
        running.values().stream()
            .filter(node -> node.id.equals(self) || !unreachable.contains(node))
            .collect(Collectors.toMap(node -> node.id, node -> node.card)),
        running.size());
  }

  private CompletionStage<Reply> ask(
      NodeId id, Function<ActorRef<Reply>, Command> request, Duration limit) {
    Node node = running.get(id);
    requests.incrementAndGet();
    return node == null
        ? CompletableFuture.failedStage(new TimeoutException())
        : AskPattern.<Command, Reply>ask(
            node.endpoint, to -> received(request.apply(to)), limit, actors.scheduler());
  }

  private Command received(Command sent) {
    return switch (sent) {
      case Command.Take take when released ->
          new Command.Take(take.copy(), take.holders(), null, null, null, take.replyTo());
      case Command.AskCopies ask when released ->
          new Command.AskCopies(ask.digests(), ask.renew(), null, ask.replyTo());
      case Command.AskChunks ask when released ->
          new Command.AskChunks(ask.file(), ask.from(), null, null, ask.replyTo());
      default -> sent;
    };
  }

  @Override
  public void close() {
    running.values().forEach(Node::stop);
  }

  private static FileReferences asInputs(Set<Digest> files) {
    return FileReferences.of(
        0, files.stream().map(file -> new FileReference(file, "task", FileReference.Reason.INPUT)));
  }
}
