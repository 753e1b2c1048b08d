package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs one node's checkpoints; each round reads only new events. If the feed does not extend what
 * the node has signed, it raises an alarm and signs nothing more.
 *
 * <p>After a start, the whole feed is compared with the node's earlier checkpoints. The first round
 * does that for a short feed, or without a {@link SignedTree}; otherwise {@link #recheck} does it
 * in steps.
 *
 * <p>Only one thread at a time may call {@link #sign} and {@link #recheck}.
 */
public final class CheckpointSigner {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSigner.class);

  /** The fewest events that one step of the comparison reads. */
  private static final long MIN_STEP = 20_000;

  private static final long EVENTS_A_SECOND = 2_000;

  private final JournalReader journal;
  private final Path node;
  private final NodeKey key;
  private final InstantSource clock;
  private final long step;
  private volatile CheckpointFile file = CheckpointFile.EMPTY;
  private volatile String alarm = "";
  private volatile boolean doubted;
  private @Nullable Scan scan;

  /** The pass over the events that {@link #scan} has skipped, until it has met all checkpoints. */
  private @Nullable Scan skipped;

  /** One pass over the feed, continued in each round. */
  private final class Scan {
    private final FeedCursor feed;
    private final RootCheck roots;
    private final EventNames names = new EventNames(node, file.namesLength());
    private @Nullable Leaf last;

    Scan() {
      feed = new FeedCursor(journal);
      roots = new RootCheck(file.checkpoints());
    }

    Scan(SignedTree tree) {
      feed = new FeedCursor(journal, tree.last().index());
      roots = new RootCheck(List.of());
      last = tree.last();
      for (MerkleRange.Subtree subtree : tree.subtrees()) {
        var _ = roots.add(subtree);
      }
    }

    /** Whether the last event read is still in its place: false after a cut or a fork. */
    boolean isAnchored() {
      if (last == null) {
        return true;
      }
      List<StoredRow> rows = journal.eventsAfter(last.index() - 1, 1);
      return !rows.isEmpty()
          && Arrays.equals(Leaf.of(rows.getFirst(), Digest.sha256()).bytes(), last.bytes());
    }

    void readOn() throws IOException {
      for (Leaf leaf = feed.next(); leaf != null && !roots.isRefuted(); leaf = feed.next()) {
        roots.add(leaf);
        last = leaf;
        if (roots.size() > file.size()) {
          names.add(leaf);
        }
      }
    }
  }

  /** Reads the checkpoints in a node's directory; {@code interval} is the time between rounds. */
  public CheckpointSigner(
      JournalReader journal, Path node, NodeKey key, InstantSource clock, Duration interval) {
    this(journal, node, key, clock, step(interval));
  }

  CheckpointSigner(JournalReader journal, Path node, NodeKey key, InstantSource clock, long step) {
    this.step = step;
    this.journal = journal;
    this.node = node;
    this.key = key;
    this.clock = clock;
    try {
      file = CheckpointFile.read(node);
    } catch (IOException e) {
      raise(String.valueOf(e.getMessage()));
    }
  }

  /** Rare rounds take larger steps, so that they do not put off an alarm. */
  static long step(Duration interval) {
    return Math.max(MIN_STEP, interval.toSeconds() * EVENTS_A_SECOND);
  }

  /** One round: signs a checkpoint if the feed has grown, and otherwise writes nothing. */
  public void sign() throws IOException {
    if (!alarm.isEmpty()) {
      return;
    }
    if (scan == null && file.size() > step) {
      scan = SignedTree.read(node, file.checkpoints().getLast()).map(Scan::new).orElse(null);
      skipped = scan == null ? null : new Scan();
    }
    if (scan == null || doubted || !scan.isAnchored()) {
      doubted = false;
      skipped = null;
      scan = new Scan();
      // INVARIANT: a restart must neither skip this comparison nor end an alarm that it raises.
      Files.deleteIfExists(node.resolve(SignedTree.NAME));
    }
    Scan current = scan;
    current.readOn();
    Optional<Checkpoint> unmet = current.roots.unmet();
    if (unmet.isPresent()) {
      Fault fault =
          EventNames.firstDifference(node, journal, unmet.get().last().index())
              .or(current.roots::fault)
              .orElseThrow();
      raise("the event log does not extend the checkpoint of %s: %s".formatted(unmet.get(), fault));
    } else if (current.last != null && current.roots.size() > file.size()) {
      // INVARIANT: a crash must not be able to take back an event that was signed.
      journal.awaitDurable();
      if (current.isAnchored()) {
        keep(current, current.last);
      }
    } else if (current.last != null && Files.notExists(node.resolve(SignedTree.NAME))) {
      new SignedTree(current.roots.subtrees(), current.last).write(node);
    }
  }

  /** One step of the comparison after a start. A difference makes it begin anew, in one piece. */
  public void recheck() throws IOException {
    Scan current = skipped;
    if (current == null) {
      return;
    }
    for (long read = 0; read < step && current.roots.unmet().isPresent(); read++) {
      Leaf leaf = current.feed.next();
      if (leaf == null || current.roots.isRefuted()) {
        doubt();
        sign();
        return;
      }
      current.roots.add(leaf);
    }
    if (current.roots.unmet().isEmpty()) {
      skipped = null;
    }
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
    new SignedTree(current.roots.subtrees(), last).write(node);
  }

  private void raise(String reason) {
    alarm = Verdict.printable(reason);
    LOG.error("audit alarm, this node signs no more checkpoints: {}", alarm);
  }

  /** Makes the next round compare the whole feed again. */
  public void doubt() {
    doubted = true;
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
