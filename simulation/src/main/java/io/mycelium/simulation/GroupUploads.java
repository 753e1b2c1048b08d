package io.mycelium.simulation;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileKeeper;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Stores groups of small files with the product's code, in real folders. */
final class GroupUploads {
  private static final FileLimits LIMITS =
      new FileLimits(NodeBoot.GIB, 0, FileLimits.MIN_RETENTION, Duration.ZERO);

  private final World world;
  private final Map<NodeId, FileFolder> disks = new HashMap<>();
  private final Map<Integer, ActorRef<Command>> endpoints = new HashMap<>();

  GroupUploads(World world) {
    this.world = world;
  }

  /** Uploads two new files, and one that other steps upload too. */
  void request(Step step) {
    List<byte[]> contents =
        Stream.of(step + " a", step + " b", step.subject())
            .map(text -> text.getBytes(StandardCharsets.UTF_8))
            .toList();
    world.threads.onMember(step.number(), Workload.idOf(step), node -> upload(node, contents));
  }

  private void upload(NodeProcess node, List<byte[]> contents) {
    FileNodes nodes = nodesOf(node);
    int copies = Math.min(2, nodes.members());
    // Without a taker, the product would pause in real time.
    if (nodes.reachable().size() < copies) {
      return;
    }
    FleetFiles files = filesOf(node, nodes);
    FileFolder folder = files.peers().folder();
    files.keep(InlineFiles.store(folder, contents, folder::newCopy));
    world.story.note("a group of files is stored");
    for (byte[] content : contents) {
      StoredFile file = InlineFiles.identify(content);
      world.safety.require(
          disks.values().stream().filter(disk -> InlineFiles.read(disk, file).isPresent()).count()
              >= copies,
          "TWO_COPIES",
          () -> "file %s is acknowledged with too few copies".formatted(file.digest()));
    }
  }

  private FileNodes nodesOf(NodeProcess node) {
    Map<NodeId, FileNodes.Node> reachable = new HashMap<>();
    for (NodeProcess member : world.cluster.members) {
      if (member.equals(node) || node.view.eligibleSinceMs.containsKey(member.machine.id)) {
        reachable.put(member.machine.id, new FileNodes.Node("", member.machine.name, false, 0));
      }
    }
    return new FileNodes(node.machine.id, reachable, world.cluster.members.size());
  }

  private FleetFiles filesOf(NodeProcess node, FileNodes nodes) {
    FileFolder folder = disks.computeIfAbsent(node.machine.id, _ -> open(node.machine));
    FilePeers peers =
        new FilePeers(
            folder,
            () -> nodes,
            Map::of,
            (other, request, limit) ->
                world.threads.await(node.<Reply>ask(to -> send(other, request.apply(to)), limit)),
            _ -> Optional.empty());
    FileDownloads downloads = new FileDownloads(folder, new SplittableRandom(0), node::nanos);
    return new FleetFiles(
        peers,
        new FileFetcher(
            peers,
            downloads,
            _ -> {
              throw new IllegalStateException("a simulation has no data plane");
            }));
  }

  private FileFolder open(Machine machine) {
    return new FileFolder(
        world.folders.of(machine).resolve("files"),
        LIMITS,
        _ -> world.faults.hit(Action.FULL_DISK, machine.name).isPresent() ? 0 : NodeBoot.GIB,
        machine::wallTime);
  }

  /** A single file is downloaded on other threads, so the upload fails where it would try that. */
  private void send(NodeId to, Command command) {
    if (command instanceof Command.Take take && take.contents() == null) {
      command.replyTo().tell(new Reply.Failed(true, "a simulation has no data plane"));
      return;
    }
    world.cluster.members.stream()
        .filter(member -> member.machine.id.equals(to))
        .forEach(
            member -> endpoints.computeIfAbsent(member.uid, _ -> endpoint(member)).tell(command));
  }

  private ActorRef<Command> endpoint(NodeProcess member) {
    FleetFiles files = filesOf(member, nodesOf(member));
    FileKeeper keeper =
        new FileKeeper(
            files,
            new FileUploads(files.peers().folder()),
            LIMITS,
            Optional::empty,
            member.machine::wallTime);
    return member.spawn(
        FileEndpoint.create(member.machine.id, files.fetcher(), keeper, Runnable::run));
  }
}
