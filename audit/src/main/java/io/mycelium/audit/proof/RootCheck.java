package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds the Merkle tree over the feed and compares its roots with checkpoints. */
final class RootCheck {
  /** Leaves room in the tree for all events that a file can hold after the omitted ones. */
  private static final long MAX_OMITTED_END = 1L << (MerkleRange.MAX_LEVEL - 1);

  private final MerkleRange tree;
  private final Deque<Checkpoint> ahead;
  private final Predicate<Checkpoint> count;
  private final Set<Long> sizes;
  private final Map<Long, Digest> roots = new HashMap<>();
  private @Nullable Checkpoint lastGood;
  private @Nullable Checkpoint refuted;
  private @Nullable EventName firstUnproven;

  RootCheck(List<Checkpoint> checkpoints, Optional<Seal> start) {
    this(checkpoints, start, _ -> true, Set.of());
  }

  /**
   * Compares the checkpoints that {@code count} accepts, and notes the roots at these sizes.
   *
   * @param start the tree goes on from this seal, and earlier checkpoints are not compared
   */
  RootCheck(
      List<Checkpoint> checkpoints,
      Optional<Seal> start,
      Predicate<Checkpoint> count,
      Set<Long> sizes) {
    this.count = count;
    this.sizes = sizes;
    tree = start.map(Seal::tree).orElseGet(() -> new MerkleRange(0));
    ahead =
        new ArrayDeque<>(
            checkpoints.stream()
                .filter(checkpoint -> checkpoint.size() >= tree.end())
                .sorted(Comparator.comparingLong(Checkpoint::size))
                .toList());
    if (start.isPresent()) {
      compare();
    }
  }

  void add(Leaf leaf) {
    if (firstUnproven == null) {
      firstUnproven = leaf.name();
    }
    tree.addLeaf(leaf.bytes());
    compare();
  }

  /** Adds events that are left out; false if the subtree can't stand here. */
  boolean add(MerkleRange.Subtree omitted) {
    if (!tree.fits(omitted.level()) || tree.end() + omitted.size() > MAX_OMITTED_END) {
      return false;
    }
    tree.add(omitted);
    compare();
    return true;
  }

  private void compare() {
    if (!sizes.isEmpty() && sizes.contains(tree.end())) {
      roots.put(tree.end(), tree.root());
    }
    while (refuted == null && !ahead.isEmpty() && ahead.element().size() <= tree.end()) {
      Checkpoint next = ahead.remove();
      if (!count.test(next)) {
        continue;
      }
      if (next.size() == tree.end() && next.root().equals(tree.root())) {
        lastGood = next;
        firstUnproven = null;
      } else {
        refuted = next;
      }
    }
  }

  long size() {
    return tree.end();
  }

  /** The size of the last good checkpoint. */
  long provenSize() {
    return lastGood == null ? 0 : lastGood.size();
  }

  List<MerkleRange.Subtree> subtrees() {
    return tree.subtrees();
  }

  Digest root() {
    return tree.root();
  }

  /** The root at one of the noted sizes; empty if the log is shorter, or hides it. */
  Optional<Digest> rootAt(long size) {
    return Optional.ofNullable(roots.get(size));
  }

  boolean isRefuted() {
    return refuted != null;
  }

  Optional<Checkpoint> lastGood() {
    return Optional.ofNullable(lastGood);
  }

  /** The first event after the last good checkpoint. */
  Optional<EventName> firstUnproven() {
    return Optional.ofNullable(firstUnproven);
  }

  /** The first checkpoint that is refuted or was not reached. */
  Optional<Checkpoint> unmet() {
    return Optional.ofNullable(refuted).or(() -> ahead.stream().filter(count).findFirst());
  }

  /** The fault, if any, once the whole feed was added. */
  Optional<Fault> fault() {
    return unmet().map(this::fault);
  }

  private Fault fault(Checkpoint unmet) {
    if (unmet.equals(refuted)) {
      return new Fault(
          firstUnproven,
          "this event, or one up to index %d, was changed, removed or added; the checkpoint of %s has another root"
              .formatted(unmet.last().index(), unmet));
    }
    return new Fault(
        unmet.last(),
        "this event or earlier ones are missing; the log has %d events, but there is a checkpoint of %s"
            .formatted(tree.end(), unmet));
  }
}
