package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Moves {@link InlineFiles} between nodes, with one message for each group. Files that this leaves
 * out, as with an older or a failing node, are for the caller to move singly. All methods block.
 */
public record FileGroups(FilePeers peers) {
  /** Sends second copies of this node's files; returns the files that another node has kept. */
  Set<StoredFile> copy(List<StoredFile> own, long keptAtMs) {
    FileNodes nodes = peers.nodes().get();
    Set<StoredFile> kept = new HashSet<>();
    Set<NodeId> failed = new HashSet<>();
    int failedBefore;
    do {
      failedBefore = failed.size();
      byNode(
              own.stream().filter(file -> !kept.contains(file)),
              file ->
                  nodes.takers(file.digest(), Set.of(nodes.self())).stream()
                      .filter(node -> !failed.contains(node))
                      .limit(1)
                      // A node in another zone may have a budget for this link.
                      .filter(nodes::isInOwnZone))
          .forEach(
              (node, files) -> {
                for (List<StoredFile> group : InlineFiles.groups(files)) {
                  if (!(give(node, group, nodes.self(), keptAtMs) instanceof Reply.Copies held)) {
                    failed.add(node);
                    return;
                  }
                  held.copies().forEach(copy -> kept.add(copy.file()));
                }
              });
    } while (failed.size() > failedBefore);
    return kept;
  }

  private Reply give(NodeId node, List<StoredFile> group, NodeId self, long keptAtMs) {
    List<byte[]> contents =
        group.stream().flatMap(file -> InlineFiles.read(peers.folder(), file).stream()).toList();
    FileCopy first = new FileCopy(group.getFirst(), keptAtMs);
    return ask(node, replyTo -> new Command.Take(first, List.of(self), contents, replyTo));
  }

  /** The verified contents of files, from this node or from their holders. Stores nothing. */
  public Map<StoredFile, byte[]> read(Collection<StoredFile> files) {
    Map<StoredFile, byte[]> contents = new HashMap<>();
    List<StoredFile> sought = new ArrayList<>();
    files.stream()
        .filter(InlineFiles::fits)
        .distinct()
        .forEach(
            file ->
                InlineFiles.read(peers.folder(), file)
                    .ifPresentOrElse(
                        content -> contents.put(file, content), () -> sought.add(file)));
    FilePeers.Survey survey =
        peers.survey(FleetFiles.digests(sought), false, FilePeers.ANSWER_LIMIT);
    byNode(sought.stream(), file -> survey.holders(file).stream())
        .forEach((node, held) -> contents.putAll(read(node, held)));
    return contents;
  }

  /** The same from one holder. */
  Map<StoredFile, byte[]> read(NodeId holder, List<StoredFile> files) {
    if (peers.metered()) {
      return Map.of();
    }
    Map<StoredFile, byte[]> contents = new HashMap<>();
    for (List<StoredFile> group : InlineFiles.groups(files)) {
      Reply reply =
          ask(
              holder,
              replyTo -> new Command.AskCopies(FleetFiles.digests(group), false, true, replyTo));
      List<byte[]> sent = reply instanceof Reply.Copies held ? held.contents() : null;
      if (sent == null) {
        break;
      }
      sent.forEach(content -> contents.put(InlineFiles.identify(content), content));
    }
    return contents;
  }

  private Reply ask(NodeId node, Function<ActorRef<Reply>, Command> request) {
    return FilePeers.await(peers.line().ask(node, request, FilePeers.ANSWER_LIMIT));
  }

  /** Assigns each file to the first of its candidates, if it has any. */
  private static Map<NodeId, List<StoredFile>> byNode(
      Stream<StoredFile> files, Function<StoredFile, Stream<NodeId>> candidates) {
    Map<NodeId, List<StoredFile>> assigned = new LinkedHashMap<>();
    files.forEach(
        file ->
            candidates
                .apply(file)
                .findFirst()
                .ifPresent(
                    node -> assigned.computeIfAbsent(node, _ -> new ArrayList<>()).add(file)));
    return assigned;
  }
}
