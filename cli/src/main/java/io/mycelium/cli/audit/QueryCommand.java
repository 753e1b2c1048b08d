package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Records;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/** A command that answers a question from a fleet's event log, or from an export. */
abstract class QueryCommand extends OutputCommand {
  @Mixin final AuditSource source = new AuditSource();

  /** The remarks that any answer may have: its limits, and the reason why it is not proven. */
  public record Remarks(List<String> notes, String unproven) {
    boolean isProven() {
      return unproven.isEmpty();
    }
  }

  /** Prints an answer whole for programs, or as text and remarks for people. */
  final int answer(JsonNode answer, Supplier<String> text) {
    if (output.isForPrograms()) {
      return show(answer);
    }
    Remarks remarks = Records.read(answer, Remarks.class);
    if (!remarks.isProven()) {
      print("UNPROVEN: " + remarks.unproven() + "\n");
    }
    return printWithNotes(text.get(), remarks);
  }

  /** Prints the text, and the notes on the log's limits to standard error. */
  final int printWithNotes(String text, Remarks remarks) {
    print(text);
    remarks.notes().forEach(note -> note("note: " + TerminalText.line(note)));
    return ExitCodes.DONE;
  }
}
