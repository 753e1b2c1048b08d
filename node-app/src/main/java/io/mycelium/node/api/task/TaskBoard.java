package io.mycelium.node.api.task;

import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.saved.MemoryView;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The view that serves the task list. Once it has been asked, it stays in memory. */
public final class TaskBoard extends MemoryView<TaskIndex> {
  /** A query saves the list if it is this many events ahead of its copy. */
  private static final int SAVE_EVERY = 50_000;

  private static final int BYTES_OF_TASK = 300;

  private final JournalReader journal;
  private final SealLog seals;
  private final ViewSettings settings;
  private final InstantSource clock;

  /** A view of this journal; see {@link SavedFile} for its copy and the basis. */
  public TaskBoard(
      JournalReader journal,
      ViewSettings settings,
      Path copy,
      Supplier<String> basis,
      InstantSource clock) {
    super(
        new SavedFile(copy, journal, () -> settings + basis.get()),
        clock,
        ChronoUnit.FOREVER.getDuration());
    this.journal = journal;
    this.seals = new SealLog(journal);
    this.settings = settings;
    this.clock = clock;
  }

  TaskIndex.Page page(ListQuery query) {
    return current(index -> index.page(query));
  }

  /** The listed tasks that pass a test, oldest first. */
  public List<TaskLine> select(Predicate<TaskLine> test) {
    return current(index -> index.all().stream().filter(test).toList());
  }

  /**
   * The number of tasks in each state that pass the other filters of a query. Those that have left
   * its node count as {@code moved}.
   */
  public Map<String, Long> countsByState(ListQuery query) {
    return current(
        index ->
            index.all().stream()
                .filter(line -> TaskIndex.passes(line, "", query))
                .collect(
                    Collectors.groupingBy(
                        line -> TaskIndex.isElsewhere(line, query) ? "moved" : line.state(),
                        Collectors.counting())));
  }

  /** Replays one task from its own events, whether or not the list still includes it. */
  public Optional<TaskLine> read(String task) {
    return EntityClient.reading(() -> TaskLine.replay(journal, task, Long.MAX_VALUE));
  }

  private <T> T current(Function<TaskIndex, T> answer) {
    return EntityClient.reading(
        () ->
            query(
                reader -> {
                  reader.readToEnd(() -> {});
                  reader.content().dropSealed(seals.current());
                  saveIfAhead(SAVE_EVERY);
                  return answer.apply(reader.content());
                }));
  }

  @Override
  public long heapBytes() {
    return (long) settings.maxFinished() * BYTES_OF_TASK + TaskIndex.MAX_REASON_CHARS;
  }

  @Override
  protected TaskIndex empty() {
    return new TaskIndex(journal, settings, clock);
  }

  @Override
  protected TaskIndex load(SavedInput in) {
    return empty().read(in);
  }
}
