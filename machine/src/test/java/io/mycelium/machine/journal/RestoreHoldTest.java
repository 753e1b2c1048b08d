package io.mycelium.machine.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.SharedRecords;
import org.junit.jupiter.api.Test;

final class RestoreHoldTest {
  private final MemoryRecords store = new MemoryRecords();
  private final RestoreHold hold = new RestoreHold(store);

  private static String text(SharedRecords records) {
    return records.get("journal", "move");
  }

  /** The record of a migration as version 0.4.0 reads it. */
  private static JournalMove asOlderVersion(SharedRecords records) {
    JsonNode move = Json.readObject(text(records).getBytes(UTF_8), "the record");
    return new JournalMove(
        move.path("attempt").asText(),
        move.path("to").asText(),
        move.path("by").asText(),
        move.path("done").asBoolean(),
        move.path("head").asLong());
  }

  private static void assertClosedOnlyToOlderVersion(SharedRecords records) {
    JournalMove older = asOlderVersion(records);
    assertThat(older.refusal()).as("refuses a start").contains(RestoreHold.COMMAND);
    assertThat(older.done()).as("halts a running member").isTrue();
    assertThat(text(records)).as("can't be called off").isNotEqualTo(Json.write(older));
    assertThat(text(records)).as("stops no append in PostgreSQL").doesNotContain("\"done\":true");
    assertThat(JournalMove.refusal(records)).isEmpty();
    assertThat(JournalMove.outdated(records)).isEmpty();
  }

  private static void assertOpenToOlderVersion(SharedRecords records) {
    JournalMove older = asOlderVersion(records);
    assertThat(older.to()).isEmpty();
    assertThat(older.done()).isFalse();
    assertThat(text(records)).isEqualTo(Json.write(older));
  }

  @Test
  void heldStore_andItsCopy_areClosedToTheOlderVersion_untilTheHoldEnds() {
    MemoryRecords copy = new MemoryRecords();
    hold.begin();
    RecordCopies.copy(store, copy);
    assertClosedOnlyToOlderVersion(store);
    assertClosedOnlyToOlderVersion(copy);

    assertThat(hold.end()).isTrue();

    assertOpenToOlderVersion(store);
    assertThat(hold.end()).isFalse();
  }

  @Test
  void hold_leavesAMigrationAlone_andClosesTheStoreWhenThatIsCalledOff() {
    hold.begin();
    JournalMove move = JournalMove.read(store).begin(store, "cassandra://db/new", "node-1", 3);
    hold.begin();
    assertThat(JournalMove.read(store)).isEqualTo(move);

    move.callOff(store);

    assertClosedOnlyToOlderVersion(store);
  }

  @Test
  void end_thatWasInterrupted_opensTheStoreWhenItIsRepeated() {
    hold.begin();
    assertThat(store.swap("restore", "hold", store.get("restore", "hold"), "ended")).isTrue();

    assertThat(hold.end()).isFalse();

    assertOpenToOlderVersion(store);
  }
}
