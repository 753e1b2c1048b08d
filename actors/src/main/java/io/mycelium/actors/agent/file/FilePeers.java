package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileDecisions;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.source.ByteBudget;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes of the fleet about files. All methods block.
 *
 * @param folder the files of this node
 * @param nodes the nodes that run now
 * @param names the names of all members that are not removed, running or not
 * @param budgets the budget for downloads from a node, if it has one
 */
public record FilePeers(
    FileFolder folder,
    Supplier<FileNodes> nodes,
    Supplier<Map<NodeId, String>> names,
    Line line,
    Function<NodeId, Optional<ByteBudget>> budgets) {
  /** The most digests in one request. */
  static final int MAX_DIGESTS = 2_000;

  /** How long a node may take to answer. */
  static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /** How long a holder may hash a file of up to 10 GiB, to list its chunks. */
  private static final Duration HASHING_LIMIT = Duration.ofMinutes(10);

  private static final Duration LAST_LIMIT = Duration.ofSeconds(25);

  /** Carries a request to the endpoint of a node. */
  @FunctionalInterface
  public interface Line {
    /** The reply; fails if none comes within the limit. */
    CompletionStage<Reply> ask(
        NodeId node, Function<ActorRef<Reply>, Command> request, Duration limit);
  }

  /** Which members have which files, which have answered, and their hints about workers. */
  public record Survey(
      Map<Digest, Map<NodeId, FileCopy>> copies,
      Map<Digest, Set<NodeId>> unreadable,
      Set<NodeId> answered,
      Set<WorkerCopies.Copy> onWorkers) {
    /** The nodes that have the file in its size. */
    public Set<NodeId> holders(StoredFile file) {
      return holders(file, Long.MIN_VALUE);
    }

    private Set<NodeId> holders(StoredFile file, long erasedUntilMs) {
      return copies.getOrDefault(file.digest(), Map.of()).entrySet().stream()
          .filter(each -> each.getValue().file().equals(file))
          .filter(each -> !FileDecisions.isErased(each.getValue(), erasedUntilMs))
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    }

    /** The holders whose copies count. Unreadable ones count only if there is no other. */
    Set<NodeId> counted(StoredFile file) {
      return counted(file, Long.MIN_VALUE);
    }

    /** The same without the copies that an erasure up to this time covers. */
    Set<NodeId> counted(StoredFile file, long erasedUntilMs) {
      Set<NodeId> all = holders(file, erasedUntilMs);
      Set<NodeId> readable = readable(file, all);
      return readable.isEmpty() ? all : readable;
    }

    /** Whether some node has the file, and has not failed to read it. */
    public boolean hasReadable(StoredFile file) {
      return !readable(file, holders(file)).isEmpty();
    }

    private Set<NodeId> readable(StoredFile file, Set<NodeId> holders) {
      Set<NodeId> readable = new HashSet<>(holders);
      readable.removeAll(unreadable.getOrDefault(file.digest(), Set.of()));
      return readable;
    }

    /** A file that some node has, with the latest times of its copies. */
    FileCopy merged(StoredFile file) {
      return copies.getOrDefault(file.digest(), Map.of()).values().stream()
          .reduce(FileCopy.of(file, 0, 0), FileCopy::merged);
    }

    /** The copy whose retention began last, in the size that most nodes have. */
    public Optional<FileCopy> latest(Digest digest) {
      return copies.getOrDefault(digest, Map.of()).values().stream()
          .max(
              Comparator.<FileCopy>comparingInt(copy -> holders(copy.file()).size())
                  .thenComparingLong(FileCopy::keptAtMs));
    }
  }

  static List<FileCopy> copies(FileFolder folder, List<Digest> digests, boolean renew) {
    return digests.stream()
        .flatMap(digest -> folder.findAccessible(digest).stream())
        .flatMap(own -> renew ? folder.storeAgain(own.file().digest()).stream() : Stream.of(own))
        .toList();
  }

  /** A node's answer to a survey. */
  static Reply surveyed(FileFolder folder, List<FileCopy> copies, List<WorkerCopies.Copy> hints) {
    List<Digest> unreadable =
        copies.stream().map(copy -> copy.file().digest()).filter(folder::isUnreadable).toList();
    return new Reply.Copies(
        copies, null, hints.isEmpty() ? null : hints, unreadable.isEmpty() ? null : unreadable);
  }

  /** Asks this node and every reachable one; {@code renew} counts the files as stored now. */
  public Survey survey(List<Digest> digests, boolean renew, Duration limit) {
    FileNodes now = nodes.get();
    Survey survey =
        new Survey(
            new HashMap<>(),
            new HashMap<>(),
            new HashSet<>(now.reachable().keySet()),
            new HashSet<>());
    for (List<Digest> batch :
        digests.stream().gather(Gatherers.windowFixed(MAX_DIGESTS)).toList()) {
      Map<NodeId, CompletionStage<Reply>> asked = new HashMap<>();
      now.others().stream()
          .filter(survey.answered()::contains)
          .forEach(
              node ->
                  asked.put(
                      node,
                      line.ask(
                          node,
                          replyTo -> new Command.AskCopies(batch, renew, null, replyTo),
                          limit)));
      asked.put(
          now.self(),
          CompletableFuture.completedStage(
              surveyed(folder, copies(folder, batch, renew), List.of())));
      asked.forEach(
          (node, reply) -> {
            if (await(reply)
                instanceof Reply.Copies(List<FileCopy> copies, _, var hints, var unreadable)) {
              for (Digest digest : Objects.requireNonNullElse(unreadable, List.<Digest>of())) {
                survey.unreadable().computeIfAbsent(digest, _ -> new HashSet<>()).add(node);
              }
              survey.onWorkers().addAll(Objects.requireNonNullElse(hints, List.of()));
              copies.forEach(
                  copy ->
                      survey
                          .copies()
                          .computeIfAbsent(copy.file().digest(), _ -> new HashMap<>())
                          .put(node, copy));
            } else {
              survey.answered().remove(node);
            }
          });
    }
    return survey;
  }

  /** Surveys one file without renewing it. */
  public Survey survey(Digest digest) {
    return survey(List.of(digest), false, ANSWER_LIMIT);
  }

  /** The nodes that answer now, this one included. */
  Set<NodeId> answering() {
    return survey(FileFolder.EMPTY.digest()).answered();
  }

  /** Whether all members have answered. Otherwise a file may have more copies than were found. */
  boolean isWhole(Survey survey) {
    return survey.answered().size() >= nodes.get().members();
  }

  /**
   * The files that no answering node has.
   *
   * @param files sorted
   * @param isCertain whether all members have answered
   */
  public record Absent(List<Digest> files, boolean isCertain) {}

  /** Those of the given files that no answering node has. */
  public Absent withoutCopy(Collection<Digest> digests) {
    List<Digest> sought =
        digests.stream().filter(digest -> folder.findAccessible(digest).isEmpty()).toList();
    Survey survey = survey(sought, false, ANSWER_LIMIT);
    return new Absent(
        sought.stream().filter(digest -> !survey.copies().containsKey(digest)).sorted().toList(),
        isWhole(survey));
  }

  /** The same without the other nodes that are not accepted. */
  FilePeers among(Predicate<NodeId> accepted) {
    return new FilePeers(folder, () -> nodes.get().among(accepted), names, line, budgets);
  }

  /** The failure for a file that a survey has not found. */
  public FileStoreException missing(Digest digest, Survey survey) {
    List<String> silent =
        names.get().entrySet().stream()
            .filter(each -> !survey.answered().contains(each.getKey()))
            .map(Map.Entry::getValue)
            .sorted()
            .toList();
    return silent.isEmpty()
        ? new FileStoreException(
            Reason.ABSENT,
            "no node has file %s%s: it was never uploaded, its retention is over, its copies are lost or were damaged, or the fleet was restored from a backup without it; upload it again, or run its task again"
                .formatted(
                    digest,
                    survey
                        .latest(digest)
                        .map(
                            copy ->
                                " in that size, but in %d bytes".formatted(copy.file().sizeBytes()))
                        .orElse("")))
        : new FileStoreException(
            Reason.UNAVAILABLE,
            "no node that answers has file %s; start %s, which may have it, or upload it again"
                .formatted(digest, String.join(", ", silent)));
  }

  /** The layout of a file, by this node's copy or by the first holder that knows it. */
  ContentLayout layout(StoredFile file, Collection<NodeId> holders) {
    return layout(file, holders, false);
  }

  /** The same with the {@code digests} of its chunks, which the swarm needs, or else checksums. */
  ContentLayout layout(StoredFile file, Collection<NodeId> holders, boolean digests) {
    Optional<ContentLayout> layout = FileChunks.layout(file, folder.chunks(file, digests));
    String reason = "it does not answer";
    Deadline hashed =
        Deadline.after(FileChunks.isHuge(file.sizeBytes()) ? Duration.ZERO : HASHING_LIMIT);
    for (Deque<NodeId> nodes = new ArrayDeque<>(holders); layout.isEmpty() && !nodes.isEmpty(); ) {
      NodeId node = nodes.remove();
      Reply reply = chunks(node, file, digests);
      if (reply instanceof Reply.Chunks chunks) {
        layout = FileChunks.layout(file, chunks.digests());
      } else if (reply instanceof Reply.Failed failed) {
        reason = failed.reason();
        if (reason.startsWith(HugeFiles.VERIFYING) && !hashed.isOver()) {
          // The holder waits before it gives this answer, so no pause is needed.
          nodes.add(node);
        }
      }
    }
    if (layout.isEmpty()) {
      throw new FileStoreException(
          Reason.UNAVAILABLE,
          "no node that has file %s can send it now (%s); try again"
              .formatted(file.digest(), reason));
    }
    return layout.get();
  }

  /** All pages of the digests that a node has, or its failure. */
  private Reply chunks(NodeId node, StoredFile file, boolean digests) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    while (true) {
      Integer from = all.size() == 0 ? null : all.size();
      Reply reply =
          await(
              line.ask(
                  node, to -> new Command.AskChunks(file, from, !digests, null, to), ANSWER_LIMIT));
      if (!(reply instanceof Reply.Chunks page) || page.digests().length == 0) {
        return reply;
      }
      all.writeBytes(page.digests());
      if (!FileChunks.isHuge(file.sizeBytes()) || all.size() >= FileChunks.digestsBytes(file)) {
        return new Reply.Chunks(all.toByteArray());
      }
    }
  }

  /**
   * Has the holders hash their copies and delete damaged ones, since they send files unverified.
   * Call it only if all have sent the same chunk wrong: otherwise they may still yield the file.
   */
  void askToVerify(StoredFile file, Collection<NodeId> holders) {
    for (NodeId node : holders) {
      var _ =
          await(
              line.ask(
                  node, to -> new Command.AskChunks(file, null, true, true, to), ANSWER_LIMIT));
    }
  }

  /** Waits until a node has the file on its disk; returns the failure if it does not get it. */
  Optional<Reply.Failed> order(
      NodeId node, FileCopy copy, Set<NodeId> holders, @Nullable StoredFile beginningOf) {
    while (true) {
      Reply reply =
          await(
              line.ask(
                  node,
                  replyTo ->
                      new Command.Take(
                          copy, List.copyOf(holders), null, null, beginningOf, replyTo),
                  ANSWER_LIMIT));
      if (reply instanceof Reply.Failed failed) {
        return Optional.of(failed);
      }
      if (reply instanceof Reply.Copies held && !held.copies().isEmpty()) {
        return Optional.empty();
      }
    }
  }

  /** How many files only this node has; empty if it does not answer. */
  Optional<Long> lastCopies(NodeId node) {
    return await(line.ask(node, Command.AskLast::new, LAST_LIMIT)) instanceof Reply.Last last
        ? Optional.of(last.files())
        : Optional.empty();
  }

  static Reply await(CompletionStage<Reply> reply) {
    try {
      return reply.toCompletableFuture().get();
    } catch (ExecutionException e) {
      return new Reply.Failed(false, "it does not answer");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw FileStoreException.io("wait for another node", e);
    }
  }
}
