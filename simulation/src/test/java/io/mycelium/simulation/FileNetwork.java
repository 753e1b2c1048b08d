package io.mycelium.simulation;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.log.RelayedLogs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/** The time, the machines and the messages of a {@link FileSimulation}. */
final class FileNetwork implements RelayedLogs.Relay {
  static final int MEMBERS = 3;
  static final int MACHINES = 5;

  /** Replies are return values here. */
  private static final ActorRef<Reply> NOBODY = CallbackRef.nobody();

  final List<FileMachine> machines = new ArrayList<>();

  /** The copies between members whose bytes are read, but have not arrived. */
  final Map<String, Runnable> lateCopies = new ConcurrentSkipListMap<>();

  /** The running nodes that the orders of an erasure do not reach. */
  final Set<NodeId> cutOff = new HashSet<>();

  /** The events that are written when time next passes. */
  final List<Runnable> writes = new ArrayList<>();

  long nowMs = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  void advance(Duration time) {
    nowMs += time.toMillis();
    writes.forEach(Runnable::run);
    writes.clear();
  }

  List<FileMachine> members() {
    return List.copyOf(machines.subList(0, MEMBERS));
  }

  List<FileMachine> running() {
    return machines.stream().filter(node -> node.up).toList();
  }

  List<FileMachine> runningMembers() {
    return running().stream().filter(FileMachine::isMember).toList();
  }

  Optional<FileMachine> find(NodeId id) {
    return running().stream().filter(node -> node.id.equals(id)).findFirst();
  }

  Set<NodeId> ids() {
    return idsOf(machines);
  }

  Set<NodeId> memberIds() {
    return idsOf(runningMembers());
  }

  private static Set<NodeId> idsOf(List<FileMachine> some) {
    return some.stream().map(node -> node.id).collect(Collectors.toSet());
  }

  FileNodes view(NodeId self) {
    Map<NodeId, FileNodes.Node> cards = new HashMap<>();
    for (FileMachine node : machines) {
      if (node.up && node.isMember()) {
        cards.put(node.id, new FileNodes.Node("", "", false, 0));
      }
    }
    return new FileNodes(self, cards, cards.size());
  }

  CompletionStage<Reply> ask(
      FileMachine from, NodeId to, Function<ActorRef<Reply>, Command> request) {
    Command command = request.apply(NOBODY);
    if (from.healing && command instanceof Command.Take take) {
      List<byte[]> read = List.of(InlineFiles.read(from.folder, take.copy().file()).orElseThrow());
      Command arrival = new Command.Take(take.copy(), take.holders(), read, null, null, NOBODY);
      lateCopies.put(to + " " + take.copy().file().digest(), () -> deliver(to, arrival));
      return CompletableFuture.completedStage(new Reply.Copies(List.of(take.copy()), null));
    }
    return CompletableFuture.completedStage(deliver(to, command));
  }

  private Reply deliver(NodeId to, Command command) {
    return find(to)
        .map(node -> FileEndpoint.answer(command, node.files.fetcher(), node.keeper(() -> {})))
        .orElseGet(() -> new Reply.Failed(false, "it is down"));
  }

  @Override
  public Set<NodeId> reachable() {
    return idsOf(running());
  }

  @Override
  public Optional<RelayEndpoint.Answer> call(
      NodeId to, RelayEndpoint.Request request, Duration limit) {
    return cutOff.contains(to) ? Optional.empty() : find(to).map(node -> node.local.serve(request));
  }
}
