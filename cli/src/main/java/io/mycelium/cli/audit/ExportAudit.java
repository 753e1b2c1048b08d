package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.proof.ExportHeader;
import io.mycelium.audit.proof.ExportReader;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers audit queries from a verified export, without a fleet. */
final class ExportAudit {
  /** A time this close to the reader's clock stands for "now". */
  private static final Duration NOW = Duration.ofMinutes(1);

  private final Path file;
  private final ExportHeader header;
  private final @Nullable String fault;
  private final Instant end;
  private final PrintWriter progress;
  private final Set<String> notes = new LinkedHashSet<>();

  /** Verifies the file; refuses one that is not intact, unless {@code unproven} answers will do. */
  ExportAudit(Path file, ProofOptions proof, boolean unproven, PrintWriter progress) {
    this.file = file;
    this.progress = progress;
    Verdict verdict =
        ProgressLines.during(
            progress,
            "",
            status ->
                proof.verify(
                    file, proof.witnessed(), read -> status.accept(read + " events verified")));
    this.fault = verdict.fault() == null ? null : Verdict.printable(verdict.fault().toString());
    if (fault != null && !unproven) {
      throw new RefusedException(
          "%s is NOT INTACT: %s. Get an intact copy, or add --unproven for an answer that may be false"
              .formatted(file, fault));
    }
    try (ExportReader export = ExportReader.open(file)) {
      this.header = export.header();
    }
    Instant written = Collections.max(List.of(header.created(), verdict.latest()));
    Instant to = header.scope().to();
    this.end = to == null || to.isAfter(written) ? written : to;
    notes.addAll(header.notes());
    verdict.notes().stream()
        .filter(note -> note.contains("revoked") || note.matches("(?s)(alarm|witness) .*"))
        .map(Verdict::printable)
        .forEach(notes::add);
    if (verdict.omitted() > 0) {
      notes.add(
          "this file leaves out %d events, as --from, --to and --skip-archives do"
              .formatted(verdict.omitted()));
    }
  }

  NodeNames names() {
    return header.annex().names();
  }

  /** The time for which the file answers: its end for "now". Refuses another time after its end. */
  Instant covered(Instant time, Instant now) {
    if (!time.isAfter(end)) {
      return time;
    }
    if (Duration.between(time, now).abs().compareTo(NOW) > 0) {
      throw new RefusedException(
          "%s ends at %s, and can't show %s; give a time up to its end, or 'now' for its end"
              .formatted(file, end, time));
    }
    notes.add("this file ends at %s, so the answer is for that time".formatted(end));
    return end;
  }

  /** The answer that a node would give; its notes say what the file omits. */
  JsonNode answer(AuditQuery query) {
    if (header.scope().isPart()) {
      throw new RefusedException(
          ("%s holds only a part of the log; query the fleet, or a file from 'mycelium audit export'"
                  + " without --skip-archives")
              .formatted(file));
    }
    ReleaseLog releases = ReleaseLog.rootedIn(header.trust().root());
    JournalAudit.Beside beside =
        JournalAudit.Beside.ofExport(
            bundle -> Optional.ofNullable(header.annex().libraries().get(bundle.root())));
    try (ExportReader export = ExportReader.open(file)) {
      export.resolveAsOf(query.time());
      JournalAudit audit = new JournalAudit(export, () -> releases, null, beside);
      ObjectNode answer =
          Json.MAPPER.valueToTree(
              Ticker.<Map<String, Object>>during(
                  status -> audit.answer(query, read -> status.accept(read + " events read")),
                  new ProgressLines(progress, "")));
      notes.forEach(answer.withArrayProperty("notes")::add);
      return fault == null
          ? answer
          : answer.put("unproven", "this file is NOT INTACT, so the answer may be false: " + fault);
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }
}
