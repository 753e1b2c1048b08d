package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Checks a store or an export: every hash chain, and the tree against every checkpoint. */
public final class Verifier {
  private static final int PROGRESS_EVERY = 1_024;
  private static final int MAX_TASK_HEADS = 20_000;

  private final FleetTrust trust;
  private final LongConsumer progress;
  private final List<String> notes = new ArrayList<>();
  private final ChainCheck chains;
  private final RootCheck roots;
  private @Nullable Fault fault;
  private long events;

  private Verifier(
      JournalReader journal, FleetTrust trust, List<NodeCheckpoints> nodes, LongConsumer progress) {
    this.trust = trust;
    this.progress = progress;
    this.chains = new ChainCheck(journal, MAX_TASK_HEADS);
    List<Checkpoint> checkpoints = new ArrayList<>();
    for (NodeCheckpoints each : nodes) {
      try {
        NodeCheckpoints.Verified node = each.verified(trust);
        checkpoints.addAll(node.checkpoints());
        if (!node.alarm().isEmpty()) {
          notes.add("alarm of node %s: %s".formatted(node.node().shortForm(), node.alarm()));
          if (node.checkpoints().isEmpty()) {
            fault = new Fault(null, "the checkpoints of a node can't be read: " + node.alarm());
          }
        }
      } catch (IllegalArgumentException e) {
        fault = new Fault(null, "a checkpoint is not genuine: " + e.getMessage());
      }
    }
    this.roots = new RootCheck(checkpoints);
    noteStart(checkpoints);
  }

  private void noteStart(List<Checkpoint> checkpoints) {
    notes.add(
        checkpoints.stream()
            .min(Comparator.comparing(Checkpoint::time))
            .map(
                first ->
                    ("the first checkpoint was signed at %s; for the %d events before it, a cut"
                            + " tail, a removed entity or a rewritten chain shows only if it"
                            + " happened since")
                        .formatted(first.time(), first.size()))
            .orElse(
                "no node has signed a checkpoint, as in a log of release 0.1.0: only the hash"
                    + " chains were checked, which can't show a cut tail, a removed entity or a"
                    + " rewritten chain"));
    checkpoints.stream()
        .map(Checkpoint::restored)
        .filter(Instant.EPOCH::isBefore)
        .max(Comparator.naturalOrder())
        .ifPresent(
            time ->
                notes.add(
                    "the fleet was restored from a backup at %s, and its checkpoints began anew"
                        .formatted(time)));
  }

  /**
   * Verifies an export.
   *
   * @throws AuditException if the file is no export, or is truncated
   */
  public static Verdict ofFile(Path path, LongConsumer progress) {
    try (ExportFile file = ExportFile.open(path)) {
      ExportHeader header = file.header();
      Verifier verifier =
          new Verifier(new ExportReader(file), header.trust(), header.nodes(), progress);
      Optional<Fault> unsealed = Optional.empty();
      try {
        unsealed = verifier.read(file);
      } catch (AuditException e) {
        verifier.fault = new Fault(null, String.valueOf(e.getMessage()));
      }
      verifier.notes.addAll(header.notes());
      return verifier.verdict(verifier.found().orElse(unsealed.orElse(null)));
    }
  }

  /** Reads to the first fault or the seal; returns what is wrong with the seal. */
  private Optional<Fault> read(ExportFile file) {
    MessageDigest sha256 = Digest.sha256();
    for (long offset = file.firstRecord(); fault == null; ) {
      switch (file.entry(offset)) {
        case ExportFile.Entry.Event(StoredRow row, long next) -> {
          add(Leaf.of(row, sha256));
          offset = next;
        }
        case ExportFile.Entry.Omitted(var subtree, long next) -> {
          if (!roots.add(subtree)) {
            fault = new Fault(null, "the digest at byte %d is out of place".formatted(offset));
          }
          offset = next;
        }
        case ExportFile.Entry.Seal seal -> {
          try {
            notes.add(
                "node %s wrote this file at %s"
                    .formatted(file.signer(seal).shortForm(), file.header().created()));
            return Optional.empty();
          } catch (IllegalArgumentException e) {
            return Optional.of(
                new Fault(null, "the file was changed after it was written: " + e.getMessage()));
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Verifies a store. The checkpoints must have been collected before.
   *
   * @param journal an {@link ArchivedJournal}, or the store alone to skip archived events
   */
  static Verdict ofStore(
      JournalReader journal, FleetTrust trust, Witnesses.Collected signed, LongConsumer progress) {
    Verifier verifier = new Verifier(journal, trust, signed.nodes(), progress);
    verifier.notes.addAll(signed.notes());
    FeedCursor feed = new FeedCursor(journal);
    long reached = 0;
    for (Leaf leaf = feed.next(); leaf != null && verifier.fault == null; leaf = feed.next()) {
      reached = leaf.index();
      if (leaf.row() == null && journal instanceof ArchivedJournal) {
        verifier.fault = new Fault(leaf.name(), "it was archived, and its archive lacks it");
      } else {
        verifier.add(leaf);
      }
    }
    Fault found = verifier.found().orElse(null);
    if (found != null) {
      long upTo =
          verifier.fault == null ? verifier.roots.unmet().orElseThrow().last().index() : reached;
      found = named(found, signed.directories(), journal, upTo);
    } else if (journal instanceof ArchivedJournal archived) {
      found = TaskStubs.firstWrong(archived, () -> progress.accept(verifier.events)).orElse(null);
    }
    return verifier.verdict(found);
  }

  /** The earliest event that a node knows to differ, which may precede the one that showed it. */
  private static Fault named(Fault found, List<Path> nodes, JournalReader journal, long upTo) {
    return nodes.stream()
        .flatMap(node -> EventNames.firstDifference(node, journal, upTo).stream())
        .findFirst()
        .orElse(found);
  }

  private void add(Leaf leaf) {
    StoredRow row = leaf.row();
    if (row != null) {
      fault = chains.add(row, leaf.digest()).orElse(null);
      if (++events % PROGRESS_EVERY == 0) {
        progress.accept(events);
      }
    }
    roots.add(leaf);
  }

  /** A broken chain comes first, because a root can't tell which event is wrong. */
  private Optional<Fault> found() {
    return Optional.ofNullable(fault).or(roots::fault);
  }

  private Verdict verdict(@Nullable Fault found) {
    long omitted = roots.size() - events;
    if (omitted > 0) {
      notes.add("%d events are left out; only their digests were checked".formatted(omitted));
    }
    return new Verdict(
        trust,
        events,
        omitted,
        found,
        roots.lastGood().orElse(null),
        roots.firstUnproven().orElse(null),
        notes);
  }
}
