package io.mycelium.fleet.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EventFilterTest {
  private static final String NODE = "ab".repeat(32);
  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
  private static final FeedPage PAGE =
      new FeedPage(
          List.of(
              new Resource(
                  "1",
                  Map.of("entity", "Component|" + NODE + "/a", "type", "component.slot-failed")),
              new Resource(
                  "2",
                  Map.of(
                      "entity",
                      "Task|Mover",
                      "type",
                      "task.placed",
                      "principal",
                      "oidc:Ada",
                      "at",
                      NOON,
                      "event",
                      Map.of("node", NODE))),
              new Resource(
                  "3",
                  Map.of(
                      "entity", "Task|other", "type", "task.failed", "at", NOON.plusSeconds(1)))),
          3,
          false);

  private static List<String> passing(EventFilter filter) {
    FeedPage page = filter.apply(PAGE);
    assertThat(page.next()).isEqualTo(3);
    return page.items().stream().map(Resource::name).toList();
  }

  @Test
  void node_selectsItsOwnEvents_andThoseThatNameIt() {
    assertThat(passing(EventFilter.NONE)).hasSize(3);
    assertThat(passing(new EventFilter("", "", "", NODE, null, null))).containsExactly("1", "2");
  }

  @Test
  void texts_matchInAnyCase_andAnEntityAsItIsShown() {
    for (String search : List.of("mover", "Task|mover", " task MOVER ", "ada", "placed")) {
      assertThat(passing(new EventFilter(search, "", "", "", null, null))).containsExactly("2");
    }
    assertThat(passing(new EventFilter("", "Task.", "", "", null, null))).containsExactly("2", "3");
    assertThat(passing(new EventFilter("", "failed", "", "", null, null))).isEmpty();
    assertThat(passing(new EventFilter("", "", "ada", "", null, null))).containsExactly("2");
  }

  @Test
  void period_includesItsStart_andExcludesItsEnd() {
    assertThat(passing(new EventFilter("", "", "", "", NOON, NOON.plusSeconds(1))))
        .containsExactly("2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new EventFilter("", "", "", "", NOON.plusSeconds(1), NOON));
  }

  @Test
  void signedExport_refusesAFilter() {
    EventFilter filter = new EventFilter("mover", "", "", "", null, null);
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> new ExportOrder(ExportOrder.Format.NATIVE, null, null, false, List.of(), filter))
        .withMessageContaining("use jsonl or csv");
  }
}
