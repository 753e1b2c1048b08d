package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs one node's checkpoints. The first round reads the feed from its last seal on, and compares
 * it with the node's earlier checkpoints; later rounds read only new events. If the feed does not
 * extend what the node has signed, it raises an alarm and signs nothing more.
 *
 * <p>Given a {@link TreeSource}, a later round reads only the last new event, and extends the tree
 * by the source's digests of the others. It reads them after all if those don't fit, or stay behind
 * the log.
 *
 * <p>Only one thread at a time may call {@link #sign}.
 */
public final class CheckpointSigner {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSigner.class);

  /** The rounds in which a source must bring the tree to an earlier end of the log. */
  static final int MAX_LATE_ROUNDS = 3;

  private final SealedJournal journal;
  private final Supplier<FleetTrust> trust;
  private final Path node;
  private final NodeKey key;
  private final InstantSource clock;
  private final RecentSteps steps = new RecentSteps();
  private volatile CheckpointFile file = CheckpointFile.EMPTY;
  private volatile String alarm = "";
  private volatile boolean doubted;
  private @Nullable Scan scan;
  private long checkedSeal;

  /** One pass over the feed, continued in each round. */
  private final class Scan {
    // INVARIANT: not after the node's latest checkpoint, which then vouches for the seal.
    private final Optional<Seal> start =
        journal.seals().upTo(file.size() == 0 ? Long.MAX_VALUE : file.size(), trust.get());
    private final long after = start.map(Seal::lastIndex).orElse(0L);
    private final FeedCursor feed = new FeedCursor(journal, after);
    private final RootCheck roots = new RootCheck(file.checkpoints(), start);
    private final EventNames names = new EventNames(node, file.namesLength());
    private @Nullable Leaf last;
    private long namesAfter;
    private long awaitedIndex;
    private int lateRounds;

    /** The leaves since the last complete round; null if they were not all read. */
    private @Nullable MerkleRange added;

    /** Whether the next event to read is up to this index, or the last one may be removed. */
    boolean isBefore(long index) {
      return index > 0 && (last == null || last.index() <= index);
    }

    /** Whether the last event read is still in its place: false after a cut or a fork. */
    boolean isAnchored() {
      return last == null || stored(last.index(), last.digest()).isPresent();
    }

    private Optional<Leaf> stored(long index, byte[] digest) {
      return journal.eventsAfter(index - 1, 1).stream()
          .map(row -> Leaf.of(row, Digest.sha256()))
          .filter(leaf -> leaf.index() == index && Arrays.equals(leaf.digest(), digest))
          .findFirst();
    }

    /** Reads until the tree has this size, or the feed ends. */
    void readUpTo(long size) throws IOException {
      while (roots.size() < size && !roots.isRefuted()) {
        // INVARIANT: earlier checkpoints are compared with the store, not with shared pages.
        Leaf leaf = roots.size() < file.size() ? feed.next() : feed.next(journal::follow);
        if (leaf == null) {
          return;
        }
        roots.add(leaf);
        last = leaf;
        if (added != null) {
          added.addLeaf(leaf.bytes());
        }
        if (roots.size() > file.size()) {
          names.add(leaf);
        }
      }
      feed.skipTo(last == null ? after : last.index());
    }

    /** Brings the tree as far as that of the source; false if the node must read on itself. */
    boolean follow(TreeSource source) throws IOException {
      // INVARIANT: only the feed itself can confirm the node's earlier checkpoints.
      readUpTo(file.size());
      Optional<List<TreeStep>> offered =
          roots.unmet().isPresent() ? Optional.empty() : source.stepsFrom(roots.size());
      for (TreeStep step : offered.orElse(List.of())) {
        if (step.continues(roots.subtrees())) {
          stored(step.lastIndex(), step.lastDigest()).ifPresent(end -> skip(step, end));
        }
        readUpTo(step.size());
        if (!step.endsAt(roots.size(), roots.root())) {
          return false;
        }
      }
      return offered.isPresent();
    }

    /** Counts a round of following; true if the source has stalled, or advances too slowly. */
    boolean staysBehind() {
      if ((last == null ? after : last.index()) < awaitedIndex) {
        return ++lateRounds >= MAX_LATE_ROUNDS;
      }
      awaitedIndex = journal.lastStoredIndex();
      lateRounds = 0;
      return false;
    }

    private void skip(TreeStep step, Leaf end) {
      step.subtrees().forEach(roots::add);
      last = end;
      added = null;
      feed.skipTo(end.index());
    }

    /** Ends a round that has read to this leaf. */
    TreeStep step(Leaf end) {
      List<MerkleRange.Subtree> subtrees = added == null ? List.of() : added.subtrees();
      added = new MerkleRange(roots.size());
      return new TreeStep(subtrees, roots.size(), roots.root().bytes(), end.index(), end.digest());
    }
  }

  /** Reads the checkpoints in a node's directory. */
  public CheckpointSigner(
      SealedJournal journal,
      Supplier<FleetTrust> trust,
      Path node,
      NodeKey key,
      InstantSource clock) {
    this.journal = journal;
    this.trust = trust;
    this.node = node;
    this.key = key;
    this.clock = clock;
    try {
      file = CheckpointFile.read(node);
    } catch (IOException e) {
      raise(String.valueOf(e.getMessage()));
    }
  }

  /** One round: signs a checkpoint if the feed has grown, and otherwise writes nothing. */
  public void sign() throws IOException {
    sign(TreeSource.NONE);
  }

  /** One round that goes only as far as the source has read, if that has an answer. */
  public void sign(TreeSource source) throws IOException {
    if (!alarm.isEmpty()) {
      return;
    }
    Optional<TreeStep> step = Optional.empty();
    try (journal) {
      step = signOn(journal.seals(), source);
    } finally {
      step.ifPresentOrElse(whole -> steps.complete(whole, clock.instant()), steps::withdraw);
    }
  }

  /** Returns the round's step if it has read the feed to its end, and all of that is signed. */
  private Optional<TreeStep> signOn(SealLog.State seals, TreeSource source) throws IOException {
    if (!seals.seals().isEmpty() && seals.sealedIndex() != checkedSeal) {
      if (!seals.seals().getLast().signedIn(trust.get())) {
        raise("no node of this fleet has signed the seal of " + seals.seals().getLast().name());
        return Optional.empty();
      }
      checkedSeal = seals.sealedIndex();
    }
    if (scan == null || doubted || scan.isBefore(seals.sealedIndex()) || !scan.isAnchored()) {
      doubted = false;
      scan = new Scan();
    }
    Scan current = scan;
    if (current.namesAfter < seals.sealedIndex() && current.roots.size() <= file.size()) {
      current.names.dropThrough(seals.sealedIndex());
      current.namesAfter = seals.sealedIndex();
    }
    boolean reads = !current.follow(source) || current.staysBehind();
    if (reads) {
      current.readUpTo(Long.MAX_VALUE);
    }
    Optional<Checkpoint> unmet = current.roots.unmet();
    if (unmet.isPresent()) {
      Fault fault =
          EventNames.firstDifference(node, journal, current.after, unmet.get().last().index())
              .or(current.roots::fault)
              .orElseThrow();
      raise("the event log does not extend the checkpoint of %s: %s".formatted(unmet.get(), fault));
    } else if (current.last != null && current.roots.size() > file.size()) {
      // INVARIANT: a crash must not be able to take back an event that was signed.
      journal.awaitDurable();
      if (current.isAnchored()) {
        keep(current, current.last);
      }
    }
    return Optional.ofNullable(current.last)
        .filter(_ -> reads && alarm.isEmpty() && current.roots.size() == file.size())
        .map(current::step);
  }

  private void keep(Scan current, Leaf last) throws IOException {
    Checkpoint checkpoint =
        new Checkpoint(
            key.signer().node(),
            current.roots.size(),
            current.roots.root(),
            last.name(),
            clock.instant(),
            file.restored());
    CheckpointFile next =
        file.plus(
            new CheckpointFile.Signed(checkpoint, checkpoint.signedBy(key)), current.names.flush());
    // INVARIANT: on disk before anybody sees it, or a restart could sign a conflicting one.
    next.write(node);
    file = next;
  }

  private void raise(String reason) {
    alarm = Verdict.printable(reason);
    LOG.error("audit alarm, this node signs no more checkpoints: {}", alarm);
  }

  /** Makes the next round compare the whole feed again. */
  public void doubt() {
    doubted = true;
  }

  /** This node as a source for others, while its last round is not older than this. */
  public TreeSource asSource(Duration maxAge) {
    return leaves -> steps.from(leaves, clock.instant(), maxAge);
  }

  /** The node's checkpoints and its alarm. */
  public NodeCheckpoints checkpoints() {
    return file.shown(key, alarm);
  }

  /** The number of events that the latest checkpoint covers. */
  public long signedEvents() {
    return file.size();
  }
}
