package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.task.ArchivedTask;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A store together with the events that were moved into archive files, as if they were still in it.
 * The tasks of a {@link #missing} archive are left out. Closing leaves the store open.
 */
public final class ArchivedJournal implements JournalReader, ReusedIds {
  private final JournalReader store;
  private final Path folder;
  private final ArchiveLog log;
  private final Map<String, Span> archives = new LinkedHashMap<>();
  private final Map<String, ExportReader> open = new HashMap<>();

  /** The first and the last index in an archive. */
  private record Span(long first, long last) {}

  /** A reader of a store and the folder of its archives. */
  public ArchivedJournal(JournalReader store, Path folder) {
    this.store = store;
    this.folder = folder;
    this.log = new ArchiveLog(store);
  }

  @Override
  public void resolveAsOf(Instant time) {
    if (store instanceof ReusedIds ids) {
      ids.resolveAsOf(time);
    }
  }

  /** The archives that the store names and the folder lacks. */
  public synchronized List<Path> missing() {
    refresh();
    return archives.keySet().stream().map(folder::resolve).filter(Files::notExists).toList();
  }

  /** A text that changes when tasks leave the store, and when an archive goes or comes back. */
  public synchronized String revision() {
    List<Path> missing = missing();
    // Events are deleted after their archive is recorded, in the order in which their tasks ended.
    List<Boolean> moved =
        archives.values().stream()
            .map(
                span ->
                    store.eventsAfter(span.last() - 1, 1).stream()
                        .noneMatch(row -> row.ordering() == span.last()))
            .toList();
    return "%s %s %s".formatted(archives, moved, missing.stream().map(Path::getFileName).toList());
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    List<StoredRow> stored = store.events(persistenceId, from, to, limit);
    if (!stored.isEmpty() || !persistenceId.startsWith(TaskRows.PREFIX)) {
      return stored;
    }
    return store
        .stub(persistenceId)
        .flatMap(this::archiveOf)
        .map(archive -> archive.events(persistenceId, from, to, limit))
        .orElse(stored);
  }

  @Override
  public Optional<StoredSnapshot> base(String persistenceId) {
    return store.base(persistenceId);
  }

  @Override
  public Optional<StoredRow> before(StoredRow row) {
    return store.before(row).or(() -> JournalReader.super.before(row));
  }

  Optional<ExportReader> archiveOf(Stub stub) {
    return reader(ArchivedTask.CODEC.decode(Envelope.decode(stub.bytes()).payload()).file());
  }

  /** The archives that are in the folder. */
  synchronized List<ExportReader> readers() {
    refresh();
    return List.copyOf(archives.keySet()).stream().flatMap(file -> reader(file).stream()).toList();
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return read(store::eventsAfter, ordering, idPrefix, limit);
  }

  @Override
  public List<StoredRow> follow(long ordering, String idPrefix, int limit) {
    return read(store::follow, ordering, idPrefix, limit);
  }

  private List<StoredRow> read(Feed feed, long ordering, String idPrefix, int limit) {
    List<StoredRow> stored = feed.after(ordering, idPrefix, limit);
    boolean tasks = TaskRows.PREFIX.startsWith(idPrefix) || idPrefix.startsWith(TaskRows.PREFIX);
    return tasks ? withArchived(stored, ordering, idPrefix, limit) : stored;
  }

  private synchronized List<StoredRow> withArchived(
      List<StoredRow> stored, long after, String idPrefix, int limit) {
    // INVARIANT: after the store was read. An archive is recorded before its events are deleted.
    refresh();
    NavigableMap<Long, StoredRow> page = new TreeMap<>();
    stored.forEach(row -> page.put(row.ordering(), row));
    archives.forEach(
        (file, span) -> {
          if (span.last() > after && (page.size() < limit || span.first() < page.lastKey())) {
            reader(file).stream()
                .flatMap(archive -> archive.eventsAfter(after, idPrefix, limit).stream())
                .filter(row -> row.persistenceId().startsWith(TaskRows.PREFIX))
                .forEach(row -> page.putIfAbsent(row.ordering(), row));
            while (page.size() > limit) {
              page.pollLastEntry();
            }
          }
        });
    return List.copyOf(page.values());
  }

  private void refresh() {
    for (ArchiveLog.Part part : log.newParts()) {
      archives.merge(
          part.file(),
          new Span(part.firstIndex(), part.lastIndex()),
          (earlier, later) -> new Span(earlier.first(), later.last()));
    }
  }

  private synchronized Optional<ExportReader> reader(String file) {
    if (!archives.containsKey(file)) {
      refresh();
    }
    return archives.containsKey(file) && Files.exists(folder.resolve(file))
        ? Optional.of(open.computeIfAbsent(file, name -> ExportReader.open(folder.resolve(name))))
        : Optional.empty();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    // The store first: a task that is archived meanwhile is then in both lists, not in neither.
    SortedSet<String> ids = new TreeSet<>(store.persistenceIds(prefix, after, limit));
    store.stubs(prefix, after, limit).forEach(stub -> ids.add(stub.persistenceId()));
    return ids.stream().limit(limit).toList();
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return store.stub(persistenceId);
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return store.stubs(prefix, after, limit);
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return store.openIds(prefix, after, limit);
  }

  @Override
  public void check() {
    store.check();
  }

  @Override
  public long nanos() {
    return store.nanos();
  }

  @Override
  public synchronized void close() {
    open.values().forEach(ExportReader::close);
    open.clear();
  }
}
