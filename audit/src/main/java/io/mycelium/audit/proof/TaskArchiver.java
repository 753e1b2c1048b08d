package io.mycelium.audit.proof;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.runtime.event.Openness;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Moves finished tasks from the store into archive files. For each file it writes and verifies the
 * file, records the leaves in the {@link ArchiveLog}, and then replaces the tasks by stubs. A run
 * that stops between these steps has lost nothing and can be repeated.
 */
public final class TaskArchiver {
  /** The most tasks of one file; it bounds the memory of a run, and of a reader's index. */
  private static final int MAX_TASKS = 100_000;

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'tasks-'uuuuMMdd'T'HHmmssSSS'Z.export'")
          .withZone(ZoneOffset.UTC);

  private final JournalProof log;
  private final EventStore events;
  private final Cause cause;
  private final Consumer<String> progress;

  /**
   * The result of an archiving run.
   *
   * @param files the new archives
   */
  public record Moved(long tasks, List<Path> files) {}

  /** An archiver of one log; {@code events} writes to its store. */
  public TaskArchiver(JournalProof log, EventStore events, Cause cause, Consumer<String> progress) {
    this.log = log;
    this.events = events;
    this.cause = cause;
    this.progress = progress;
  }

  /** Archives the tasks that ended before a time; refuses a log that is not intact. */
  public Moved before(Instant time) throws IOException {
    if (log.seals().current().sealedIndex() > 0) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "this fleet seals its old events by itself; to move more, lower journal.retention");
    }
    try (ArchivedJournal all = new ArchivedJournal(log.store(), log.archives())) {
      JournalProof.requireBegun(all, time);
    }
    requireIntact(log.verdict(true, read -> progress.accept(read + " events verified")));
    List<Path> files = new ArrayList<>();
    long moved = 0;
    long before;
    do {
      before = moved;
      Set<String> tasks = endedBefore(time);
      if (!tasks.isEmpty()) {
        Path file = write(tasks, time);
        files.add(file);
        moved += replaceByStubs(file, tasks);
      }
    } while (moved > before);
    return new Moved(moved, files);
  }

  private static void requireIntact(Verdict verdict) {
    if (verdict.fault() != null) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "nothing more is archived, because the log is not intact: %s; see 'mycelium audit verify'"
              .formatted(Verdict.printable(verdict.fault().toString())));
    }
  }

  private Set<String> endedBefore(Instant time) {
    Set<String> ended = new LinkedHashSet<>();
    AwaitedTasks awaited = new AwaitedTasks();
    TasksOfJobs ofJobs = new TasksOfJobs(log.store());
    TaskRows.scan(
        log.store(),
        read -> progress.accept(read + " events of tasks read"),
        event -> {
          awaited.add(event);
          if (TaskRows.reopens(event)) {
            ended.remove(event.persistenceId());
          } else if (ended.size() < MAX_TASKS
              && TaskRows.ends(event)
              && !ofJobs.contains(event.persistenceId())
              && event.time().wall().isBefore(time)) {
            ended.add(event.persistenceId());
          }
        });
    awaited.keepOutOf(ended);
    return ended;
  }

  private Path write(Set<String> tasks, Instant time) throws IOException {
    ExportHeader header = log.header(new ExportHeader.Scope(null, time, true), ExportAnnex.NONE, 0);
    Path file = log.archives().resolve(NAME.format(header.created()));
    progress.accept("writing %d tasks to %s".formatted(tasks.size(), file));
    try {
      Files.createDirectories(
          log.archives(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException e) {
      throw new WardenException(
          "%s can't be made: %s".formatted(log.archives(), OperatorWords.reason(e)), e);
    }
    if (Files.exists(file)) {
      throw new IOException(file + " exists already; run the command again");
    }
    AtomicFile.replaceShared(
        file,
        draft -> {
          try (OutputStream out =
              Files.newOutputStream(Files.createFile(draft, DurableFile.OWNER_ONLY))) {
            log.writeExport(
                new FeedCursor(log.store()),
                row -> tasks.contains(row.persistenceId()),
                new ExportWriter(out, header, List.of(), Optional.empty()));
          }
          DurableFile.force(draft);
          requireIntact(Verifier.ofFile(draft, _ -> {}));
        });
    DurableFile.force(log.archives());
    DurableFile.force(log.archives().resolveSibling(""));
    return file;
  }

  private long replaceByStubs(Path file, Set<String> tasks) {
    String name = file.getFileName().toString();
    long moved = 0;
    try (ExportReader archive = ExportReader.open(file)) {
      record(archive, name);
      for (String task : tasks) {
        Optional<Stub> stub = TaskStubs.of(archive, task, name, cause, log.clock().instant());
        // The store refuses a task that was retried meanwhile; it then stays.
        moved += stub.isPresent() && events.archive(stub.get()) ? 1 : 0;
        progress.accept("%d of %d tasks moved to %s".formatted(moved, tasks.size(), name));
      }
    }
    return moved;
  }

  private void record(ExportReader archive, String name) {
    ByteArrayOutputStream leaves = new ByteArrayOutputStream();
    List<StoredRow> page = archive.eventsAfter(0, FeedCursor.PAGE);
    while (!page.isEmpty()) {
      page.forEach(row -> leaves.writeBytes(new Leaf(row.ordering(), row.digest(), row).bytes()));
      page = archive.eventsAfter(page.getLast().ordering(), FeedCursor.PAGE);
      if (page.isEmpty() || leaves.size() >= ArchiveLog.MAX_LEAVES * Leaf.BYTES) {
        append(new ArchiveLog.Moved(name, leaves.toByteArray()));
        leaves.reset();
      }
    }
  }

  private void append(ArchiveLog.Moved moved) {
    Audited<String> head = Audited.empty(ArchiveLog.ID, "");
    long highest = events.highest(ArchiveLog.ID);
    for (Envelope last : log.store().envelopes(ArchiveLog.ID, highest, highest, 1)) {
      head = Audited.at(last, "");
    }
    Envelope next =
        head.seal(
            ArchiveLog.EVENTS.encode(moved),
            HybridTime.next(log.clock().instant(), head.time()),
            1,
            cause);
    var _ = events.append(List.of(NewEvent.sealed(next, "envelope")), Openness.UNCHANGED).join();
  }
}
