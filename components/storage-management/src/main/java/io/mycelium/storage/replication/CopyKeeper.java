package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.ReplacedBlocks;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Keeps one other copy of a primary's volume: connects it, rebuilds it, or replaces its node. */
final class CopyKeeper implements Runnable {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration REBUILD_RETRY = Duration.ofSeconds(5);
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Duration REPLACE_AFTER = Duration.ofMinutes(5);

  private final Storage storage;
  private final Peers peers;
  private final Primary primary;
  private final Scrub scrub;
  private final VolumeRecord volume;
  private final NodeId node;
  private final CountDownLatch tried = new CountDownLatch(1);
  private Deadline replacement;
  private Deadline nextNote = Deadline.after(Duration.ZERO);
  private String noted = "";

  /** Whether the copy has blocks that can't be kept elsewhere, so that it must not be replaced. */
  private boolean lacksRoom;

  CopyKeeper(Storage storage, Primary primary, Scrub scrub, NodeId node) {
    this.storage = storage;
    this.peers = new Peers(storage);
    this.primary = primary;
    this.scrub = scrub;
    this.volume = primary.volume();
    this.node = node;
    this.replacement = Deadline.after(replaceAfter(storage));
  }

  static Duration replaceAfter(Storage storage) {
    return storage.context().configuration().duration("replace-after", REPLACE_AFTER);
  }

