package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.retention.Retained;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A store together with its sealed files, as if no event had been removed. The id of a removed
 * entity can be used again, so a read by id finds the latest entity that began by a given time.
 * Closing leaves the store open.
 */
public final class SealedJournal implements JournalReader, ReusedIds {
  private static final int MAX_OPEN = 32;
  private static final int MAX_ENTITIES = 256;

  private final JournalReader store;
  private final SealLog log;
  private final SealedFiles files;
  private Instant asOf;
  private final SequencedMap<Long, SealedFile> open = new LinkedHashMap<>();
  private final SequencedMap<String, Entity> entities = new LinkedHashMap<>();
  private final Set<String> unreadable = new TreeSet<>();

  /** The events of an entity in one file: their positions, and the first one's number. */
  private record Part(Seal seal, int from, int to, long firstNumber) {
    long lastNumber() {
      return firstNumber + to - from - 1;
    }
  }

  /** The sealed events of an entity, and whether the store has its later ones. */
  private record Entity(List<Part> parts, boolean goesOn) {}

  /** A reader that opens files as it needs them. */
  public SealedJournal(JournalReader store, SealLog log, SealedFiles files, Instant asOf) {
    this.store = store;
    this.log = log;
    this.files = files;
    this.asOf = asOf;
  }

  @Override
  public synchronized void resolveAsOf(Instant time) {
    asOf = time;
    entities.clear();
  }

  SealLog.State seals() {
    return log.current();
  }

  /** The {@link #lastIndex} of the store alone. */
  long lastStoredIndex() {
    return store.lastIndex();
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
    List<StoredRow> rows = new ArrayList<>();
    long after = ordering;
    SealLog.State known = log.current();
    while (true) {
      for (Seal seal : known.seals()) {
        if (seal.lastIndex() > after && rows.size() < limit) {
          rows.addAll(sealedAfter(seal, after, idPrefix, limit - rows.size()));
          after = seal.lastIndex();
        }
      }
      if (rows.size() == limit) {
        return rows;
      }
      List<StoredRow> stored = feed.after(after, idPrefix, limit - rows.size());
      // INVARIANT: after the store was read. A seal is recorded before its events are removed.
      known = log.current();
      if (known.sealedIndex() <= Math.max(0, after)) {
        rows.addAll(stored);
        return rows;
      }
    }
  }

  private synchronized List<StoredRow> sealedAfter(
      Seal seal, long after, String prefix, int limit) {
    return file(seal).eventsAfter(after, prefix, limit);
  }

