package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.TWO;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.actors.resident.Residents;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class ServiceActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause CAUSE = Cause.of("ada", "add-service");
  private static final TaskId FIRST = ServiceModel.NAME.task(1);
  private static final ServiceRule RULE = ServiceModel.rule("serve", "0..2");
  private static final MemberReport WAITING =
      new MemberReport(node(1), 1, 1, List.of(FIRST), "127.0.0.1:8080", "");

  private final TestProbe<ServiceRouting> member = ACTORS.createTestProbe();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void connection_startsAReplicaWithoutATick_andARecoveryRepeatsWhatWasLost() {
    RecordingEntities entities = new RecordingEntities();
    ResidentPorts ports = ports(entities);
    ACTORS.system().receptionist().tell(Receptionist.register(ServiceRouting.KEY, member.ref()));
    EventSourcedBehaviorTestKit<ServiceCommand, Envelope, Audited<ServiceState>> kit =
        AuditedKit.run(
            ACTORS,
            ServiceActor.create(
                ServiceModel.NAME,
                ports,
                ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));
    ServiceRouting.Table empty = new ServiceRouting.Table("web", 1, 8080, List.of());

    kit.<ServiceReply>runCommand(to -> new ServiceCommand.Add(RULE, false, CAUSE, to));
    member.expectMessage(empty);
    kit.runCommand(new ServiceCommand.Report(WAITING, member.ref()));
    assertThat(entities.receivers(TaskCommand.Submit.class)).containsExactly(FIRST.value());

    assertThat(kit.restart().state().state().wanted()).isEqualTo(1);
    member.expectMessage(empty);
    entities.clear();
    kit.runCommand(new ServiceCommand.FromTask(new TaskReply.Unknown(FIRST)));
    assertThat(entities.receivers(TaskCommand.Submit.class)).containsExactly(FIRST.value());
  }

  @Test
  void eventsAndState_keepTheirStoredForm() {
    Revision one = new Revision(1, ONE);
    Revision two = new Revision(1, TWO);
    TaskId second = ServiceModel.NAME.task(2);
    List<ServiceEvent> events =
        List.of(
            new ServiceEvent.RuleSet(RULE),
            new ServiceEvent.Scaled(1, 3),
            new ServiceEvent.Started(FIRST, node(1), "north", one, 7, "needed"),
            new ServiceEvent.Healthy(FIRST, 1, 4000),
            new ServiceEvent.Started(second, node(1), "north", two, 8, "update"),
            new ServiceEvent.Failed(second, 2, false, "boom"),
            new ServiceEvent.RolledBack(two, one, "boom"),
            new ServiceEvent.Ended(second),
            new ServiceEvent.UpdateRequested(List.of(two)),
            new ServiceEvent.RollbackRequested(List.of(two), one),
            new ServiceEvent.RestartRequested("a"),
            new ServiceEvent.RestartFailed("boom"),
            new ServiceEvent.RemovalRequested(),
            new ServiceEvent.Paused(FIRST),
            new ServiceEvent.Draining(FIRST, "removed"),
            new ServiceEvent.Stopping(FIRST, "drained"),
            new ServiceEvent.Removed());
    ServiceState state = ServiceState.EMPTY;
    for (ServiceEvent event : events.subList(0, 7)) {
      state = state.after(event);
    }

    Golden.verify(ServiceEvent.class, ServiceActor.EVENTS, events);
    Golden.verify(
        ServiceActor.EVENTS, new ServiceEvent.RuleSet(RULE.withHosts(List.of("a.example"))));
    Golden.verify(ServiceState.class, ServiceActor.STATES, List.of(state));
  }

  @Test
  void snapshot_ofVersionOne_isLeftForTheEvents() throws IOException {
    var _ =
        AuditedKit.run(
            ACTORS,
            ServiceActor.create(
                new ServiceName("old"),
                ports(new RecordingEntities()),
                ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));
    byte[] state = Files.readAllBytes(Path.of("src/test/resources/events/service.state.v1.cbor"));
    byte[] stored =
        new StoredSnapshot(
                "Service|old",
                100,
                new Payload("service.state", 1, state),
                Envelope.GENESIS,
                1,
                HybridTime.ZERO)
            .encoded();

    assertThat((StoredSnapshot) new AuditSerializer().fromBinary(stored, "snapshot"))
        .matches(StoredSnapshot::isOutdated);
  }

  @Test
  void messages_keepTheirFormOnTheWire() {
    ActorRef<ServiceReply> to = ACTORS.<ServiceReply>createTestProbe().ref();
    RoundTrips.verify(
        ACTORS.system(),
        ServiceCommand.class,
        List.of(
            new ServiceCommand.Add(RULE, true, CAUSE, to),
            new ServiceCommand.Remove(CAUSE, to),
            new ServiceCommand.Restart(CAUSE, to),
            new ServiceCommand.FindEarlier(ONE, to),
            new ServiceCommand.RollBack(new Revision(1, ONE), CAUSE, to),
            new ServiceCommand.Update(CAUSE, to),
            new ServiceCommand.Describe(to),
            new ServiceCommand.Wake(),
            new ServiceCommand.Stop(),
            new ServiceCommand.Tick(),
            new ServiceCommand.FromTask(new TaskReply.Unknown(FIRST)),
            new ServiceCommand.Members(List.of(member.ref())),
            new ServiceCommand.Report(WAITING, member.ref())));
    RoundTrips.verify(
        ACTORS.system(),
        ServiceReply.class,
        List.of(
            new ServiceReply.Unknown(),
            new ServiceReply.OtherRule(),
            new ServiceReply.Refused("it is being removed"),
            new ServiceReply.Earlier(new Revisions.Proven(new Revision(1, ONE), RULE.tasks())),
            new ServiceModel("north").set("serve", "1").pass(10).publish("2.0.0").described()));
    RoundTrips.verify(
        ACTORS.system(),
        ServiceRouting.class,
        List.of(
            new ServiceRouting.Table(
                "web",
                2,
                8080,
                List.of(new ServiceRouting.Endpoint(FIRST, node(1), "north", 4000, ONE)))));
  }

  private static ResidentPorts ports(RecordingEntities entities) {
    return new ResidentPorts(
        entities,
        () -> new FleetView(List.of(member(1)), new Residents.Log(7, ONE)),
        _ -> true,
        (_, range) -> range,
        _ -> false,
        InstantSource.system(),
        () -> 0,
        Duration.ofDays(1));
  }
}
