package io.mycelium.node.reference;

import io.mycelium.audit.saved.MemoryView;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.StoredRow;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** The saved view that leads from files to the tasks and jobs whose events name them. */
public final class FileIndex extends MemoryView<FileMentions> {
  /** These take 32 MB. Later events are read anew by each search. */
  private static final int MAX_MENTIONS = 2_000_000;

  private static final int SAVE_EVERY = 10_000;
  private static final int PAGE = 500;
  private static final Duration IDLE = Duration.ofMinutes(5);

  private final SavedFile copy;
  private final Function<StoredFile, byte[]> lists;
  private final int capacity;

  /** An index of the copy's journal, which reads nothing until it is searched or saved. */
  public FileIndex(SavedFile copy, Function<StoredFile, byte[]> lists, InstantSource clock) {
    this(copy, lists, clock, MAX_MENTIONS);
  }

  FileIndex(SavedFile copy, Function<StoredFile, byte[]> lists, InstantSource clock, int capacity) {
    super(copy, clock, IDLE);
    this.copy = copy;
    this.lists = lists;
    this.capacity = capacity;
  }

  /** Visits the index of each event that names some of the files, with those files. Blocks. */
  void search(Set<Digest> files, ObjLongConsumer<Set<Digest>> visitor, Runnable afterEvent) {
    FileMentions.Search search = new FileMentions.Search(files, visitor);
    long after =
        query(
            reader -> {
              reader.readToEnd(afterEvent);
              saveIfAhead(SAVE_EVERY);
              reader.content().scan(search);
              return reader.content().fullAt();
            });
    while (after > 0) {
      List<StoredRow> page = copy.journal().eventsAfter(after, PAGE);
      FileMentions further = new FileMentions(lists, Integer.MAX_VALUE);
      for (StoredRow row : page) {
        further.add(row);
        afterEvent.run();
      }
      further.scan(search);
      after = page.size() < PAGE ? 0 : page.getLast().ordering();
    }
  }

  @Override
  public long heapBytes() {
    return (8 << 20) + 4 * copy.path().toFile().length();
  }

  @Override
  protected FileMentions empty() {
    return new FileMentions(lists, capacity);
  }

  @Override
  protected FileMentions load(SavedInput in) {
    return empty().read(in);
  }
}
