package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.EventFormatException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi.CheckpointFacts;
import io.mycelium.fleet.routes.AuditApi.CheckpointReportFacts;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Verifies and exports one fleet's event log, in a node or in the command line.
 *
 * @param store the event log
 * @param archives the folder of its archives
 * @param trust the keys whose signatures count
 * @param key signs exports
 * @param witnesses the nodes that sign checkpoints
 * @param clock dates exports
 * @param annex collects the facts that exports hold beyond the log; may block
 */
public record JournalProof(
    JournalReader store,
    Path archives,
    FleetTrust trust,
    NodeKey key,
    Witnesses witnesses,
    InstantSource clock,
    Supplier<ExportAnnex> annex)
    implements FleetProof {

  @Override
  public Report checkpoints(boolean sign) {
    if (sign) {
      witnesses.signNow();
    }
    Witnesses.Collected collected = witnesses.collect();
    List<Resource> nodes =
        collected.nodes().stream()
            .map(node -> shown(node.verified(trust)))
            .sorted(Comparator.comparing(Resource::name))
            .toList();
    return new Report(new CheckpointReportFacts(collected.notes()).fields(), nodes);
  }

  private static Resource shown(NodeCheckpoints.Verified node) {
    String id = node.node().value();
    CheckpointFacts alarm = new CheckpointFacts.Alarm(id, Verdict.printable(node.alarm()));
    return Resource.of(
            id, node.checkpoints().isEmpty() ? alarm : node.checkpoints().getLast().facts())
        .with(alarm);
  }

  @Override
  public Map<String, Object> verify(boolean skipArchives, LongConsumer progress) {
    return verdict(skipArchives, progress).facts();
  }

  /** As {@link #verify}. */
  public Verdict verdict(boolean skipArchives, LongConsumer progress) {
    try (ArchivedJournal all = new ArchivedJournal(store, archives)) {
      Verdict verdict =
          reading(
              () ->
                  Verifier.ofStore(
                      skipArchives ? store : whole(all), trust, witnesses.collect(), progress));
      if (verdict.fault() != null) {
        witnesses.doubt();
      }
      return verdict;
    }
  }

  @Override
  public Content export(ExportOrder order) {
    try (ArchivedJournal all = new ArchivedJournal(store, archives)) {
      JournalReader journal = reading(() -> needsArchives(order) ? whole(all) : store);
      Instant to = order.to();
      if (to != null) {
        requireBegun(journal, to);
      }
    }
    if (order.format() == ExportOrder.Format.JSONL || order.format() == ExportOrder.Format.CSV) {
      return out -> write(order, journal -> writeLines(journal, order, out));
    }
    witnesses.signNow();
    ExportHeader header =
        header(
            new ExportHeader.Scope(order.from(), order.to(), false),
            order.format() == ExportOrder.Format.NATIVE ? annex.get() : ExportAnnex.NONE);
    return out ->
        write(
            order,
            journal ->
                writeExport(
                    journal,
                    order.format() == ExportOrder.Format.DIGESTS
                        ? _ -> false
                        : ExportFilter.of(journal, header.scope()),
                    new ExportWriter(out, header, order.sizes())));
  }

  private static boolean needsArchives(ExportOrder order) {
    return !order.skipArchives() && order.format() != ExportOrder.Format.DIGESTS;
  }

  ExportHeader header(ExportHeader.Scope scope, ExportAnnex annexed) {
    return new ExportHeader(trust, clock.instant(), scope, witnesses.collect().nodes(), annexed);
  }

  private interface Writing {
    void from(JournalReader journal) throws IOException;
  }

  private void write(ExportOrder order, Writing writing) throws IOException {
    try (ArchivedJournal all = new ArchivedJournal(store, archives)) {
      writing.from(needsArchives(order) ? all : store);
    } catch (JournalUnavailableException | EventFormatException e) {
      throw refusal(e);
    }
  }

  void writeExport(JournalReader journal, Predicate<StoredRow> included, ExportWriter writer)
      throws IOException {
    FeedCursor feed = new FeedCursor(journal);
    for (Leaf leaf = feed.next(); leaf != null; leaf = feed.next()) {
      StoredRow row = leaf.row();
      if (row != null && included.test(row)) {
        writer.include(row);
      } else {
        writer.omit(leaf);
      }
    }
    writer.seal(key);
  }

  private static void writeLines(JournalReader journal, ExportOrder order, OutputStream out)
      throws IOException {
    Instant from = order.from() == null ? Instant.MIN : order.from();
    Instant to = order.to() == null ? Instant.MAX : order.to();
    boolean csv = order.format() == ExportOrder.Format.CSV;
    Writer lines = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
    lines.write(csv ? EventLines.CSV_HEADER : "");
    FeedCursor feed = new FeedCursor(journal);
    for (Leaf leaf = feed.next(); leaf != null; leaf = feed.next()) {
      StoredRow row = leaf.row();
      if (row != null) {
        Instant time = row.envelope().time().wall();
        if (!time.isBefore(from) && !time.isAfter(to)) {
          lines.write(csv ? EventLines.csv(row) : EventLines.json(row));
        }
      }
    }
    lines.flush();
  }

  /** Refuses a time before the first event. */
  static void requireBegun(JournalReader journal, Instant time) {
    Instant start =
        reading(
            () ->
                journal.eventsAfter(0, FeedCursor.PAGE).stream()
                    .map(row -> row.envelope().time().wall())
                    .min(Comparator.naturalOrder())
                    .orElse(Instant.EPOCH));
    if (time.isBefore(start)) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "%s is before the log began; give a time from %s on".formatted(time, start));
    }
  }

  private static JournalReader whole(ArchivedJournal all) {
    List<Path> missing = all.missing();
    if (!missing.isEmpty()) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          ("%d of the archives are missing, the first is %s; put them back, or leave archived"
                  + " events out with --skip-archives")
              .formatted(missing.size(), missing.getFirst()));
    }
    return all;
  }

  static <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (JournalUnavailableException | EventFormatException e) {
      throw refusal(e);
    }
  }

  private static AuditException refusal(RuntimeException e) {
    return e instanceof JournalUnavailableException
        ? new AuditException(
            Outcome.Reason.UNAVAILABLE, "the event log can't be reached: " + e.getMessage(), e)
        : new AuditException(
            Outcome.Reason.CONFLICT,
            "an event is not readable: %s; find it with 'mycelium audit verify'"
                .formatted(e.getMessage()),
            e);
  }
}
