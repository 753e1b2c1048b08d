package io.mycelium.audit.proof;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Compares a sealed file with its seal, and with the events of its range that the store retains. A
 * node does not read those at its start.
 */
public final class SealedCheck {
  private final JournalReader store;
  private final Map<String, Long> bases = new HashMap<>();

  /** The entities of which the store has retained an event so far. */
  private final Set<String> retained = new HashSet<>();

  /** A check of files in the order of the log. */
  public SealedCheck(JournalReader store) {
    this.store = store;
  }

  /** Whether a file has the content that its seal names. */
  public static boolean matches(Path file, Seal seal) {
    MessageDigest sha256 = Digest.sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256)) {
      in.transferTo(OutputStream.nullOutputStream());
      return Digest.ofRaw(sha256.digest()).equals(seal.digest());
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * The first difference, in words.
   *
   * @param file one that {@link #matches} the seal
   * @param previous the seal before, unless this is the first
   */
  public Optional<String> difference(Path file, Optional<Seal> previous, Seal seal) {
    return fault(file, previous, seal).map(Fault::toString);
  }

  Optional<Fault> fault(Path path, Optional<Seal> previous, Seal seal) {
    MerkleRange tree = previous.map(Seal::tree).orElseGet(() -> new MerkleRange(0));
    long before = tree.end();
    long skipped = 0;
    MessageDigest sha256 = Digest.sha256();
    Queue<StoredRow> stored = new ArrayDeque<>();
    long read = previous.map(Seal::lastIndex).orElse(0L);
    try (ExportFile file = ExportFile.open(path)) {
      for (long offset = file.firstRecord(); offset >= 0; ) {
        switch (file.entry(offset)) {
          case ExportFile.Entry.Omitted(var subtree, long next) -> {
            skipped += subtree.size();
            if (skipped > before && tree.fits(subtree.level())) {
              tree.add(subtree);
            }
            offset = next;
          }
          case ExportFile.Entry.Event(StoredRow row, long next) -> {
            tree.addLeaf(Leaf.of(row, sha256).bytes());
            if (stored.isEmpty() && read < seal.lastIndex()) {
              List<StoredRow> page = store.eventsAfter(read, FeedCursor.PAGE);
              stored.addAll(page);
              read = page.isEmpty() ? Long.MAX_VALUE : page.getLast().ordering();
            }
            Optional<Fault> fault = compare(row, stored);
            if (fault.isPresent()) {
              return fault;
            }
            offset = next;
          }
          case ExportFile.Entry.Seal _ -> offset = -1;
        }
      }
    }
    return tree.end() == seal.leaves() && tree.root().equals(seal.tree().root())
        ? Optional.empty()
        : Optional.of(new Fault(null, seal.name() + " has other events than its seal's tree"));
  }

  private Optional<Fault> compare(StoredRow sealed, Queue<StoredRow> stored) {
    StoredRow row = stored.peek();
    if (row == null || row.ordering() > sealed.ordering()) {
      return mayBeRemoved(sealed)
          ? Optional.empty()
          : Optional.of(
              new Fault(EventName.of(sealed), "it is sealed, and the journal has lost it"));
    }
    retained.add(stored.remove().persistenceId());
    return row.ordering() == sealed.ordering()
            && row.persistenceId().equals(sealed.persistenceId())
            && row.sequenceNr() == sealed.sequenceNr()
            && Arrays.equals(row.bytes(), sealed.bytes())
        ? Optional.empty()
        : Optional.of(new Fault(EventName.of(row), "it differs from the event that was sealed"));
  }

  /** The store is asked again before a fault is reported, since a removal may be under way. */
  private boolean mayBeRemoved(StoredRow row) {
    String id = row.persistenceId();
    if (Retained.ends(id) && !retained.contains(id)) {
      return true;
    }
    if (row.sequenceNr() >= bases.getOrDefault(id, 0L)) {
      bases.put(id, store.base(id).map(StoredSnapshot::sequenceNr).orElse(0L));
    }
    return (row.sequenceNr() > 1 && row.sequenceNr() < bases.getOrDefault(id, 0L))
        || (Retained.ends(id)
            && store.events(id, 1, 1, 1).stream().allMatch(it -> it.ordering() > row.ordering()));
  }
}
