package io.mycelium.node.problem;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.settings.NodeFolders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the data folders with files that no backup covers, by asking the nodes. A node's last
 * answer counts while it is silent.
 */
public final class UnsavedState {
  /** The route between nodes; a node before version 0.5.0 refuses it. */
  public static final String ROUTE = "GET unsaved-state";

  /** Workers may be many, and pay for their traffic. */
  static final Duration WORKERS_EVERY = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(UnsavedState.class);
  private static final int ASKED_AT_ONCE = 64;
  private static final int MAX_FOLDERS = 256;
  private static final int MAX_NAMED_NODES = 5;
  private static final int DONE = 200;

  private final Map<NodeId, Known> known = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  private record Known(List<String> folders, long atNanos) {}

  /** Knows of no state yet; {@code nanos} is a monotonic clock. */
  public UnsavedState(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Answers with the names of this node's such folders. A worker has no backup. Blocks. */
  public static RelayEndpoint.Answer serve(NodeFolders node, boolean isWorker) {
    List<String> folders =
        ComponentBackup.uncovered(node, isWorker).stream().limit(MAX_FOLDERS).toList();
    return new RelayEndpoint.Answer(DONE, Json.write(folders));
  }

  /**
   * One problem for each name of a folder. Blocks.
   *
   * @param nodes the names of the fleet's nodes
   * @param ask calls {@link #ROUTE} on a node
   */
  public List<Finding> findings(
      Map<NodeId, String> nodes,
      Set<NodeId> members,
      Function<NodeId, Optional<RelayEndpoint.Answer>> ask) {
    long now = nanos.getAsLong();
    known.keySet().retainAll(nodes.keySet());
    nodes.keySet().stream()
        .filter(node -> members.contains(node) || isOutdated(node, now))
        .gather(Gatherers.mapConcurrent(ASKED_AT_ONCE, node -> Map.entry(node, ask.apply(node))))
        .forEach(
            asked ->
                asked
                    .getValue()
                    .ifPresent(answer -> known.put(asked.getKey(), new Known(read(answer), now))));
    Map<String, SortedSet<String>> holders = new TreeMap<>();
    known.forEach(
        (node, its) -> {
          for (String folder : its.folders()) {
            holders
                .computeIfAbsent(folder, _ -> new TreeSet<>())
                .add(nodes.getOrDefault(node, node.shortForm()));
          }
        });
    List<Finding> found = new ArrayList<>();
    holders.forEach((folder, names) -> finding(folder, names).ifPresent(found::add));
    return found;
  }

  private boolean isOutdated(NodeId worker, long now) {
    Known last = known.get(worker);
    return last == null || now - last.atNanos() >= WORKERS_EVERY.toNanos();
  }

  private static List<String> read(RelayEndpoint.Answer answer) {
    if (answer.status() != DONE) {
      return List.of();
    }
    try {
      return Json.MAPPER
          .readTree(answer.json())
          .valueStream()
          .limit(MAX_FOLDERS)
          .map(name -> name.asText())
          .filter(name -> name.matches("[^@]+(@[a-z0-9-]{1,63})?"))
          .toList();
    } catch (JsonProcessingException e) {
      LOG.debug("a node's list of its unsaved state is malformed", e);
      return List.of();
    }
  }

  /** Empty for a folder that is no component's. */
  private static Optional<Finding> finding(String folder, SortedSet<String> nodes) {
    ComponentId component;
    try {
      component = new ComponentId(folder.replaceFirst("@.*", ""));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    String subject = "state/" + folder;
    String named =
        String.join(", ", nodes.stream().limit(MAX_NAMED_NODES).toList())
            + (nodes.size() > MAX_NAMED_NODES ? " and others" : "");
    String offer =
        folder.contains("@")
            ? ""
            : ", and let the component offer its files with the operation "
                + ComponentBackup.OPERATION;
    return Optional.of(
        Finding.of(
                ProblemCode.BACKUP_INCOMPLETE,
                subject,
                "no backup covers the files in nodes/NODE/data/%s on %s".formatted(folder, named),
                "run it on a member%s; delete a folder that is no longer used; if the state is disposable or saved in another way, add %s:%s to the setting problems.ignore"
                    .formatted(offer, ProblemCode.BACKUP_INCOMPLETE.text(), subject))
            .of(component));
  }
}