  /** A write before this has returned would put the copy out of date without need. */
  void awaitFirstAttempt() throws InterruptedException {
    var _ = tried.await(ANSWER_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
  }

  boolean hasTried() {
    return tried.getCount() == 0;
  }

  /** Returns when the epoch is over, or the node is to have no copy any more. */
  @Override
  public void run() {
    boolean hasMoved = false;
    try {
      while (primary.isOpen() && known().nodes().contains(node)) {
        try {
          connectAndKeep();
        } catch (IOException | VolumeException e) {
          // A copy that is merely away stays current until it misses a write.
          if (e instanceof VolumeException refusal && refusal.reason() == Reason.CONFLICT) {
            primary.markStale(node, Wire.textOf(e));
          }
          tried.countDown();
          note(
              primary.isCurrent(node)
                  ? "the copy on %s is not connected: %s".formatted(node, Wire.textOf(e))
                  : Primary.lossOf(node, Wire.textOf(e)));
          replaceIfDue();
        }
        Deadline.pause(RETRY);
      }
      primary.markStale(node, "it has moved");
      hasMoved = true;
    } catch (IOException | InterruptedException e) {
      // The epoch is over, or the slot unloads.
    } finally {
      tried.countDown();
      if (!hasMoved) {
        primary.close("its replication has stopped");
      }
    }
  }

  private Copies known() {
    return storage.volumes().known(volume.name()).orElse(volume).copies();
  }

  /** Returns when a current copy has lost its link. */
  private void connectAndKeep() throws IOException, InterruptedException {
    Map<String, Object> request = new HashMap<>(Peers.naming(volume));
    request.put("generation", primary.label().generation());
    ByteChannel stream = peers.open(node, Peers.COPY, request, Peers.NO_TIMEOUT);
    try (stream) {
      Fields answer;
      try (var _ = storage.context().timers().after(ANSWER_LIMIT, () -> Wire.close(stream))) {
        answer = Wire.receive(stream);
      }
      Link link = Link.over(stream, storage.context().executor());
      Label label = primary.label().at(answer.number("branch"), Peers.generation(node, answer));
      primary
          .repairs()
          .learn(node, Optional.of(answer.flag("checksums")).filter(_ -> answer.has("checksums")));
      boolean shouldBeEqual = primary.join(node, link, label);
      tried.countDown();
      boolean differs = !known().notes().difference().isEmpty();
      ReplacedBlocks replaced = new ReplacedBlocks(storage.files(), volume);
      // Either copy may be the damaged one, so neither is written over.
      long moved =
          shouldBeEqual || (differs && primary.isCurrent(node)) ? 0 : rebuild(link, replaced);
      String note =
          "the copy on %s is up to date; %d bytes were moved%s"
              .formatted(node, moved, hint(replaced));
      // A former copy is deleted once this one is current, unless the record has lost blocks.
      if (primary.repairs().hasLost()) {
        primary.settle(it -> it.with(primary.repairs().reportedIn(it, storage.clock().instant())));
      }
      primary.markCurrent(node, link, note);
      noted = note;
      if (shouldBeEqual || differs) {
        scrub.request();
      }
      link.awaitClosed();
      replacement = Deadline.after(replaceAfter(storage));
    }
  }

  private String hint(ReplacedBlocks replaced) {
    List<Integer> numbers = replaced.numbers();
    return numbers.isEmpty()
        ? ""
        : "; rebuilds have kept replaced blocks on %s, for 'mycelium volume recover --put-back' with the numbers %s"
            .formatted(storage.self(), numbers);
  }

  private long rebuild(Link link, ReplacedBlocks replaced)
      throws IOException, InterruptedException {
    nextNote = Deadline.after(RETRY.multipliedBy(2));
    Rebuild.Progress progress =
        done ->
            note(
                "rebuilding the copy on %s: %d %%"
                    .formatted(node, 100 * done / volume.sizeBytes()));
    var safeguard =
        new Rebuild.Safeguard(
            primary.missedBy(node),
            blocks -> keep(replaced, blocks),
            (offset, length) -> mend(link, offset, length));
    try {
      return scrub.comparing(node, link, it -> it.run(volume.sizeBytes(), safeguard, progress));
    } catch (IOException e) {
      link.close(Wire.textOf(e));
      // A full disk would otherwise have the whole volume read again every second.
      Deadline.pause(REBUILD_RETRY);
      throw new IOException(link.whyClosed(), e);
    } finally {
      lacksRoom = replaced.hasFailed();
    }
  }

  /** The record has the doubt before a block is replaced by one that may be damaged. */
  private void keep(ReplacedBlocks replaced, Map<Long, byte[]> blocks)
      throws IOException, InterruptedException {
    replaced.keep(blocks);
    String doubt =
        "a rebuild has replaced blocks on %s by ones that no checksum proves, as after a power loss during writes; 'mycelium volume recover %s --from %s --put-back %d' undoes that"
            .formatted(node, volume.name(), storage.self(), replaced.number());
    for (long offset : blocks.keySet()) {
      if (!known().damage().doubt().text().equals(doubt) && !primary.disk().isProven(offset)) {
        primary.settle(
            it -> it.with(it.damage().with(new Damage.Doubt(doubt, storage.clock().instant()))));
      }
    }
  }

  /** A copy without checksums would serve a lost page as if it were good. */
  private BitSet mend(Link link, long offset, int length) throws IOException, InterruptedException {
    Disk target = primary.repairs().diskOf(node, link);
    BitSet lost = primary.repairs().mendLocal(offset, length, Optional.of(target));
    if (!lost.isEmpty() && !target.hasChecksums()) {
      throw new IOException(
          "it can't take damaged blocks without checksums; update its node, or make room");
    }
    return lost;
  }

  private void note(String text) {
    if (!text.equals(noted) && nextNote.isOver()) {
      nextNote = Deadline.after(NOTE_INTERVAL);
      try {
        primary.update(
            it -> it.copies().staying().contains(node) ? it.with(it.copies().noting(text)) : it);
        noted = text;
      } catch (VolumeException e) {
        storage.context().log().debug("volume %s: %s".formatted(volume.name(), text));
      }
    }
  }

  private void replaceIfDue() throws IOException, InterruptedException {
    if (!replacement.isOver() || !primary.isOpen() || (lacksRoom && storage.isUp(node))) {
      return;
    }
    replacement = Deadline.after(NOTE_INTERVAL);
    // Two keepers must not choose the same node.
    synchronized (primary.placement()) {
      List<NodeId> taken = known().nodes();
      NodeId next;
      try {
        next = peers.withRoom(volume.name(), volume.sizeBytes(), taken).orElse(null);
      } catch (VolumeException storeIsAway) {
        return;
      }
      if (next == null) {
        return;
      }
      primary.markStale(node, "it has been away for too long");
      primary.settle(it -> it.replacing(node, next));
      Keepers.discard(storage, node, volume);
    }
  }
}
