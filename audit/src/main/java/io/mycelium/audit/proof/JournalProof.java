package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.EventFormatException;
import io.mycelium.audit.proof.SealEvent.Seal;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Verifies and exports one fleet's event log, in a node or in the command line.
 *
 * @param store the event log
 * @param archives the folder of its archives
 * @param seals follows the store's seals
 * @param sealed finds their files
 * @param trusted gives the keys whose signatures count now
 * @param key signs exports
 * @param witnesses the nodes that sign checkpoints
 * @param clock dates exports
 * @param annex collects the facts that exports hold beyond the log; may block
 */
public record JournalProof(
    JournalReader store,
    Path archives,
    SealLog seals,
    SealedFiles sealed,
    Supplier<FleetTrust> trusted,
    NodeKey key,
    Witnesses witnesses,
    InstantSource clock,
    Supplier<ExportAnnex> annex)
    implements FleetProof {
  /** The keys whose signatures count now. */
  public FleetTrust trust() {
    return trusted.get();
  }

  @Override
  public Report checkpoints(boolean sign) {
    if (sign) {
      witnesses.signNow();
    }
    Witnesses.Collected collected = witnesses.collect();
    List<Resource> nodes =
        collected.nodes().stream()
            .map(node -> shown(node.verified(trust())))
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
  public Map<String, Object> verify(FileUse files, LongConsumer progress) {
    return verdict(files, progress).facts();
  }

  /** The store with its sealed files; of entities with one id, the latest by this time. */
  public SealedJournal withSealed(Instant asOf) {
    return new SealedJournal(store, seals, sealed, asOf);
  }

  /** As {@link #verify}. */
  public Verdict verdict(FileUse files, LongConsumer progress) {
    List<Path> missing = files == FileUse.AVAILABLE ? reading(this::missingFiles) : List.of();
    if (missing.isEmpty()) {
      return verdict(files == FileUse.NONE, progress);
    }
    Verdict verdict = reading(() -> verdictWithout(Set.copyOf(missing), progress));
    if (verdict.fault() != null) {
      witnesses.doubt();
    }
    return verdict;
  }

  /** As {@link #verify}, with no file or with all. */
  public Verdict verdict(boolean skipArchives, LongConsumer progress) {
    try (SealedJournal withSealed = withSealed(Instant.MAX);
        ArchivedJournal all = new ArchivedJournal(withSealed, archives)) {
      Verdict verdict =
          reading(
              () -> {
                Optional<Fault> damage =
                    skipArchives ? Optional.empty() : damage(_ -> true, () -> progress.accept(0));
                if (damage.isPresent()) {
                  return Verdict.unread(trust(), damage.get());
                }
                Witnesses.Collected signed = witnesses.collect();
                Verifier.Source source =
                    new Verifier.Source(
                        skipArchives ? withSealed : whole(all),
                        skipArchives ? startAt(List.of()) : Optional.empty(),
                        false,
                        () -> seals.current().sealedIndex());
                return Verifier.ofStore(
                    source, trust(), signed, progress, alive -> sealedFault(_ -> true, alive));
              });
      if (verdict.fault() != null) {
        witnesses.doubt();
      }
      return verdict;
    }
  }

  /**
   * The archives and sealed files that the log names and that can't be had, as paths in the
   * archives' folder.
   */
  public List<Path> missingFiles() {
    try (ArchivedJournal all = new ArchivedJournal(store, archives)) {
      return Stream.concat(
              all.missing().stream(),
              seals.current().seals().stream()
                  .filter(seal -> sealed.find(seal).isEmpty())
                  .map(seal -> archives.resolve(seal.name())))
          .toList();
    }
  }

  /**
   * Compares each remaining sealed file with its seal, and the log after the last gap with the
   * checkpoints.
   */
  private Verdict verdictWithout(Set<Path> missing, LongConsumer progress) {
    Predicate<Seal> isThere = seal -> !missing.contains(archives.resolve(seal.name()));
    Runnable alive = () -> progress.accept(0);
    Optional<Fault> fault = damage(isThere, alive).or(() -> sealedFault(isThere, alive));
    if (fault.isPresent()) {
      return Verdict.unread(trust(), fault.get());
    }
    Witnesses.Collected signed = witnesses.collect();
    List<String> notes = new ArrayList<>(signed.notes());
    missing.stream().sorted().forEach(file -> notes.add(file.getFileName() + " is missing"));
    Optional<Seal> gap =
        seals.current().seals().reversed().stream().filter(isThere.negate()).findFirst();
    try (SealedJournal withSealed = withSealed(Instant.MAX)) {
      return Verifier.ofStore(
          new Verifier.Source(withSealed, gap, false, () -> seals.current().sealedIndex()),
          trust(),
          new Witnesses.Collected(signed.nodes(), signed.directories(), notes),
          progress,
          _ -> Optional.empty());
    }
  }

  /** The last seal before these sizes of the log. */
  private Optional<Seal> startAt(List<Long> sizes) {
    return seals.current().upTo(sizes.stream().reduce(Long.MAX_VALUE, Math::min), trust());
  }

  /**
   * The first of the chosen sealed files that differs from its genuine seal. Its events would look
   * like changes of the journal. Refuses if a file is missing.
   */
  private Optional<Fault> damage(Predicate<Seal> chosen, Runnable progress) {
    for (Seal seal : seals.current().seals()) {
      if (chosen.test(seal)) {
        progress.run();
        Path file = sealed.require(seal);
        if (!SealedCheck.matches(file, seal) && seal.signedIn(trust())) {
          return Optional.of(
              new Fault(
                  null,
                  "the sealed file %s is damaged; replace it with its copy from a backup or another member; without one, move it away, and verify with --allow-missing"
                      .formatted(file)));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Fault> sealedFault(Predicate<Seal> chosen, Runnable progress) {
    SealedCheck check = new SealedCheck(store);
    Optional<Seal> previous = Optional.empty();
    for (Seal seal : seals.current().seals()) {
      progress.run();
      if (!seal.signedIn(trust())) {
        return Optional.of(new Fault(null, seal.name() + " is not the file that was sealed"));
      }
      Optional<Fault> fault =
          chosen.test(seal) ? check.fault(sealed.require(seal), previous, seal) : Optional.empty();
      if (fault.isPresent()) {
        return fault;
      }
      previous = Optional.of(seal);
    }
    return Optional.empty();
  }

  @Override
  public Content export(ExportOrder order) {
    Optional<Seal> start =
        needsArchives(order) ? Optional.empty() : reading(() -> startAt(order.sizes()));
    long after = start.map(Seal::lastIndex).orElse(0L);
    try (SealedJournal withSealed = withSealed(Instant.MAX);
        ArchivedJournal all = new ArchivedJournal(withSealed, archives)) {
      JournalReader journal = reading(() -> needsArchives(order) ? whole(all) : store);
      Optional<Fault> damage = reading(() -> damage(seal -> seal.lastIndex() > after, () -> {}));
      if (damage.isPresent()) {
        throw new AuditException(Outcome.Reason.CONFLICT, damage.get().reason());
      }
      Instant to = order.to();
      if (to != null) {
        requireBegun(journal, to);
      }
    }
    if (order.format() == ExportOrder.Format.JSONL || order.format() == ExportOrder.Format.CSV) {
      return out -> write(order, all -> writeLines(new FeedCursor(all, after), order, out));
    }
    witnesses.signNow();
    ExportHeader.Scope asked = new ExportHeader.Scope(order.from(), order.to(), false);
    boolean digests = order.format() == ExportOrder.Format.DIGESTS;
    ExportHeader header =
        header(
            start
                .filter(_ -> !digests)
                .map(seal -> new ExportHeader.Scope(seal.latest(), order.to(), true))
                .orElse(asked),
            order.format() == ExportOrder.Format.NATIVE ? annex.get() : ExportAnnex.NONE,
            start.map(Seal::leaves).orElse(0L));
    return out ->
        write(
            order,
            journal ->
                writeExport(
                    new FeedCursor(journal, after),
                    digests
                        ? _ -> false
                        : ExportFilter.of(start.isPresent() ? store : journal, asked),
                    new ExportWriter(out, header, order.sizes(), start)));
  }

  private static boolean needsArchives(ExportOrder order) {
    return !order.skipArchives() && order.format() != ExportOrder.Format.DIGESTS;
  }

  /** A header with the checkpoints of at least {@code fromSize} events. */
  ExportHeader header(ExportHeader.Scope scope, ExportAnnex annexed, long fromSize) {
    List<NodeCheckpoints> nodes = new ArrayList<>();
    for (NodeCheckpoints node : witnesses.collect().nodes()) {
      List<byte[]> signed =
          node.signed().stream().filter(it -> Checkpoint.read(it).size() >= fromSize).toList();
      nodes.add(new NodeCheckpoints(node.certificate(), node.alarm(), signed));
    }
    return new ExportHeader(trust(), clock.instant(), scope, nodes, annexed);
  }

  private interface Writing {
    void from(JournalReader journal) throws IOException;
  }

  private void write(ExportOrder order, Writing writing) throws IOException {
    try (SealedJournal withSealed = withSealed(Instant.MAX);
        ArchivedJournal all = new ArchivedJournal(withSealed, archives)) {
      writing.from(needsArchives(order) ? all : withSealed);
    } catch (JournalUnavailableException | EventFormatException e) {
      throw refusal(e);
    }
  }

  void writeExport(FeedCursor feed, Predicate<StoredRow> included, ExportWriter writer)
      throws IOException {
    for (Leaf leaf = feed.next(); leaf != null; leaf = feed.next()) {
      StoredRow row = leaf.row();
      if (row != null && included.test(row)) {
        var _ = writer.include(row);
      } else {
        writer.omit(leaf);
      }
    }
    writer.seal(key);
  }

  private static void writeLines(FeedCursor feed, ExportOrder order, OutputStream out)
      throws IOException {
    Instant from = order.from() == null ? Instant.MIN : order.from();
    Instant to = order.to() == null ? Instant.MAX : order.to();
    boolean csv = order.format() == ExportOrder.Format.CSV;
    Writer lines = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
    lines.write(csv ? EventLines.CSV_HEADER : "");
    for (Leaf leaf = feed.next(); leaf != null; leaf = feed.next()) {
      StoredRow row = leaf.row();
      if (row != null) {
        Instant time = row.envelope().time().wall();
        if (!time.isBefore(from) && !time.isAfter(to)) {
          lines.write(EventLines.of(row, order));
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

  /** Turns the failures of a read of the log into refusals. */
  public static <T> T reading(Supplier<T> read) {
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
