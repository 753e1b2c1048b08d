package io.mycelium.actors.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.job.Jobs;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class ScheduleActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final ScheduleRule RULE =
      new ScheduleRule(
          "@hourly", "UTC", ScheduleRule.Overlap.SKIP, ScheduleRule.Missed.ONCE, Jobs.plan(1, 1));
  private static final Instant DUE = Instant.parse("2027-01-01T01:00:00Z");
  private static final String RUN = "hourly.20270101T0100Z";

  private volatile Instant now = DUE.minusSeconds(600);
  private volatile boolean held;

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void run_waitsForTheEndOfAHold_andIsLaunchedAgainAfterARecovery() {
    TestProbe<String> launched = ACTORS.createTestProbe();
    SchedulePorts ports =
        new SchedulePorts(
            new RecordingEntities(),
            (_, run) -> {
              launched.ref().tell(run);
              return new CompletableFuture<>();
            },
            InstantSource.system(),
            () -> now,
            Instant.EPOCH,
            () -> held);
    EventSourcedBehaviorTestKit<ScheduleCommand, Envelope, Audited<ScheduleState>> kit =
        AuditedKit.run(
            ACTORS,
            ScheduleActor.create(
                new ScheduleName("hourly"),
                ports,
                ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));
    kit.<ScheduleReply>runCommand(to -> new ScheduleCommand.Add(RULE, false, Jobs.ADA, to));
    held = true;
    now = DUE;
    assertThat(kit.runCommand(new ScheduleCommand.Tick()).state().state().runs().open()).isEmpty();
    held = false;
    kit.runCommand(new ScheduleCommand.Tick());
    launched.expectMessage(RUN);

    assertThat(kit.restart().state().state().runs().open()).containsExactly(RUN);
    launched.expectMessage(RUN);
  }

  @Test
  void eventsAndMessages_keepTheirForm() {
    List<ScheduleEvent> events =
        List.of(
            new ScheduleEvent.RuleSet(RULE, Jobs.ADA, DUE),
            new ScheduleEvent.Triggered("hourly.manual-1", "a"),
            new ScheduleEvent.RunsSkipped(RUN, DUE, "late"),
            new ScheduleEvent.RunDue(RUN, DUE),
            new ScheduleEvent.RunEnded(RUN, false, "no"),
            new ScheduleEvent.Rewound(DUE),
            new ScheduleEvent.Paused(),
            new ScheduleEvent.Resumed(DUE),
            new ScheduleEvent.Removed());
    ScheduleState state =
        ScheduleState.EMPTY.after(events.get(0)).after(events.get(1)).after(events.get(2));
    ActorRef<ScheduleReply> to = ACTORS.<ScheduleReply>createTestProbe().ref();
    Cause cause = Jobs.ADA.cause("change");

    Golden.verify(ScheduleEvent.class, ScheduleActor.EVENTS, events);
    Golden.verify(ScheduleActor.STATES, state);
    RoundTrips.verify(
        ACTORS.system(),
        ScheduleCommand.class,
        List.of(
            new ScheduleCommand.Add(RULE, true, Jobs.ADA, to),
            new ScheduleCommand.Pause(true, cause, to),
            new ScheduleCommand.Trigger(cause, to),
            new ScheduleCommand.Remove(cause, to),
            new ScheduleCommand.Describe(to),
            new ScheduleCommand.Wake(),
            new ScheduleCommand.Stop(),
            new ScheduleCommand.Tick()));
    RoundTrips.verify(
        ACTORS.system(),
        ScheduleReply.class,
        List.of(
            new ScheduleReply.Unknown(),
            new ScheduleReply.Refused("no"),
            new ScheduleReply.Description(state, "full")));
  }
}
