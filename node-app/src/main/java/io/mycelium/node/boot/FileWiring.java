package io.mycelium.node.boot;

import io.mycelium.actors.agent.fetch.Peers;
import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileKeeper;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.machine.settings.FileSettings;
import io.mycelium.node.api.actors.PlannedFiles;
import io.mycelium.node.api.http.FileRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.attempt.InputCopies;
import io.mycelium.node.gateway.WorkerUploads;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.plugin.SystemStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wires the files of tasks to this node's disk, the other nodes and the API. */
final class FileWiring implements AutoCloseable {
  private static final Duration ROUND_EVERY = Duration.ofSeconds(1);

  private final NodeContext context;
  private final ClusterReach reach;
  private final FileLimits limits;
  private final FileDownloads downloads;
  private final FileUploads uploads;
  private final FleetFiles files;
  private final FileKeeper keeper;
  private final Supplier<Optional<Set<Digest>>> needed;
  private final FileEventGate gate;
  private final AttemptStore attempts;

  /** Opens the folder; {@code sources} connects to holders, and is not called before the start. */
  FileWiring(NodeContext context, NodeSetup setup, Function<List<NodeId>, Peers> sources) {
    this.context = context;
    this.reach = context.cluster();
    this.limits = FileSettings.from(context.system().settings().config());
    FileFolder folder =
        new FileFolder(
            context.folders().files(), limits, FreeSpace.ofFileSystem(), InstantSource.system());
    context.live().follow(config -> folder.limit(FileSettings.from(config)));
    PeerEndpoints endpoints = context.peers();
    FilePeers peers =
        new FilePeers(
            folder,
            this::nodes,
            () -> names(setup),
            (node, request, limit) ->
                endpoints.ask(FileEndpoint.keyOf(node), node, request, limit));
    this.downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
    this.uploads = new FileUploads(folder);
    this.files = new FleetFiles(peers, new FileFetcher(peers, downloads, sources));
    JournalReader journal = SystemStore.of(context.system()).reader();
    PlannedFiles planned = new PlannedFiles(journal, limits.retention(), InstantSource.system());
    this.needed = () -> new OpenTaskFiles(journal).get().flatMap(planned::and);
    this.keeper = new FileKeeper(files, uploads, limits, needed, context.folders().settledClock());
    folder.whenFull(keeper::makeRoom);
    this.gate = new FileEventGate("storing an output or a log", this::hasOldMember);
    this.attempts =
        new AttemptStore(
            context.folders().attempts(),
            files,
            new InputCopies(FreeSpace.ofFileSystem(), limits.keepFreeBytes()),
            gate);
  }

  private FileNodes nodes() {
    SporeFleetViews.Reach now = reach.get();
    Map<NodeId, NodeCard> cards = context.spores().current().cards();
    Set<NodeId> members = new HashSet<>(now.members());
    members.removeIf(this::isTooOld);
    members.add(context.node());
    Map<NodeId, FileNodes.Node> reachable = new HashMap<>();
    for (NodeId node : members) {
      if (node.equals(context.node()) || now.reachable().contains(node)) {
        NodeCard card = cards.get(node);
        reachable.put(
            node,
            card == null
                ? new FileNodes.Node(context.settings().zone(), "", false, 0)
                : new FileNodes.Node(
                    card.facts().zone(),
                    card.facts().host(),
                    card.facts().drained(),
                    card.incarnation()));
      }
    }
    return new FileNodes(context.node(), reachable, members.size());
  }

  /** Version 0.1 has no files, and would drop the requests for them. */
  private boolean isTooOld(NodeId node) {
    return reach.version(node).filter(version -> version.startsWith("0.1.")).isPresent();
  }

  private static Map<NodeId, String> names(NodeSetup setup) {
    Map<NodeId, String> names = new HashMap<>();
    setup.names().get().nameOfId().forEach((id, name) -> names.put(new NodeId(id), name));
    names.keySet().removeIf(setup.expulsion().revoked()::has);
    return names;
  }

  /** The fleet's files, for tasks and their logs. */
  FleetFiles store() {
    return files;
  }

  /** The files of open tasks, jobs and schedules; empty while the journal is away. Blocks. */
  Optional<Set<Digest>> needed() {
    return needed.get();
  }

  /** The files of this node's attempts. */
  AttemptStore attempts() {
    return attempts;
  }

  /** Lets attempts store files once this gate allows it. */
  void admitBy(VersionGate fleet) {
    gate.connect(fleet);
  }

  /** Takes the files of workers. */
  WorkerUploads ofWorkers() {
    return new WorkerUploads(uploads, files);
  }

  /** Whether a member runs a version without files and workers. */
  boolean hasOldMember() {
    return reach.get().members().stream().anyMatch(this::isTooOld);
  }

  /** The files that the data plane offers. */
  FileDownloads shared() {
    return downloads;
  }

  /** How many files the fleet would lose with a node. Blocks. */
  long lastCopies(NodeId node) {
    return isTooOld(node) ? 0 : keeper.lastCopies(node);
  }

  /** How many files are on this node only, since no other node takes them. */
  long singleCopies() {
    return keeper.singleCopies();
  }

  /** Starts to answer other nodes, and to look after the files of this one. */
  void start() {
    context.spawn(
        "files", FileEndpoint.create(context.node(), files.fetcher(), keeper, context.blocking()));
    context.repeatBlocking("keeping files", ROUND_EVERY, keeper::round);
    CacheScrubber.Pace scrub = context.settings().cache().scrub();
    context.repeatBlocking(
        "verifying files", scrub.every(), () -> keeper.scrub(scrub.bytesPerSecond()));
  }

  /** The routes for files. */
  List<Route> routes() {
    return FileRoutes.over(files, uploads, limits.retention());
  }

  @Override
  public void close() {
    downloads.close();
  }
}
