package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The last committed block, its known descendants, and their quorum certificates. */
final class BlockTree {
  /** How many committed blocks are kept for members that are behind. */
  static final int MAX_HISTORY = 64;

  private record Pending(Block block, Ledger ledger, List<Bytes> values) {}

  private final Epoch epoch;

  /** INVARIANT: all descend from the root, and a parent comes before its children. */
  private final Map<Bytes, Pending> pending = new LinkedHashMap<>();

  private final Map<Bytes, Votes> certificates = new LinkedHashMap<>();
  private final Deque<Message.Certified> history = new ArrayDeque<>();
  private Checkpoint root;
  private Bytes rootId;
  private Votes highest;

  BlockTree(Epoch epoch, DurableState stored) {
    this.epoch = epoch;
    this.root = stored.committed();
    this.rootId = root.header().id();
    this.highest = root.proof().votes();
    stored.certificates().forEach(this::certify);
    stored.blocks().forEach(this::add);
  }

  DurableState durable(long lastVotedRound, @Nullable Timeouts timeouts) {
    List<Block> blocks = pending.values().stream().map(Pending::block).toList();
    return new DurableState(
        lastVotedRound, root, blocks, List.copyOf(certificates.values()), timeouts);
  }

  Checkpoint root() {
    return root;
  }

  /** The highest certificate; its block may be missing. */
  Votes highest() {
    return highest;
  }

  /** The certificate of the highest block that is here. */
  Optional<Votes> tip() {
    return certificates.values().stream()
        .filter(votes -> has(votes.ballot().block()))
        .max(Comparator.comparingLong(Votes::round));
  }

  boolean has(Bytes block) {
    return block.equals(rootId) || pending.containsKey(block);
  }

  boolean isCertified(Bytes block) {
    return certificates.containsKey(block);
  }

  /** The ledger after a block that is here. */
  Ledger ledgerAfter(Bytes block) {
    Pending found = pending.get(block);
    return found == null ? root.ledger() : found.ledger();
  }

  /** The digests of the uncommitted values in a block and its ancestors. */
  Set<Bytes> uncommittedValues(Bytes block) {
    Set<Bytes> values = new HashSet<>();
    pathTo(block).forEach(each -> values.addAll(each.values()));
    return values;
  }

  /** Takes a verified quorum certificate. */
  void certify(Votes votes) {
    if (votes.round() >= root.header().round()) {
      certificates.putIfAbsent(votes.ballot().block(), votes);
    }
    if (votes.round() > highest.round()) {
      highest = votes;
    }
  }

  /** Makes a child of a block that is here, without adding it. */
  Block build(
      Votes parent, long round, long timeMs, @Nullable Timeouts timeouts, Pool.Batch batch) {
    return execute(parent, round, timeMs, timeouts, batch).block();
  }

  /** Adds a verified child of a block that is here, unless its header does not fit its content. */
  void add(Block block) {
    Pool.Batch batch = new Pool.Batch(block.values(), block.notices());
    Pending executed =
        execute(block.parent(), block.round(), block.header().timeMs(), block.timeouts(), batch);
    require(executed.block().header().equals(block.header()), "a header does not fit its block");
    pending.putIfAbsent(block.header().id(), executed);
  }

  private Pending execute(
      Votes parent, long round, long timeMs, @Nullable Timeouts timeouts, Pool.Batch batch) {
    Bytes parentId = parent.ballot().block();
    Pending above = pending.get(parentId);
    long height = (above == null ? root.header() : above.block().header()).height() + 1;
    Ledger before = ledgerAfter(parentId);
    Ledger after = before.after(epoch, timeMs, batch.values().size(), batch.notices(), timeouts);
    List<Bytes> values = batch.values().stream().map(Value::digest).toList();
    Header header =
        new Header(
            round,
            height,
            parentId,
            timeMs,
            before.count() + 1,
            Header.digestOf(values),
            after.digest());
    return new Pending(
        new Block(header, parent, timeouts, batch.values(), batch.notices()), after, values);
  }

  /** The lowest uncommitted block that the certificates commit. */
  Optional<Checkpoint> committable() {
    for (Bytes child : pending.keySet()) {
      Votes votes = certificates.get(child);
      if (votes != null && votes.ballot().commitsParent()) {
        Pending parent = pending.get(votes.ballot().parent());
        if (parent != null) {
          CommitProof proof = new CommitProof(List.of(parent.block().header()), votes);
          return Optional.of(new Checkpoint(parent.ledger(), proof));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Moves the root to a verified, higher checkpoint.
   *
   * @return the blocks up to there; empty if the checkpoint's block was not here
   */
  List<Receipt> commit(Checkpoint checkpoint) {
    List<Pending> path = pathTo(checkpoint.header().id());
    List<Header> headers = path.stream().map(each -> each.block().header()).toList();
    List<Receipt> receipts = new ArrayList<>();
    for (int i = 0; i < path.size(); i++) {
      CommitProof proof =
          new CommitProof(headers.subList(i, headers.size()), checkpoint.proof().votes());
      receipts.add(new Receipt(epoch.number(), proof, path.get(i).values()));
      remember(path.get(i).block());
    }
    if (path.isEmpty()) {
      history.clear();
    }
    root = checkpoint;
    rootId = root.header().id();
    certify(checkpoint.proof().votes());
    prune();
    return receipts;
  }

  /** INVARIANT: the history has no gap and ends with the root. */
  private void remember(Block block) {
    Votes votes = certificates.get(block.header().id());
    if (votes == null) {
      history.clear();
      return;
    }
    history.addLast(new Message.Certified(block, votes));
    if (history.size() > MAX_HISTORY) {
      history.removeFirst();
    }
  }

  private void prune() {
    Set<Bytes> descendants = new HashSet<>(Set.of(rootId));
    pending.forEach(
        (id, each) -> {
          if (descendants.contains(each.block().header().parent())) {
            descendants.add(id);
          }
        });
    descendants.remove(rootId);
    pending.keySet().retainAll(descendants);
    certificates.values().removeIf(votes -> votes.round() < root.header().round());
  }

  private List<Pending> pathTo(Bytes block) {
    List<Pending> path = new ArrayList<>();
    Pending step = pending.get(block);
    while (step != null) {
      path.addFirst(step);
      step = pending.get(step.block().header().parent());
    }
    return path;
  }

  /** What a member needs that has committed up to a height. */
  List<Message> since(long height) {
    List<Message> messages = new ArrayList<>();
    long behind = root.header().height() - height;
    if (behind > 0) {
      if (behind <= history.size()) {
        history.stream().skip(history.size() - behind).forEach(messages::add);
      }
      messages.add(root);
    }
    pending.forEach(
        (id, each) -> {
          Votes votes = certificates.get(id);
          if (votes != null) {
            messages.add(new Message.Certified(each.block(), votes));
          }
        });
    return messages;
  }
}
