package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Ticks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A job whose items are {@link Ticks}, judged by the log and by what really ran. */
record TickJob(HostFleet fleet, Ticks ticks, String name, int items) {
  private static final Duration ITEM = Duration.ofSeconds(8);
  private static final int PARALLEL = 2;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Submits a job that needs about this long without faults. */
  static TickJob submit(HostFleet fleet, Ticks ticks, String name, Duration time) {
    int items = PARALLEL * (int) Math.max(1, time.dividedBy(ITEM));
    Map<String, Object> input = ticks.task(name, ITEM).input();
    Map<String, Object> job =
        Map.of(
            "name",
            name,
            "parallel",
            PARALLEL,
            "task",
            Map.of("component", Ticks.COMPONENT, "operation", "tick"),
            "items",
            IntStream.range(0, items)
                .mapToObj(i -> Map.of("name", "item-" + i, "input-json", input))
                .toList());
    assertThat(fleet.anyReady().api().post("/v1/jobs", job)).matches(NodeApi.Reply::isDone);
    return new TickJob(fleet, ticks, name, items);
  }

  JsonNode awaitEnd() {
    return Waiting.awaitPresent(
        "the end of job " + name,
        LIMIT,
        () ->
            Optional.of(fleet.anyReady().api().get("/v1/jobs/" + name).body().path("facts"))
                .filter(facts -> !Internals.isOpen(facts)));
  }

  /** Returns how many items have succeeded. One may fail only by losing all its attempts. */
  int judge(EventLog log) {
    JsonNode facts = awaitEnd();
    List<LoggedEvent> events = log.events("Task|job.%s.".formatted(name));
    List<LoggedEvent> outcomes =
        events.stream().filter(event -> Internals.OUTCOMES.contains(event.type())).toList();
    assertThat(outcomes).extracting(LoggedEvent::entity).hasSize(items).doesNotHaveDuplicates();
    int succeeded = 0;
    for (LoggedEvent outcome : outcomes) {
      if (outcome.type().equals("task.succeeded")) {
        assertThat(ticks.of(outcome.entity().replace("Task|", ""))).isNotEmpty();
        succeeded++;
      } else {
        assertThat(events)
            .as("%s", outcome)
            .filteredOn(event -> event.entity().equals(outcome.entity()))
            .filteredOn(event -> event.type().equals("task.attempt-lost"))
            .hasSizeGreaterThan(1);
      }
    }
    assertThat(facts.path("succeeded").asInt()).as("%s", facts).isEqualTo(succeeded);
    assertThat(facts.path("failed").asInt()).as("%s", facts).isEqualTo(items - succeeded);
    return succeeded;
  }
}
