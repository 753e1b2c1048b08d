package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Under each kind of fault, work on the affected node goes on or another member lists a problem.
 */
@Tag("listed-faults")
final class ListedFaultsEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Chooses the step of five minutes for a clock. */
  private static final int VARIANT = 1;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      new HostFleetExtension(
          () ->
              HostFleet.onPostgres(
                  FleetPlan.aFleet()
                      .withSetting("mycelium.problems.ignore", "\"journal-unsafe:durability\"")
                      .withNodes(3)
                      .publishing("network-services", "10m")));

  private final HostFleet fleet = FLEET.fleet();
  private final HostNode observer = fleet.nodes().getFirst();

  @ParameterizedTest
  @EnumSource
  void fault_letsWorkGoOn_orIsListedUntilItEnds(FaultKind kind) {
    awaitNoProblem();
    TaskOrder task =
        TaskOrder.running("network-services", "monitor.sample")
            .withId("under-" + kind)
            .on(fleet.nodes().getLast());

    FaultKind.Injected fault = kind.inject(fleet, fleet.nodes().reversed(), VARIANT);
    try {
      assertThat(fault.hasFired().getAsBoolean()).isTrue();
      Waiting.awaitTrue("a problem or a success", LIMIT, () -> namesACause() || hasSucceeded(task));
      System.out.printf("problems under %s: %s%n", kind, problems());
    } finally {
      fault.undo().run();
    }

    fleet.heal();

    awaitNoProblem();
  }

  private boolean hasSucceeded(TaskOrder task) {
    return fleet.tasks().offer(observer, task).isDone()
        && observer
            .api()
            .get("/v1/tasks/" + task.id())
            .body()
            .at("/facts/state")
            .asText()
            .equals("succeeded");
  }

  private boolean namesACause() {
    return problems().stream().anyMatch(id -> !id.startsWith("list-incomplete:"));
  }

  private void awaitNoProblem() {
    Awaitility.await().atMost(LIMIT).untilAsserted(() -> assertThat(problems()).isEmpty());
  }

  private List<String> problems() {
    NodeApi.Reply reply = observer.api().get("/v1/problems");
    return reply.isDone()
        ? Json.items(reply.body().path("items")).stream()
            .map(item -> item.path("name").asText())
            .toList()
        : List.of("list-incomplete:no answer");
  }
}
