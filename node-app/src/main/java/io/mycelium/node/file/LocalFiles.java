package io.mycelium.node.file;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.machine.settings.FileSettings;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.attempt.InputCopies;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.fetch.Peers;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The stored files on the disk of a member or a worker.
 *
 * @param limits the limits at the start; the folder follows the live settings
 * @param fleet the files of all members, which are fetched into the folder
 */
public record LocalFiles(
    NodeContext context,
    FileLimits limits,
    FileFolder folder,
    FileDownloads downloads,
    FleetFiles fleet) {
  /** Opens the folder; {@code sources} connects to holders, and is not called before the start. */
  public static LocalFiles open(
      NodeContext context,
      Supplier<FileNodes> nodes,
      Supplier<Map<NodeId, String>> names,
      Function<List<NodeId>, Peers> sources,
      Function<NodeId, Optional<ByteBudget>> budgets) {
    FileLimits limits = FileSettings.from(context.config());
    FileFolder folder =
        new FileFolder(
            context.folders().files(), limits, FreeSpace.ofFileSystem(), InstantSource.system());
    context.live().follow(config -> folder.quota().limit(FileSettings.from(config)));
    FilePeers peers =
        new FilePeers(
            folder,
            nodes,
            names,
            (node, request, limit) ->
                context.peers().ask(FileEndpoint.keyOf(node), node, request, limit),
            budgets);
    FileDownloads downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
    return new LocalFiles(
        context,
        limits,
        folder,
        downloads,
        new FleetFiles(peers, new FileFetcher(peers, downloads, sources)));
  }

  /** The files of this node's attempts. */
  public AttemptStore attempts(FileStore store) {
    return new AttemptStore(
        context.folders().attempts(),
        store,
        new InputCopies(FreeSpace.ofFileSystem(), limits.keepFreeBytes()));
  }
}
