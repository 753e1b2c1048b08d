package io.mycelium.persistence;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The steps of copying a journal that are the same for all stores. */
public final class JournalCopies {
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

  /** Copies each entity's latest snapshot, unless the target lacks the events that it covers. */
  public static void snapshots(
      JournalStore source, JournalStore target, Consumer<String> progress) {
    forEachId(
        after -> target.reader().persistenceIds("", after, PAGE),
        id -> {
          progress.accept("copying snapshots, at " + id);
          source
              .snapshots()
              .latest(id, SnapshotSelectionCriteria.latest())
              .filter(snapshot -> snapshot.metadata().sequenceNr() <= target.events().highest(id))
              .ifPresent(target.snapshots()::save);
        });
  }
}
