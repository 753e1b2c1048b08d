package io.mycelium.actors.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class StepLogActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause CAUSE = Cause.of("component:pipelines", "record-steps");

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private static StepsRecorded recorded(long attempt, String item, String state) {
    List<StepsRecorded.Item> changed = List.of(new StepsRecorded.Item(item, "step." + item, state));
    return new StepsRecorded(
        attempt,
        "request " + attempt,
        List.of(
            new StepsRecorded.Step(
                "count", List.of("split"), "books@1.0.0", "count", "running", 2, "new", changed)));
  }

  @Test
  void append_isStoredBeforeItsAnswer_andAnIdleEntityPassivates() {
    var shard = ACTORS.<ClusterSharding.ShardCommand>createTestProbe();
    var kit =
        AuditedKit.<StepLogCommand, StepLogActor.Count>run(
            ACTORS, StepLogActor.create("run", InstantSource.system(), shard.ref()));

    assertThat(
            kit.<StepLogActor.Stored>runCommand(
                    to -> new StepLogCommand.Append(recorded(1, "a", "ran"), CAUSE, to))
                .events())
        .hasSize(1);
    assertThat(kit.restart().state().state().events()).isOne();
    kit.runCommand(new StepLogCommand.Tick());
    kit.runCommand(new StepLogCommand.Tick());
    assertThat(shard.receiveMessage()).isInstanceOf(ClusterSharding.Passivate.class);
  }

  @Test
  void steps_areThoseOfTheLatestAttempt_withTheLastStateOfEachItem() {
    RunSteps steps = new RunSteps();
    Stream.of(
            recorded(1, "gone", "ran"),
            recorded(2, "a", "running"),
            recorded(1, "late", "ran"),
            recorded(2, "a", "ran"))
        .forEach(steps::add);

    assertThat(steps.items("count")).containsExactly(new StepsRecorded.Item("a", "step.a", "ran"));
    assertThat(steps.request()).isEqualTo("request 2");
  }

  @Test
  void reusedTask_isKnownThroughAllAttempts_untilARetry() {
    RunSteps steps = new RunSteps();
    steps.add(recorded(1, "a", "reused"));
    steps.add(new StepsRecorded(2, "request 1", recorded(2, "b", "reused").steps()));
    steps.add(new StepsRecorded(3, "request 1", recorded(3, "b", "running").steps()));

    assertThat(steps.reused("request 1", "count", "a")).contains(new TaskId("step.a"));
    assertThat(steps.reused("request 1", "count", "b")).isEmpty();
    assertThat(steps.reused("request 1", "split", "a")).isEmpty();
    assertThat(steps.reused("request 4", "count", "a")).isEmpty();
    steps.add(recorded(4, "c", "ran"));
    assertThat(steps.reused("request 4", "count", "a")).isEmpty();
  }

  @Test
  void eventsAndMessages_keepTheirForm() {
    Golden.verify(StepLogActor.EVENTS, recorded(1, "a", "ran"));
    Version version = Version.parse("1.0.0");
    var library = new NetworkTask.Need(new ComponentId("library"), VersionRange.exactly(version));
    Recipe recipe =
        new Recipe(
            new ComponentId("books"),
            version,
            Envelope.GENESIS,
            Envelope.GENESIS,
            List.of(),
            false,
            new Baseline(version, false, List.of(library), Map.of("books:a on all", "1")));
    Golden.verify(
        StepLogActor.EVENTS,
        new StepsRecorded(
            1, "request", List.of(), Map.of("count", recipe), Map.of("count", "1.0.0")));
    Golden.verify(StepLogActor.STATES, new StepLogActor.Count(3));
    RoundTrips.verify(
        ACTORS.system(),
        StepLogCommand.class,
        List.of(
            new StepLogCommand.Append(
                recorded(1, "a", "ran"),
                CAUSE,
                ACTORS.<StepLogActor.Stored>createTestProbe().ref()),
            new StepLogCommand.Tick(),
            new StepLogCommand.Stop()));
    RoundTrips.verify(
        ACTORS.system(), StepLogActor.Stored.class, List.of(new StepLogActor.Stored()));
  }
}
