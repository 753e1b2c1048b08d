package io.mycelium.audit.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.task.body.Work;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskOptionTableTest {
  private static Work work(Map<String, String> options) {
    return TaskOptionTable.work("o", new byte[0], List.of(), options);
  }

  /** Fails for a declaration that {@link TaskOptionTable#work} or the body's digest leaves out. */
  @Test
  void everyOption_isStoredAndReadBack() {
    for (TaskOption<?> option : TaskOptionTable.all()) {
      String value = option.namesNodes() ? "ab".repeat(32) : option.example();
      Work work = work(Map.of(option.name(), value));
      Map<String, String> texts = TaskOptionTable.texts(work);

      assertThat(texts).containsOnlyKeys(option.name());
      assertThat(work(texts)).isEqualTo(work);
      if (work.scheduling() != null) {
        assertThat(work(work.options().options())).isEqualTo(work);
      }
      assertThat(option.help()).isNotEmpty();
    }
  }

  @Test
  void defaults_haveNoTextAndNoFact() {
    Work work = work(Map.of("retries", "0", "after", "", "on-cut-off", "stop", "cpus", "0"));

    assertThat(work).isEqualTo(work(Map.of()));
    assertThat(TaskOptionTable.texts(work)).isEmpty();
    assertThat(TaskOptionTable.facts(work).fields()).isEmpty();
  }

  @Test
  void facts_keepTheirOrderAndTypes() {
    Map<String, String> options =
        Map.of(
            "where", "disk=ssd",
            "cpus", "0.5",
            "after", "b, a",
            "at", "2027-01-01T04:00:00+01:00",
            "priority", "-5",
            "retries", "2",
            "zone", "east");

    assertThat(TaskOptionTable.facts(work(options)).fields())
        .containsExactly(
            entry("retries", 2),
            entry("priority", -5),
            entry("at", "2027-01-01T03:00:00Z"),
            entry("after", List.of("a", "b")),
            entry("cpus", 0.5),
            entry("where", List.of("disk=ssd")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          retries      | 101  | option retries is '101'; give a whole number from 0 to 100
          memory-bytes | much | option memory-bytes='much' is not an integer
          memory       | 8    | option memory is '8'; give at least 1 MiB, with a unit, such as 512M or 8G
          on-cut-off   | go   | option on-cut-off='go' is not a duration like PT30S or 30s
          offline      | 29s  | offline is 29s; give a time from 30 s to 365 days
          at           | +2h  | option at is '+2h'; give a time with its offset, like 2027-01-01T03:00:00Z
          """)
  void wrongValue_isRefusedWithWhatIsAllowed(String name, String text, String message) {
    assertThatThrownBy(() -> work(Map.of(name, text))).hasMessage(message);
  }

  @Test
  void batchOfOne_isStoredAsNoBatch_andAloneNeedsAFeature() {
    Work one = work(Map.of("batch", "1"));
    Work many = work(Map.of("batch", "2"));

    assertThat(one.options().batch()).isNull();
    assertThat(one.options().unbatched().hasOwnSandbox()).isTrue();
    assertThat(TaskOptionTable.texts(one)).isEqualTo(Map.of("batch", "1"));
    assertThat(TaskOptionTable.BATCH.feature(one)).contains(Feature.ITEM_GROUPS);
    assertThat(TaskOptionTable.BATCH.feature(many)).isEmpty();
  }
}
