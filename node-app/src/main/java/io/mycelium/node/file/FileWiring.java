package io.mycelium.node.file;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileKeeper;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.file.FileDecisions;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileReference.Reason;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.RetentionSettings;
import io.mycelium.node.api.http.FileRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.reference.ReferenceReader;
import io.mycelium.node.wiring.NodeContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Wires a member's stored files to their keeper, the other members and the API. */
public final class FileWiring {
  private static final Duration ROUND_EVERY = Duration.ofSeconds(1);

  private final NodeContext context;

  private final FileLimits limits;

  private final FileUploads uploads;
  private final FleetFiles files;
  private final FileKeeper keeper;
  private final ReferenceReader references;
  private final AttemptStore attempts;

  /** Starts nothing yet. */
  public FileWiring(NodeContext context, LocalFiles local) {
    this.context = context;

    this.limits = local.limits();
    this.uploads = new FileUploads(local.folder());
    this.files = local.fleet();
    files.fetcher().early().follow(uploads);
    this.references = referencesWith(files::read);
    this.keeper =
        new FileKeeper(
            files, uploads, limits, references::ofOpenWork, context.folders().settledClock());
    local.folder().whenFull(keeper::makeRoom);

    this.attempts = local.attempts(files);
  }

  private ReferenceReader referencesWith(Function<StoredFile, byte[]> lists) {
    Supplier<RetentionSettings> settings = context.live().reading(RetentionSettings::from);
    return new ReferenceReader(
        context.journal(),
        PlanKeys.of(KeyRecords.of(context)),
        lists,
        begun ->
            begun.plus(limits.retention().dividedBy(2)).isBefore(InstantSource.system().instant()),
        name -> settings.get().folderHas(name));
  }

  /** A new search for the files that work needs and no running member has. */
  public MissingFiles missing() {
    ReferenceReader reader = referencesWith(this::readUnlessMissing);
    // A missing sealed file is a problem of its own.
    Predicate<Reason> wanted =
        reason -> FileDecisions.needsCopy(reason) && reason != Reason.SEALED_LOG;
    return new MissingFiles(
        () -> reader.ofOpenWork().map(all -> all.files(wanted)),
        files.peers()::withoutCopy,
        context.blocking(),
        System::nanoTime);
  }

  /** A list whose holders are down counts as absent, so that it is itself found missing. */
  private byte[] readUnlessMissing(StoredFile list) {
    if (!files.peers().withoutCopy(List.of(list.digest())).files().isEmpty()) {
      throw new FileStoreException(
          FileStoreException.Reason.ABSENT, "no running member has " + list.digest());
    }
    return files.read(list);
  }

  /** The members that keep files. */
  public static FileNodes nodes(NodeContext context, ClusterReach reach) {
    SporeFleetViews.Reach now = reach.get();
    Map<NodeId, NodeCard> cards = context.spores().current().cards();
    Set<NodeId> members = new HashSet<>(now.members());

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

  /** The names of the nodes that are not revoked. */
  public static Map<NodeId, String> names(NodeContext context) {
    Map<NodeId, String> names = new HashMap<>();
    context.names().get().nameOfId().forEach((id, name) -> names.put(new NodeId(id), name));
    names.keySet().removeIf(context.self().expulsion().revoked()::has);
    return names;
  }

  /** The same without the workers, which keep no files for others. */
  public static Map<NodeId, String> memberNames(
      NodeContext context, Function<String, Optional<FleetMember>> roster) {
    Map<NodeId, String> names = names(context);
    // The roster learns of a promotion later than the cluster.
    Set<NodeId> members = context.cluster().get().members();
    names
        .keySet()
        .removeIf(
            node ->
                !members.contains(node)
                    && roster
                        .apply(node.value())
                        .filter(FleetMember::hasOnlyAWorkersKey)
                        .isPresent());
    return names;
  }

  /** The files of which the fleet must have a copy; empty while that is unknown. Blocks. */
  public Optional<Set<Digest>> needed() {
    return references.ofOpenWork().map(all -> all.files(FileDecisions::needsCopy));
  }

  /** The reader of the references to files. */
  public ReferenceReader references() {
    return references;
  }

  /** The files of this node's attempts. */
  public AttemptStore attempts() {
    return attempts;
  }

  /** See {@link FileKeeper#eraseBy}. */
  public void eraseBy(ObjLongConsumer<Digest> eraser) {
    keeper.eraseBy(eraser);
  }

  /** The uploads in progress. */
  public FileUploads uploads() {
    return uploads;
  }

  /** How many files the fleet would lose with a node. Blocks. */
  public long lastCopies(NodeId node) {
    try {
      return keeper.lastCopies(node, this::needed);
    } catch (FileStoreException e) {
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  /** How many files are on this node only, since no other node takes them. */
  public long singleCopies() {
    return keeper.singleCopies();
  }

  /** See {@link FileKeeper#lost}. */
  public List<Digest> lost() {
    return keeper.lost();
  }

  /** See {@link FileFolder#unreadable}. */
  public List<Digest> unreadable() {
    return keeper.unreadable();
  }

  /** See {@link FileFolder#unlistable}. */
  public List<Path> unlistable() {
    return keeper.unlistable();
  }

  /** Starts to answer other nodes, and to look after the files of this one. */
  public void start() {
    context.spawn(
        "files", FileEndpoint.create(context.node(), files.fetcher(), keeper, context.blocking()));
    context.repeatBlocking("keeping files", ROUND_EVERY, keeper::round);
    CacheScrubber.Pace scrub = context.settings().cache().scrub();
    context.repeatBlocking(
        "verifying files", scrub.every(), () -> keeper.scrub(scrub.bytesPerSecond()));
  }

  /** The routes for files. */
  public List<Route> routes() {
    return FileRoutes.over(files, uploads, limits.retention());
  }
}