  @Override
  public synchronized List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    if (Retained.isKeptWhole(persistenceId)) {
      return store.events(persistenceId, from, to, limit);
    }
    Entity entity = entities.computeIfAbsent(persistenceId, this::find);
    entities.putLast(persistenceId, entity);
    if (entities.size() > MAX_ENTITIES) {
      entities.pollFirstEntry();
    }
    List<StoredRow> rows = new ArrayList<>();
    long next = from;
    for (Part part : entity.parts()) {
      next = Math.max(next, part.firstNumber());
      for (; next <= Math.min(to, part.lastNumber()) && rows.size() < limit; next++) {
        rows.add(file(part.seal()).at(part.from() + (int) (next - part.firstNumber())));
      }
    }
    if (entity.goesOn() && next <= to && rows.size() < limit) {
      rows.addAll(store.events(persistenceId, next, to, limit - rows.size()));
    }
    return rows;
  }

  /** Goes back through the files to the entity's first event. No file has two with one id. */
  private Entity find(String id) {
    Optional<StoredRow> stored = store.events(id, 1, 1, 1).stream().findFirst();
    SealLog.State known = log.current();
    Entity later = new Entity(List.of(), true);
    boolean isNew = stored.filter(first -> first.ordering() > known.sealedIndex()).isPresent();
    if (isNew && hasBegun(stored.get())) {
      return later;
    }
    boolean goesOn = stored.isPresent() && !isNew;
    List<Part> parts = new ArrayList<>();
    for (Seal seal : known.seals().reversed()) {
      SealedFile file = file(seal);
      int from = file.from(id);
      int to = file.after(id);
      if (from < to) {
        StoredRow first = file.at(from);
        parts.addFirst(new Part(seal, from, to, first.sequenceNr()));
        if (first.sequenceNr() == 1) {
          later = new Entity(List.copyOf(parts), goesOn);
          if (hasBegun(first)) {
            break;
          }
          parts.clear();
          goesOn = false;
        }
      }
    }
    return later;
  }

  /** The first events of all sealed entities that have had an id. */
  public synchronized List<StoredRow> firstEvents(String id) {
    List<StoredRow> rows = new ArrayList<>();
    for (Seal seal : log.current().seals()) {
      SealedFile file = file(seal);
      int from = file.from(id);
      if (from < file.after(id) && file.at(from).sequenceNr() == 1) {
        rows.add(file.at(from));
      }
    }
    return rows;
  }

  /** Visits the first events of all sealed entities whose ids begin with a text. */
  public synchronized void forEachFirst(String prefix, Consumer<StoredRow> visitor) {
    log.current().seals().forEach(seal -> file(seal).firsts(prefix).forEach(visitor));
  }

  /**
   * The sealed events with these ids, each id's in order, without the {@link #unreadable} files.
   */
  public synchronized List<StoredRow> readableEvents(NavigableSet<String> ids) {
    return fromReadable(file -> file.eventsOf(ids));
  }

  /**
   * The first events of sealed entities with an id prefix, without the {@link #unreadable} files.
   */
  public synchronized <T> List<T> readableFirsts(
      String prefix, Function<StoredRow, Optional<T>> pick) {
    return fromReadable(
        file -> file.firsts(prefix).flatMap(row -> pick.apply(row).stream()).toList());
  }

  /** The names of the files that those two reads have found missing or damaged so far. */
  public synchronized List<String> unreadable() {
    return List.copyOf(unreadable);
  }

  private <T> List<T> fromReadable(Function<SealedFile, List<T>> read) {
    List<T> found = new ArrayList<>();
    for (Seal seal : log.current().seals()) {
      try {
        found.addAll(unreadable.contains(seal.name()) ? List.of() : read.apply(file(seal)));
      } catch (RuntimeException _) {
        // Damage to the index can fail in any way.
        unreadable.add(seal.name());
      }
    }
    return found;
  }

  private boolean hasBegun(StoredRow first) {
    return !first.envelope().time().wall().isAfter(asOf);
  }

  /** The store keeps the event before each one that is not sealed. */
  @Override
  public Optional<StoredRow> before(StoredRow row) {
    return store.before(row);
  }

  @Override
  public synchronized List<String> persistenceIds(String prefix, String after, int limit) {
    SortedSet<String> ids = new TreeSet<>(store.persistenceIds(prefix, after, limit));
    log.current()
        .seals()
        .forEach(seal -> ids.addAll(file(seal).persistenceIds(prefix, after, limit)));
    return ids.stream().limit(limit).toList();
  }

  private SealedFile file(Seal seal) {
    SealedFile file = open.get(seal.lastIndex());
    file = file == null ? new SealedFile(files.require(seal), seal) : file;
    open.putLast(seal.lastIndex(), file);
    if (open.size() > MAX_OPEN) {
      open.pollFirstEntry().getValue().close();
    }
    return file;
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return store.openIds(prefix, after, limit);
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
  public void awaitDurable() {
    store.awaitDurable();
  }

  @Override
  public void check() {
    store.check();
  }

  @Override
  public long nanos() {
    return store.nanos();
  }

  /** Closes the open files; a later read opens them again. */
  @Override
  public synchronized void close() {
    open.values().forEach(SealedFile::close);
    open.clear();
  }
}
