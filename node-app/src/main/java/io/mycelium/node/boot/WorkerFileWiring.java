package io.mycelium.node.boot;

import io.mycelium.actors.agent.fetch.Peers;
import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.FileSettings;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.attempt.InputCopies;
import io.mycelium.node.worker.KnownMembers;
import io.mycelium.node.worker.WorkerFiles;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Wires the files of a worker's tasks to its disk and to the members. */
final class WorkerFileWiring implements AutoCloseable {
  private static final Duration EXPIRE_EVERY = Duration.ofMinutes(10);

  private final NodeContext context;
  private final FileDownloads downloads;
  private final FileFolder folder;
  private final WorkerFiles files;
  private final AttemptStore attempts;

  /** Opens the folder; {@code sources} connects to holders. */
  WorkerFileWiring(
      NodeContext context,
      KnownMembers members,
      WorkerFiles.Members uploads,
      Function<List<NodeId>, Peers> sources) {
    this.context = context;
    FileLimits limits = FileSettings.from(context.system().settings().config());
    this.folder =
        new FileFolder(
            context.folders().files(), limits, FreeSpace.ofFileSystem(), InstantSource.system());
    context.live().follow(config -> folder.limit(FileSettings.from(config)));
    FilePeers peers =
        new FilePeers(
            folder,
            this::nodes,
            () ->
                members.roster().stream()
                    .collect(Collectors.toMap(each -> new NodeId(each.id()), FleetMember::name)),
            (node, request, limit) ->
                context.peers().ask(FileEndpoint.keyOf(node), node, request, limit));
    this.downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
    this.files =
        new WorkerFiles(
            folder,
            new FleetFiles(peers, new FileFetcher(peers, downloads, sources)),
            uploads,
            System::nanoTime);
    // A fleet takes workers only when all its nodes read events with files.
    this.attempts =
        new AttemptStore(
            context.folders().attempts(),
            files,
            new InputCopies(FreeSpace.ofFileSystem(), limits.keepFreeBytes()),
            () -> {});
    context.repeatBlocking(
        "deleting old files", EXPIRE_EVERY, () -> files.expire(limits.retention()));
  }

  /** Only the ids matter, since a worker chooses no places for copies. */
  private FileNodes nodes() {
    SporeFleetViews.Reach now = context.reach().get();
    Map<NodeId, FileNodes.Node> reachable = new HashMap<>();
    Stream.concat(now.reachable().stream(), Stream.of(context.node()))
        .forEach(node -> reachable.put(node, new FileNodes.Node("", "", false, 0)));
    return new FileNodes(context.node(), reachable, now.members().size());
  }

  FileFolder folder() {
    return folder;
  }

  WorkerFiles store() {
    return files;
  }

  AttemptStore attempts() {
    return attempts;
  }

  @Override
  public void close() {
    downloads.close();
  }
}
