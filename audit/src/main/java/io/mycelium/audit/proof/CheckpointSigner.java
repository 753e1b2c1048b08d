package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Path;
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
 * <p>Only one thread at a time may call {@link #sign}.
 */
public final class CheckpointSigner {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSigner.class);

  private final SealedJournal journal;
  private final Supplier<FleetTrust> trust;
  private final Path node;
  private final NodeKey key;
  private final InstantSource clock;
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

    /** Whether the next event to read is up to this index, or the last one may be removed. */
    boolean isBefore(long index) {
      return index > 0 && (last == null || last.index() <= index);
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
    if (!alarm.isEmpty()) {
      return;
    }
    try (journal) {
      signOn(journal.seals());
    }
  }

  private void signOn(SealLog.State seals) throws IOException {
    if (!seals.seals().isEmpty() && seals.sealedIndex() != checkedSeal) {
      if (!seals.seals().getLast().signedIn(trust.get())) {
        raise("no node of this fleet has signed the seal of " + seals.seals().getLast().name());
        return;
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
    current.readOn();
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

  /** The node's checkpoints and its alarm. */
  public NodeCheckpoints checkpoints() {
    return file.shown(key, alarm);
  }

  /** The number of events that the latest checkpoint covers. */
  public long signedEvents() {
    return file.size();
  }
}
