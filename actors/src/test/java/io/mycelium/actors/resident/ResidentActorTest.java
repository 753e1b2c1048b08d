package io.mycelium.actors.resident;

import static io.mycelium.actors.resident.Residents.NAME;
import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.TWO;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static io.mycelium.actors.resident.Residents.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ResidentActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause CAUSE = Cause.of("ada", "add-resident");
  private static final TaskId FIRST = NAME.task(1);
  private static final OfflineRun OFFLINE = new OfflineRun(FIRST, 1_001, ONE, 5, 7, "it failed");
  private static final ResidentRule RULE = rule("all", "serve");

  private volatile FleetView.NodeFacts first = member(1);
  private volatile boolean busy = true;
  private final RecordingEntities entities = new RecordingEntities();
  private final AtomicReference<Residents.Log> log =
      new AtomicReference<>(new Residents.Log(7, TWO));
  private final EventSourcedBehaviorTestKit<ResidentCommand, Envelope, Audited<ResidentState>> kit =
      AuditedKit.run(
          ACTORS,
          ResidentActor.create(
              NAME,
              new ResidentPorts(
                  entities,
                  () -> new FleetView(List.of(first), Objects.requireNonNull(log.get())),
                  _ -> true,
                  (_, range) -> range,
                  _ -> busy,
                  InstantSource.system(),
                  () -> 0,
                  Duration.ofDays(1)),
              ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));

  @BeforeEach
  void emptyJournal() {
    kit.clear();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private ResidentReply add(ResidentRule rule, boolean replace) {
    return kit.<ResidentReply>runCommand(to -> new ResidentCommand.Add(rule, replace, CAUSE, to))
        .reply();
  }

  private ResidentState after(ResidentCommand command) {
    return kit.runCommand(command).state().state();
  }

  @Test
  void add_anotherRule_isRefusedUnlessItReplaces() {
    assertThat(add(RULE, false)).isInstanceOf(ResidentReply.Description.class);
    assertThat(add(RULE, false)).isInstanceOf(ResidentReply.Description.class);
    assertThat(add(rule("all", "other"), false)).isEqualTo(new ResidentReply.OtherRule());
    assertThat(kit.restart().state().state().rule()).isEqualTo(RULE);

    assertThat(add(rule("all", "other"), true)).isInstanceOf(ResidentReply.Description.class);
    assertThat(kit.restart().state().state().rule()).isEqualTo(rule("all", "other"));
  }

  @Test
  void submission_thatWasLost_isRepeatedAfterARecovery() {
    var _ = add(RULE, false);
    var _ = after(new ResidentCommand.Tick());
    var _ = kit.restart();
    entities.clear();

    var _ = after(new ResidentCommand.Tick());
    assertThat(entities.receivers(TaskCommand.Describe.class)).contains(FIRST.value());
    ResidentState state = after(new ResidentCommand.FromTask(new TaskReply.Unknown(FIRST)));

    assertThat(state.started()).isEqualTo(1);
    assertThat(entities.messages(TaskCommand.Submit.class))
        .extracting(TaskCommand.Submit::body)
        .singleElement()
        .returns(node(1), body -> body.work().requirements().node())
        .returns(VersionRange.exactly(TWO), body -> body.loads().getFirst().range());
  }

  @Test
  void drain_stopsItsTaskAfterTheOthersOfTheNode_alsoAcrossARecovery() {
    drainWhileItsTaskIs(TaskReply.Phase.RUNNING);
    var _ = kit.restart();
    var _ = after(new ResidentCommand.Tick());
    assertThat(entities.receivers(TaskCommand.Cancel.class)).isEmpty();

    busy = false;
    var _ = after(new ResidentCommand.Tick());
    assertThat(entities.receivers(TaskCommand.Cancel.class)).contains(FIRST.value());
  }

  @Test
  void drain_ofABusyNode_isNamedAsTheReasonOfItsTask() {
    drainWhileItsTaskIs(TaskReply.Phase.RUNNING);

    var described =
        (ResidentReply.Description)
            kit.<ResidentReply>runCommand(ResidentCommand.Describe::new).reply();

    assertThat(described.nodes().getFirst().reason()).contains("drained", "get tasks --on");
  }

  @Test
  void drain_ofABusyNode_keepsNoTaskThatDoesNotRun_andStartsNone() {
    drainWhileItsTaskIs(TaskReply.Phase.FAILED);

    ResidentState state = after(new ResidentCommand.Tick());

    assertThat(state.runs()).isEmpty();
    assertThat(state.started()).isEqualTo(1);
  }

  private void drainWhileItsTaskIs(TaskReply.Phase phase) {
    var _ = add(RULE, false);
    var _ = after(new ResidentCommand.Tick());
    NetworkTask body = RULE.task(node(1), TWO);
    var _ =
        after(
            new ResidentCommand.FromTask(
                new TaskReply.Description(FIRST, body, phase, 1, node(1), "", 0, List.of(), null)));
    first = member(1, NodeKind.RHIZOMORPH, "north", "drained");
    var _ = after(new ResidentCommand.Tick());
  }

  @Test
  void usersTaskWithItsId_isNotTakenForItsOwn() {
    var _ = add(RULE, false);
    var _ = after(new ResidentCommand.Tick());
    NetworkTask foreign =
        new NetworkTask.RunComponent(RULE.component(), VersionRange.ANY, RULE.work());

    ResidentState state =
        after(
            new ResidentCommand.FromTask(
                new TaskReply.Description(
                    FIRST, foreign, TaskReply.Phase.RUNNING, 1, node(1), "", 0, List.of(), null)));

    assertThat(state.runs().values())
        .singleElement()
        .returns("another task has its id", ResidentState.Run::failure);
  }

  @Test
  void view_thatIsBehindTheLog_doesNotGoBackToAnOlderVersion() {
    var _ = add(RULE, false);
    var _ = after(new ResidentCommand.Tick());
    log.set(new Residents.Log(6, ONE));

    ResidentState state =
        after(
            new ResidentCommand.FromTask(
                new TaskReply.Refused(FIRST, TaskReply.Reason.NO_RELEASE, "not yet")));

    assertThat(state.runs().values())
        .singleElement()
        .returns(TWO, ResidentState.Run::version)
        .returns("not yet", ResidentState.Run::failure);
  }

  @Test
  void offlineRun_isRecordedOnlyByAResidentThatHasHadATask() {
    assertThat(record()).isEmpty();
    var _ = add(RULE, false);
    var _ = after(new ResidentCommand.Tick());

    assertThat(record()).containsExactly(new ResidentEvent.RanOffline(node(1), OFFLINE));
  }

  private List<ResidentEvent> record() {
    return kit
        .runCommand(
            new ResidentCommand.RecordOffline(node(1), OFFLINE, ACTORS.system().ignoreRef()))
        .events()
        .stream()
        .map(stored -> ResidentActor.EVENTS.decode(stored.payload()))
        .toList();
  }

  @Test
  void eventsAndState_keepTheirStoredForm() {
    List<ResidentEvent> events =
        List.of(
            new ResidentEvent.RuleSet(rule("node=1", "serve", "qemu")),
            new ResidentEvent.TaskStarted(node(1), FIRST, ONE, 7, "matches"),
            new ResidentEvent.TaskEnded(node(1), FIRST, 1, "boom"),
            new ResidentEvent.RestartRequested(),
            new ResidentEvent.RemovalRequested(),
            new ResidentEvent.TaskStopping(node(1), FIRST, "removed"),
            new ResidentEvent.RanOffline(node(1), OFFLINE),
            new ResidentEvent.Removed());
    ResidentState state =
        ResidentState.EMPTY.after(events.get(0)).after(events.get(1)).after(events.get(2));

    Golden.verify(ResidentEvent.class, ResidentActor.EVENTS, events);
    Golden.verify(ResidentState.class, ResidentActor.STATES, List.of(state));
    ResidentEvent batched =
        new ResidentEvent.RuleSet(
            new ResidentRule(RULE.component(), RULE.range(), RULE.work(), RULE.selector(), 2));
    Golden.verify(ResidentActor.EVENTS, batched);
    Golden.verify(ResidentActor.STATES, state.after(batched));
  }

  @Test
  void messages_keepTheirFormOnTheWire() {
    ActorRef<ResidentReply> to = ACTORS.<ResidentReply>createTestProbe().ref();
    ResidentReply.Status status = ResidentReply.Status.FAILING;

    RoundTrips.verify(
        ACTORS.system(),
        ResidentCommand.class,
        List.of(
            new ResidentCommand.Add(rule("zone=north", "serve", "qemu"), true, CAUSE, to),
            new ResidentCommand.Remove(CAUSE, to),
            new ResidentCommand.Restart(CAUSE, to),
            new ResidentCommand.Describe(to),
            new ResidentCommand.RecordOffline(node(1), OFFLINE, to),
            new ResidentCommand.Wake(),
            new ResidentCommand.Stop(),
            new ResidentCommand.Tick(),
            new ResidentCommand.FromTask(new TaskReply.Unknown(FIRST))));
    RoundTrips.verify(
        ACTORS.system(),
        ResidentReply.class,
        List.of(
            new ResidentReply.Unknown(),
            new ResidentReply.OtherRule(),
            new ResidentReply.Description(
                "agent",
                RULE,
                status,
                "boom",
                List.of(new ResidentReply.NodeLine(node(1), status, FIRST, ONE, 1, "boom")))));
  }
}
