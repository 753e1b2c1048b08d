package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Copies the oldest events that are not sealed yet into signed files, and records each file in the
 * {@link SealLog}. It removes nothing, so a run that stops at any point can be repeated.
 */
public final class LogSealer {
  /** A file ends after this many bytes of events. */
  public static final long FILE_BYTES = 64L << 20;

  /** An event further in the future was written under a wrong clock, and holds nothing back. */
  private static final Duration MAX_SKEW = Duration.ofDays(1);

  private final JournalProof log;
  private final EventStore events;
  private final long fileBytes;

  /** Takes over sealed files. */
  public interface Keeper {
    /** The path at which the next file is written; a file there is a leftover. */
    Path draft() throws IOException;

    /** Returns when the draft is durable in its place. */
    void keep(Path draft, Seal seal) throws IOException;
  }

  /** A file is missing or damaged, and can't be written again. */
  public static final class LostFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;

    private LostFileException(Seal seal, Throwable cause) {
      super(
          "the sealed file %s is missing or damaged, and the journal no longer has all its events"
              .formatted(seal.name()),
          cause);
      this.file = seal.name();
    }

    /** The name of the file. */
    public String file() {
      return file;
    }
  }

  /** A sealer of one log; {@code events} writes to its store. */
  public LogSealer(JournalProof log, EventStore events, long fileBytes) {
    this.log = log;
    this.events = events;
    this.fileBytes = fileBytes;
  }

  /** Whether the first event that waits to be sealed, other than a seal, is before a time. */
  public boolean hasEventBefore(Instant time) {
    Instant future = log.clock().instant().plus(MAX_SKEW);
    FeedCursor feed = new FeedCursor(log.store(), log.seals().current().sealedIndex());
    for (Leaf leaf = feed.next(); leaf != null; leaf = feed.next()) {
      StoredRow row = leaf.row();
      if (row != null && !row.persistenceId().equals(SealLog.ID) && timeOf(row).isBefore(future)) {
        return timeOf(row).isBefore(time);
      }
    }
    return false;
  }

  private static Instant timeOf(StoredRow row) {
    return row.envelope().time().wall();
  }

  /**
   * Seals the feed up to its first event that is not before a time, as far as checkpoints prove it.
   *
   * @throws AuditException if the log is not intact
   */
  public void sealBefore(Instant time, Keeper keeper, Consumer<Seal> progress) throws IOException {
    SealLog.State state = log.seals().current();
    Optional<Seal> previous = state.upTo(Long.MAX_VALUE, log.trust());
    if (previous.map(Seal::lastIndex).orElse(0L) != state.sealedIndex()) {
      throw notIntact("no node of this fleet has signed the last seal");
    }
    for (SealedRange range : provenRanges(previous, time)) {
      Path draft = keeper.draft();
      try {
        Seal seal = write(draft, previous, range);
        keeper.keep(draft, seal);
        state = log.seals().append(state, seal, events, log.clock().instant());
        previous = Optional.of(seal);
        if (state.sealedIndex() != seal.lastIndex()) {
          return;
        }
        progress.accept(seal);
      } finally {
        Files.deleteIfExists(draft);
      }
    }
  }

  /**
   * Seals again the ranges that are not freed yet, and whose files are missing or damaged, as after
   * a restore. The last seal is repeated, so that the log still ends with it.
   *
   * @param isGivenUp whether the operator accepts the loss of a file that can't be written again
   * @return whether a file was written
   * @throws LostFileException if the journal no longer has all events of such a file
   */
  public boolean replaceLost(Keeper keeper, Predicate<Seal> isGivenUp) throws IOException {
    SealLog.State state = log.seals().current();
    boolean isReplaced = false;
    Optional<Seal> previous = Optional.empty();
    for (Seal seal : state.seals()) {
      if (seal.lastIndex() > state.freedIndex() && !log.sealed().hasWhole(seal)) {
        try {
          Seal again = replace(keeper, previous, seal);
          state = log.seals().append(state, again, events, log.clock().instant());
          if (again.lastIndex() < state.sealedIndex()) {
            state =
                log.seals().append(state, state.seals().getLast(), events, log.clock().instant());
          }
          isReplaced = true;
        } catch (LostFileException lost) {
          if (!isGivenUp.test(seal)) {
            throw lost;
          }
        }
      }
      previous = Optional.of(seal);
    }
    return isReplaced;
  }

  private Seal replace(Keeper keeper, Optional<Seal> previous, Seal seal) throws IOException {
    if (!seal.signedIn(log.trust())) {
      throw notIntact("no node of this fleet has signed the seal of " + seal.name());
    }
    Leaf last = Objects.requireNonNull(new FeedCursor(log.store(), seal.lastIndex() - 1).next());
    Path draft = keeper.draft();
    try {
      Seal again =
          write(
              draft, previous, new SealedRange(last.name(), seal.tree().subtrees(), seal.latest()));
      keeper.keep(draft, again);
      return again;
    } catch (AuditException changed) {
      // The removal has begun, so only the lost file has all events.
      throw new LostFileException(seal, changed);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Divides the old events into files, and reads on to a checkpoint that covers them. */
  private List<SealedRange> provenRanges(Optional<Seal> previous, Instant time) {
    RootCheck roots = new RootCheck(checkpoints(), previous);
    FeedCursor feed = new FeedCursor(log.store(), previous.map(Seal::lastIndex).orElse(0L));
    Instant future = log.clock().instant().plus(MAX_SKEW);
    Instant latest = previous.map(Seal::latest).orElse(Instant.EPOCH);
    List<SealedRange> ranges = new ArrayList<>();
    long bytes = fileBytes;
    long oldLeaves = 0;
    boolean isOld = true;
    for (Leaf leaf = feed.next(); leaf != null && !roots.isRefuted(); leaf = feed.next()) {
      roots.add(leaf);
      StoredRow row = leaf.row();
      Instant at = isOld && row != null ? timeOf(row) : Instant.MAX;
      if (row != null && at.isBefore(time)) {
        latest = at.isAfter(latest) ? at : latest;
        if (bytes < fileBytes) {
          ranges.removeLast();
        }
        bytes = (bytes < fileBytes ? bytes : 0) + row.bytes().length;
        ranges.add(new SealedRange(leaf.name(), roots.subtrees(), latest));
        oldLeaves = roots.size();
      }
      isOld &= at.isBefore(time) || at.isAfter(future);
      if (!isOld && roots.provenSize() >= oldLeaves) {
        return ranges;
      }
    }
    Optional<Fault> fault = roots.fault();
    if (fault.isPresent()) {
      throw notIntact(fault.get().toString());
    }
    return ranges.stream().filter(range -> range.tree().end() <= roots.provenSize()).toList();
  }

  private List<Checkpoint> checkpoints() {
    log.witnesses().signNow();
    List<Checkpoint> checkpoints = new ArrayList<>();
    for (NodeCheckpoints node : log.witnesses().collect().nodes()) {
      if (!node.alarm().isEmpty()) {
        throw notIntact(node.alarm());
      }
      checkpoints.addAll(node.verified(log.trust()).checkpoints());
    }
    return checkpoints;
  }

  private Seal write(Path draft, Optional<Seal> previous, SealedRange range) throws IOException {
    MerkleRange tree = previous.map(Seal::tree).orElseGet(() -> new MerkleRange(0));
    MessageDigest sha256 = Digest.sha256();
    long indexAt;
    Files.deleteIfExists(draft);
    try (OutputStream out =
        new DigestOutputStream(
            Files.newOutputStream(Files.createFile(draft, DurableFile.OWNER_ONLY)), sha256)) {
      ExportWriter writer = new ExportWriter(out, header(previous, range), List.of(), previous);
      FeedCursor feed = new FeedCursor(log.store(), previous.map(Seal::lastIndex).orElse(0L));
      NavigableMap<String, List<Integer>> offsets = new TreeMap<>();
      for (Leaf leaf = feed.next();
          leaf != null && leaf.index() <= range.last().index();
          leaf = feed.next()) {
        tree.addLeaf(leaf.bytes());
        StoredRow row = leaf.row();
        if (row == null) {
          writer.omit(leaf);
        } else {
          requireColumns(row, leaf);
          offsets
              .computeIfAbsent(row.persistenceId(), _ -> new ArrayList<>())
              .add(writer.include(row));
        }
      }
      if (!tree.root().equals(range.tree().root())) {
        throw notIntact("events up to index %d have just changed".formatted(range.last().index()));
      }
      indexAt = writer.index(offsets.values().stream().flatMap(List::stream).toList());
      writer.seal(log.key());
    }
    DurableFile.force(draft);
    StoredFile file = new StoredFile(Digest.ofRaw(sha256.digest()), Files.size(draft));
    return Seal.of(file, indexAt, range, log.key());
  }

  /** No checkpoint covers the columns, by which the file is searched. */
  private static void requireColumns(StoredRow row, Leaf leaf) {
    Envelope envelope = row.envelope();
    if (!envelope.persistenceId().equals(row.persistenceId())
        || envelope.sequenceNr() != row.sequenceNr()
        || !Arrays.equals(row.digest(), leaf.digest())) {
      throw notIntact("the columns of %s differ from its envelope".formatted(leaf.name()));
    }
  }

  /** The file gets a checkpoint at its last event, so that it verifies by itself. */
  private ExportHeader header(Optional<Seal> previous, SealedRange range) {
    NodeKey key = log.key();
    Instant now = log.clock().instant();
    MerkleRange tree = range.tree();
    Checkpoint end =
        new Checkpoint(
            key.signer().node(), tree.end(), tree.root(), range.last(), now, Instant.EPOCH);
    return new ExportHeader(
        log.trust(),
        now,
        new ExportHeader.Scope(
            previous.map(Seal::latest).orElse(Instant.EPOCH), range.latest(), true),
        List.of(new NodeCheckpoints(key.certificate(), "", List.of(end.signedBy(key)))),
        ExportAnnex.NONE);
  }

  private static AuditException notIntact(String why) {
    return new AuditException(
        Outcome.Reason.CONFLICT,
        "nothing is sealed, because the log is not intact: %s; see 'mycelium audit verify'"
            .formatted(Verdict.printable(why)));
  }
}
