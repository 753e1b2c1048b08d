package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.SourceException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Moves {@link InlineFiles} between nodes, with one message for each group. Files that this leaves
 * out, as with a failing node, are for the caller to move singly. All methods block.
 */
public record FileGroups(FilePeers peers) {
  /** Sends second copies of this node's files; returns the files that another node has kept. */
  Set<StoredFile> copy(List<StoredFile> own, FileCopy times) {
    FileNodes nodes = peers.nodes().get();
    Set<StoredFile> kept = new HashSet<>();
    Set<NodeId> failed = new HashSet<>();
    for (List<StoredFile> group : InlineFiles.groups(own)) {
      // With a taker for each file, a large fleet would have groups of one.
      Digest least = Collections.min(FleetFiles.digests(group));
      for (NodeId node : nodes.takers(least, Set.of(nodes.self()))) {
        if (!failed.contains(node)
            && give(node, group, nodes, times) instanceof Reply.Copies held) {
          held.copies().forEach(copy -> kept.add(copy.file()));
          break;
        }
        failed.add(node);
      }
    }
    return kept;
  }

  private Reply give(NodeId node, List<StoredFile> group, FileNodes nodes, FileCopy times) {
    FileCopy first = times.withFile(group.getFirst());
    List<NodeId> self = List.of(nodes.self());
    if (!nodes.isInOwnZone(node)) {
      // That node may have a budget, which it charges before any byte is sent.
      return ask(node, replyTo -> new Command.Take(first, self, null, group, null, replyTo));
    }
    List<byte[]> contents =
        group.stream().flatMap(file -> InlineFiles.read(peers.folder(), file).stream()).toList();
    return ask(node, replyTo -> new Command.Take(first, self, contents, null, null, replyTo));
  }

  /** Downloads what this node lacks of a group; returns the copies that it then has, renewed. */
  List<FileCopy> take(NodeId holder, List<StoredFile> group, FileCopy times) {
    InlineFiles.store(peers.folder(), read(holder, lacking(group)), times::withFile);
    return group.stream()
        .flatMap(file -> peers.folder().merge(times.withFile(file)).stream())
        .toList();
  }

  /** Stores the files that this node lacks, with the retention that they have elsewhere. */
  void prefetch(Collection<StoredFile> files) {
    download(
        lacking(files),
        (group, survey) -> InlineFiles.store(peers.folder(), group, survey::merged));
  }

  private List<StoredFile> lacking(Collection<StoredFile> files) {
    return files.stream()
        .filter(InlineFiles::fits)
        .distinct()
        .filter(file -> !peers.folder().hasReadable(file))
        .toList();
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
    download(sought, (group, _) -> contents.putAll(group));
    return contents;
  }

  /** The same for one group from one holder, within the budget for that node. */
  Map<StoredFile, byte[]> read(NodeId holder, List<StoredFile> group) {
    Map<StoredFile, byte[]> contents = new HashMap<>();
    if (group.isEmpty() || !group.stream().allMatch(InlineFiles::fits)) {
      return contents;
    }
    Optional<ByteBudget> budget = peers.budgets().apply(holder);
    try {
      budget.ifPresent(each -> each.take(bytes(group)));
      Reply reply =
          ask(
              holder,
              replyTo -> new Command.AskCopies(FleetFiles.digests(group), false, true, replyTo));
      // Without an answer the bytes stay charged, since they may still arrive.
      if (reply instanceof Reply.Copies held) {
        for (byte[] content : Objects.requireNonNullElse(held.contents(), List.<byte[]>of())) {
          contents.put(InlineFiles.identify(content), content);
        }
        contents.keySet().retainAll(new HashSet<>(group));
        budget.ifPresent(each -> each.giveBack(bytes(group) - bytes(contents.keySet())));
      }
    } catch (SourceException _) {
      // Single files may still fit into the budget, and their transfer reports its end.
    }
    return contents;
  }

  private static long bytes(Collection<StoredFile> files) {
    return files.stream().mapToLong(StoredFile::sizeBytes).sum();
  }

  /** Reads files group by group from few holders, and from those without a budget first. */
  private void download(
      List<StoredFile> files, BiConsumer<Map<StoredFile, byte[]>, FilePeers.Survey> received) {
    if (files.isEmpty()) {
      return;
    }
    FileNodes nodes = peers.nodes().get();
    FilePeers.Survey survey =
        peers.survey(FleetFiles.digests(files), false, FilePeers.ANSWER_LIMIT);
    Map<NodeId, List<StoredFile>> assigned = new LinkedHashMap<>();
    Comparator<NodeId> best =
        Comparator.<NodeId, Boolean>comparing(node -> peers.budgets().apply(node).isEmpty())
            .thenComparing(nodes::isInOwnZone)
            .thenComparing(assigned::containsKey);
    for (StoredFile file : files) {
      survey.holders(file).stream()
          .filter(node -> !node.equals(nodes.self()))
          .max(best)
          .ifPresent(node -> assigned.computeIfAbsent(node, _ -> new ArrayList<>()).add(file));
    }
    assigned.forEach(
        (node, held) ->
            InlineFiles.groups(held).stream()
                .map(group -> read(node, group))
                .takeWhile(contents -> !contents.isEmpty())
                .forEach(contents -> received.accept(contents, survey)));
  }

  private Reply ask(NodeId node, Function<ActorRef<Reply>, Command> request) {
    return FilePeers.await(peers.line().ask(node, request, FilePeers.ANSWER_LIMIT));
  }
}
