package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.mycelium.audit.proof.ExportReader;
import io.mycelium.audit.proof.Fault;
import io.mycelium.audit.proof.Verifier;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Answers audit queries from an export, without a fleet. */
final class ExportAudit {
  private ExportAudit() {}

  /** The answer that a node would give; its notes say what the file omits, or that it is wrong. */
  static JsonNode answer(Path file, AuditQuery query, PrintWriter progress) {
    try {
      return Ticker.during(status -> answer(file, query, status), new ProgressLines(progress, ""));
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static JsonNode answer(Path file, AuditQuery query, Consumer<String> status) {
    status.accept("0 events verified");
    Fault fault = Verifier.ofFile(file, read -> status.accept(read + " events verified")).fault();
    try (ExportReader export = ExportReader.open(file)) {
      ReleaseLog releases = ReleaseLog.rootedIn(export.header().trust().root());
      JsonNode answer =
          Json.MAPPER.valueToTree(
              new JournalAudit(export, () -> releases)
                  .answer(query, read -> status.accept(read + " events read")));
      ArrayNode notes = answer.withArrayProperty("notes");
      export.header().notes().forEach(notes::add);
      if (fault != null) {
        notes.add("this file is NOT INTACT, so the answer may be false: " + fault);
      }
      return answer;
    }
  }
}
