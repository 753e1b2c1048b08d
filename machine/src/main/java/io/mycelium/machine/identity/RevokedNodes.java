package io.mycelium.machine.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes that the root of the fleet has revoked: one file each, named by the node's id, with the
 * reason. All nodes of a machine share the folder, so that a node that was cut off learns why.
 * These revocations apply before the release log can be read, and are never undone.
 *
 * <p>A member also holds the workers that have departed lately here, in memory only, so that each
 * check of a revocation covers them.
 */
public final class RevokedNodes {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedNodes.class);

  /** Twice as many as a fleet can have at once; earlier ones are looked up when they connect. */
  private static final int MAX_DEPARTED = 8_192;

  private final Path folder;
  private final Set<NodeId> departed = ConcurrentHashMap.newKeySet();
  private final Queue<NodeId> departures = new ConcurrentLinkedQueue<>();
  private final Set<NodeId> known = ConcurrentHashMap.newKeySet();

  private RevokedNodes(Path folder) {
    this.folder = folder;
  }

  /** Reads the folder, which is made if it is not there. */
  public static RevokedNodes open(Path folder) {
    RevokedNodes revoked = new RevokedNodes(folder);
    try {
      Files.createDirectories(folder);
      try (Stream<Path> files = Files.list(folder)) {
        files.map(file -> new NodeId(file.getFileName().toString())).forEach(revoked.known::add);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new WardenException(
          "%s must contain only files named by the ids of revoked nodes: %s".formatted(folder, e),
          e);
    }
    return revoked;
  }

  /** The reason for each node id in a folder. */
  public static Map<String, String> reasons(Path folder) throws IOException {
    Map<String, String> reasons = new TreeMap<>();
    for (NodeId node : open(folder).known) {
      reasons.put(node.value(), Files.readString(folder.resolve(node.value())));
    }
    return reasons;
  }

  /** Stores the result of {@link #reasons} from another machine. */
  public static void install(Path folder, Map<String, String> reasons) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, String> each : reasons.entrySet()) {
      DurableFile.write(
          folder.resolve(new NodeId(each.getKey()).value()), each.getValue().getBytes(UTF_8));
    }
  }

  /** Whether a node takes no part any more. Quick. */
  public boolean has(NodeId node) {
    return known.contains(node) || departed.contains(node);
  }

  /** Refuses a worker that the fleet has removed without the root. */
  public void departed(NodeId worker) {
    if (departed.add(worker)) {
      departures.add(worker);
      if (departed.size() > MAX_DEPARTED) {
        departed.remove(departures.remove());
      }
    }
  }

  /**
   * Stores the revocations of the release log, which survive a power loss once this returns. If the
   * folder can't be written, they apply anyway, and the next call tries again. Blocks.
   *
   * @return the revocations that were new here
   */
  public synchronized List<RevokedNode> keep(List<RevokedNode> revoked) {
    List<RevokedNode> fresh = new ArrayList<>();
    for (RevokedNode each : revoked) {
      if (!Files.exists(folder.resolve(each.node().value()))) {
        write(each);
      }
      if (known.add(each.node())) {
        fresh.add(each);
      }
    }
    return fresh;
  }

  private void write(RevokedNode revoked) {
    try {
      DurableFile.create(folder.resolve(revoked.node().value()), revoked.reason().getBytes(UTF_8));
    } catch (FileAlreadyExistsException e) {
      // Another node of this machine was first.
      return;
    } catch (IOException e) {
      LOG.error("the revocation of node {} is in effect, but can't be saved", revoked.node(), e);
    }
  }

  /** Wraps an access rule so that it refuses all revoked nodes. */
  public BundleAccess before(BundleAccess access) {
    return (root, asker) ->
        has(asker)
            ? Optional.of("the key of node %s was revoked".formatted(asker))
            : access.refusal(root, asker);
  }
}
