package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.SealEvent.Seal;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks a store or an export: every hash chain, and the tree against every checkpoint. */
public final class Verifier {
  private static final int PROGRESS_EVERY = 1_024;
  private static final int MAX_HEADS = 20_000;

  private final FleetTrust trust;
  private final LongConsumer progress;
  private final List<String> notes = new ArrayList<>();
  private final ChainCheck chains;
  private final LongSupplier sealedIndex;
  private final RootCheck roots;
  private final Demands demands;
  private final Revocations revocations;
  private final Set<NodeId> ignored = new TreeSet<>();
  private @Nullable Fault fault;
  private long events;
  private long sealed;

  /**
   * The events to verify.
   *
   * @param start the events up to this seal are left out
   * @param isPart whether the journal may lack the first events of an entity
   * @param sealedIndex the chains of sealed events are not checked again
   */
  record Source(
      JournalReader journal, Optional<Seal> start, boolean isPart, LongSupplier sealedIndex) {}

  private Verifier(
      Source source,
      FleetTrust trust,
      List<NodeCheckpoints> nodes,
      Demands demands,
      LongConsumer progress) {
    this.demands = demands;
    this.revocations = new Revocations(demands.revoked());
    this.trust = trust;
    this.progress = progress;
    this.chains = new ChainCheck(source.journal(), MAX_HEADS, source.isPart());
    this.sealedIndex = source.sealedIndex();
    this.sealed = sealedIndex.getAsLong();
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
    this.roots =
        new RootCheck(
            checkpoints,
            source.start(),
            this::counts,
            demands.witnessed().stream().map(Countersignature::size).collect(Collectors.toSet()));
    noteStart(checkpoints);
  }

  private boolean counts(Checkpoint checkpoint) {
    boolean allowed = revocations.allow(checkpoint.node(), checkpoint.time());
    if (!allowed) {
      ignored.add(checkpoint.node());
    }
    return allowed;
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
    return ofFile(path, Demands.NONE, progress);
  }

  /** Verifies an export against revocations and checkpoints that the reader knows. */
  public static Verdict ofFile(Path path, Demands demands, LongConsumer progress) {
    try (ExportFile file = ExportFile.open(path)) {
      ExportHeader header = file.header();
      Verifier verifier =
          new Verifier(
              new Source(
                  new ExportReader(file), Optional.empty(), header.scope().isPart(), () -> 0),
              header.trust(),
              header.nodes(),
              demands,
              progress);
      Optional<Fault> unsealed = Optional.empty();
      try {
        unsealed = verifier.read(file);
      } catch (AuditException e) {
        verifier.fault = new Fault(null, String.valueOf(e.getMessage()));
      }
      verifier.notes.addAll(header.notes());
      return verifier.verdict(
          verifier.found().orElse(unsealed.or(verifier::unwitnessed).orElse(null)));
    }
  }

  /** Reads to the first fault or the seal; returns the seal's fault, if any. */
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
            return sealedBy(file.signer(seal), file.header().created());
          } catch (IllegalArgumentException e) {
            return Optional.of(
                new Fault(null, "the file was changed after it was written: " + e.getMessage()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Fault> sealedBy(NodeId node, Instant created) {
    notes.add("node %s wrote this file at %s".formatted(node.shortForm(), created));
    if (!revocations.allow(node, created) || !revocations.allow(node, chains.latest())) {
      return Optional.of(
          new Fault(
              null,
              "the file is signed by node %s, whose key was revoked, and nothing shows that it is older than that"
                  .formatted(node.shortForm())));
    }
    if (revocations.name(node)) {
      notes.add("the key of that node was revoked later, and the file's date is that key's word");
    }
    return Optional.empty();
  }

  /** The first witness whose checkpoint the file does not extend. */
  private Optional<Fault> unwitnessed() {
    for (Countersignature seen : demands.witnessed()) {
      Optional<Digest> root = roots.rootAt(seen.size());
      String wrong;
      if (!trust.hasHad(seen.authority())) {
        wrong = "of another fleet, with the authority " + seen.authority();
      } else if (roots.size() < seen.size()) {
        wrong =
            "but this log has only %d: it was cut, restored from a backup, or exported earlier"
                .formatted(roots.size());
      } else if (root.isEmpty()) {
        wrong = "but this file leaves out the last of them; export the whole log";
      } else if (!root.get().equals(seen.root())) {
        wrong = "and this log has other ones: it was rewritten, or restored from a backup";
      } else {
        notes.add(
            "%s, and this log extends them by %d that it has not seen"
                .formatted(seen, roots.size() - seen.size()));
        continue;
      }
      return Optional.of(new Fault(null, seen + ", " + wrong));
    }
    return Optional.empty();
  }

  /**
   * Verifies a store. The checkpoints must have been collected before.
   *
   * @param source its journal is an {@link ArchivedJournal}, unless archived events are skipped
   * @param further finds another fault once the log is known to be intact
   */
  static Verdict ofStore(
      Source source,
      FleetTrust trust,
      Witnesses.Collected signed,
      LongConsumer progress,
      Function<Runnable, Optional<Fault>> further) {
    JournalReader journal = source.journal();
    Verifier verifier = new Verifier(source, trust, signed.nodes(), Demands.NONE, progress);
    verifier.notes.addAll(signed.notes());
    long after = source.start().map(Seal::lastIndex).orElse(0L);
    FeedCursor feed = new FeedCursor(journal, after);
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
      found = named(found, signed.directories(), journal, after, upTo);
    } else if (journal instanceof ArchivedJournal archived) {
      Runnable alive = () -> progress.accept(verifier.events);
      found = TaskStubs.firstWrong(archived, alive).or(() -> further.apply(alive)).orElse(null);
    }
    return verifier.verdict(found);
  }

  /** The earliest event that a node knows to differ, which may precede the one that showed it. */
  private static Fault named(
      Fault found, List<Path> nodes, JournalReader journal, long after, long upTo) {
    return nodes.stream()
        .flatMap(node -> EventNames.firstDifference(node, journal, after, upTo).stream())
        .findFirst()
        .orElse(found);
  }

  private void add(Leaf leaf) {
    StoredRow row = leaf.row();
    if (row != null) {
      fault = row.ordering() <= sealed ? null : chains.add(row, leaf.digest()).orElse(null);
      if (row.ordering() <= sealed || fault != null) {
        // The event before may have been removed meanwhile.
        sealed = fault == null ? sealed : sealedIndex.getAsLong();
        fault = row.ordering() <= sealed ? null : fault;
        chains.skip(row);
      }
      if (++events % PROGRESS_EVERY == 0) {
        progress.accept(events);
      }
      revocations.add(row);
    }
    roots.add(leaf);
  }

  /** A broken chain comes first, because a root can't tell which event is wrong. */
  private Optional<Fault> found() {
    return Optional.ofNullable(fault).or(roots::fault);
  }

  private Verdict verdict(@Nullable Fault found) {
    ignored.forEach(
        node ->
            notes.add(
                "the key of node %s was revoked, so its later checkpoints do not count"
                    .formatted(node.shortForm())));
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
        notes,
        chains.latest(),
        revocations.read());
  }
}
