package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.task.TaskEvent;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.ExportOrder.Format;
import io.mycelium.fleet.api.Json;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports of one log, which no test changes. */
final class ExportTest {
  private static H2Log h2;
  private static SignedLog log;
  private static Instant from;
  private static Instant to;

  @BeforeAll
  static void write(@TempDir Path folder) throws IOException {
    h2 = new H2Log(folder.resolve("journal"));
    log = new SignedLog(h2.store(), folder);
    log.run("early");
    log.signer().sign();
    log.run("retried");
    log.begin("across");
    log.run("early-too");
    from = log.now();
    log.end("across");
    log.append("retried", new TaskEvent.Retried(1, SignedLog.CAUSE));
    log.begin("cut");
    to = log.now().minusSeconds(1);
    log.end("cut");
    log.signer().sign();
    log.run("late");
    log.signer().sign();
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @Test
  void reader_ofAWholeExport_answersLikeTheStore() throws IOException {
    List<StoredRow> feed = log.feed();
    try (ExportReader file = ExportReader.open(log.export())) {
      for (int i : new int[] {7, 2, 5, 18}) {
        long after = feed.get(i).ordering();
        assertThat(file.eventsAfter(after, 3)).isEqualTo(h2.store().reader().eventsAfter(after, 3));
      }
      assertThat(file.eventsAfter(0, "Task|late", 9)).isEqualTo(log.rows("late"));
      assertThat(file.events("Task|retried", 2, 3, 9)).isEqualTo(log.rows("retried").subList(1, 3));
      assertThat(file.persistenceIds("Task|e", "", 9))
          .containsExactly("Task|early", "Task|early-too");
      assertThat(file.persistenceIds("Task|", "Task|early", 1)).containsExactly("Task|early-too");
    }
  }

  @Test
  void export_ofAPeriod_holdsWholeChainsAndIsProven() throws IOException {
    Path file = log.export(new ExportOrder(Format.NATIVE, from, to, false));

    assertThat(Verifier.ofFile(file, _ -> {}))
        .returns(null, Verdict::fault)
        .returns(9L, Verdict::events)
        .returns(10L, Verdict::omitted)
        .returns(0L, Verdict::unproven);
    try (ExportReader reader = ExportReader.open(file)) {
      assertThat(reader.persistenceIds("", "", 9))
          .containsExactly("Task|across", "Task|cut", "Task|retried");
    }
  }

  @Test
  void export_toATimeBeforeTheLog_isRefused() {
    ExportOrder order = new ExportOrder(Format.NATIVE, null, Instant.EPOCH, false);

    assertThatThrownBy(() -> log.proof().export(order))
        .hasMessageContaining("before the log began; give a time from 2026-03-01T12:00:00Z on");
  }

  @Test
  void entity_replacedByItsDigests_breaksTheSeal() throws IOException {
    EditedExport export = new EditedExport(log.export());
    log.rows("across").forEach(export::omit);

    assertThat(Verifier.ofFile(export.save(), _ -> {}).fault())
        .asString()
        .contains("the file was changed after it was written");
  }

  @Test
  void flippedByte_anywhereInTheFile_isFound() throws IOException {
    Path file = log.export(new ExportOrder(Format.NATIVE, from, to, false));
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at += 53) {
      byte[] changed = whole.clone();
      changed[at] ^= (byte) (1 << at % 8);
      Files.write(file, changed);
      try {
        assertThat(Verifier.ofFile(file, _ -> {}).fault()).as("byte %d", at).isNotNull();
      } catch (AuditException e) {
        assertThat(e).hasMessageContaining(file.toString());
      }
    }
  }

  @Test
  void file_truncatedOrOfAnotherKind_isRefusedClearly() throws IOException {
    Path file = log.export();
    byte[] whole = Files.readAllBytes(file);
    for (int length : new int[] {0, 5, 100, whole.length / 2, whole.length - 1}) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> ExportReader.open(file)).hasMessageContaining("is truncated");
    }
    Path csv = log.export(new ExportOrder(Format.CSV, null, null, false));
    assertThatThrownBy(() -> ExportReader.open(csv)).hasMessageContaining("is not an export");
  }

  @Test
  void signatures_ofAnotherAuthority_doNotCount() {
    FleetAuthority other = SignedLog.otherAuthority();
    FleetTrust ours = SignedLog.TRUST;
    var stranger = new NodeCheckpoints(SignedLog.keyOf(other).certificate(), "", List.of());

    assertThatThrownBy(() -> stranger.verified(ours)).hasMessageContaining("does not validate");
    assertThat(ours.isEndorsed()).isTrue();
    assertThat(
            new FleetTrust("test", ours.root(), other.certificate(), ours.endorsement())
                .isEndorsed())
        .isFalse();
  }

  @Test
  void lines_ofAPeriod_areItsEvents() throws IOException {
    List<String> json =
        Files.readAllLines(log.export(new ExportOrder(Format.JSONL, from, to, false)));
    List<String> csv = Files.readAllLines(log.export(new ExportOrder(Format.CSV, from, to, false)));

    assertThat(json).hasSize(4);
    assertThat(Json.MAPPER.readTree(json.getFirst()).at("/event/reason").asText())
        .isEqualTo("cancelled by olga");
    assertThat(csv).hasSize(5);
    assertThat(csv.get(1)).contains(",\"Task|across\",3,\"task.cancelled\",\"olga\",");
  }

  @Test
  void cell_thatASpreadsheetWouldRun_staysText() {
    for (String formula : List.of("=1+1", "+1", "-1", "@SUM(A1)", " =1")) {
      assertThat(EventLines.cell(formula)).isEqualTo("\"'" + formula + "\"");
    }
    assertThat(EventLines.cell("a;=1")).isEqualTo("\"a;'=1\"");
    assertThat(EventLines.cell("t-1")).isEqualTo("\"t-1\"");
    assertThat(EventLines.cell(Map.of("a", ";=1"))).isEqualTo("\"{\"\"a\"\":\"\"\\u003b=1\"\"}\"");
  }
}
