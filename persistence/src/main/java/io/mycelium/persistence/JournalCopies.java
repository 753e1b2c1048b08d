package io.mycelium.persistence;

import io.mycelium.actors.event.StoredSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The steps of copying a journal that are the same for all stores. */
public final class JournalCopies {
  /** Why a copy of a running fleet's journal has failed. */
  public static final String REMOVED_MEANWHILE =
      "sealed events were removed from the journal while it was copied; repeat the command";

  private static final int PAGE = 500;

  private JournalCopies() {}

  /**
   * Passes every id of a list to the action; {@code pageAfter} reads the page that follows an id.
   */
  public static void forEachId(Function<String, List<String>> pageAfter, Consumer<String> action) {
    for (List<String> ids = pageAfter.apply("");
        !ids.isEmpty();
        ids = pageAfter.apply(ids.getLast())) {
      ids.forEach(action);
    }
  }

  /** Passes every stub to the action. */
  public static void forEachStub(JournalReader journal, Consumer<Stub> action) {
    for (List<Stub> stubs = journal.stubs("", "", PAGE);
        !stubs.isEmpty();
        stubs = journal.stubs("", stubs.getLast().persistenceId(), PAGE)) {
      stubs.forEach(action);
    }
  }

  /**
   * Copies each entity's base, and its latest snapshot unless the target lacks the events that it
   * covers.
   *
   * @throws IllegalStateException if the source has removed events that the target needs
   */
  public static void snapshots(
      JournalStore source, JournalStore target, Consumer<String> progress) {
    forEachId(
        after -> target.reader().persistenceIds("", after, PAGE),
        id -> {
          progress.accept("copying snapshots, at " + id);
          source.reader().base(id).ifPresent(base -> copy(base, target));
          source
              .snapshots()
              .latest(id, SnapshotSelectionCriteria.latest())
              .filter(snapshot -> snapshot.metadata().sequenceNr() <= target.events().highest(id))
              .ifPresent(target.snapshots()::save);
        });
  }

  private static void copy(StoredSnapshot base, JournalStore target) {
    long number = base.sequenceNr();
    if (target.reader().events(base.persistenceId(), number, number, 1).isEmpty()) {
      throw new IllegalStateException(REMOVED_MEANWHILE);
    }
    target.removal().trim(base, number);
  }
}
