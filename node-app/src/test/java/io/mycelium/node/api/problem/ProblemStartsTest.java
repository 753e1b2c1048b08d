package io.mycelium.node.api.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.Revision;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Problem;
import io.mycelium.node.api.entity.TimedJournal;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.History;
import io.mycelium.node.problem.NodeProblems;
import io.mycelium.node.problem.Onsets;
import io.mycelium.node.problem.ResidentProblems;
import io.mycelium.node.problem.ServiceProblems;
import io.mycelium.node.problem.WorkProblems;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The starts of problems follow from the journal, so a member that starts later agrees. */
final class ProblemStartsTest {
  private static final Instant START = TimedJournal.START;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Revision REVISION = new Revision(1, Version.parse("1.0.0"));
  private static final JobEvent ITEM_FAILED =
      new JobEvent.ItemsEnded(List.of(), List.of(new JobEvent.Failure(0, "")));
  private static final NodeId NODE = new NodeId("ab".repeat(32));
  private static final TaskId TASK = new TaskId("task");
  private static final ComponentId APP = new ComponentId("app");
  private static final Work WORK =
      new Work(
          "run",
          new byte[0],
          Work.Requirements.NONE,
          new Work.OnCutOff.Stop(),
          Work.MAX_TIME_LIMIT);
  private static final ResidentRule RULE =
      new ResidentRule(APP, VersionRange.ANY, WORK, Selector.parse("all", NodeId::new));
  private static final Submitter ADA = new Submitter("ada", "OPERATOR", "");
  private static final JobPlan PLAN =
      new JobPlan(
          new NetworkTask.RunComponent(APP, VersionRange.ANY, WORK),
          List.of(new JobPlan.Page(Digest.of(new byte[0]), 1, 0)),
          1);

  private final TimedJournal journal = new TimedJournal();
  private final Onsets onsets = new Onsets(journal);

  private static Instant hour(long hour) {
    return START.plus(Duration.ofHours(hour));
  }

  private static <E> History<E> history(Onsets reader, EventCodec<E> events) {
    return new History<>(reader, "it", events);
  }

  private static Optional<Finding> service(Onsets reader, ServiceReply.Status status) {
    return service(reader, status, null);
  }

  private static Optional<Finding> service(
      Onsets reader, ServiceReply.Status status, @Nullable Boolean onRequest) {
    ServiceRule rule =
        new ServiceRule(RULE, new Scaling(1, 1, 1, Duration.ofMinutes(1)), 80, Duration.ZERO);
    return new ServiceProblems(LIMIT, START)
            .of(
                new ServiceReply.Description(
                    "web", rule, status, "OUTPUT", 1, 0, List.of(), List.of(), List.of(), List.of(),
                    onRequest),
                history(reader, ServiceActor.EVENTS))
            .stream()
            .findFirst();
  }

  private void service(long hour, ServiceEvent event) {
    journal.write("it", hour, ServiceActor.EVENTS.encode(event));
  }

  @Test
  void service_failsSinceItsFirstFailureAfterAHealthyReplica_andEachEventIsReadOnce() {
    service(0, new ServiceEvent.Failed(TASK, 1, false, ""));
    service(1, new ServiceEvent.Healthy(TASK, 1, 80));
    for (int i = 0; i < 230; i++) {
      service(2 + i, new ServiceEvent.Failed(TASK, 1 + i, false, "OUTPUT"));
    }

    Problem first = service(onsets, ServiceReply.Status.FAILING).orElseThrow().problem();
    service(300, new ServiceEvent.Failed(TASK, 231, false, ""));
    var _ = journal.rowsRead();

    assertThat(first.since()).isEqualTo(hour(2));
    assertThat(first.component()).isEqualTo("app");
    assertThat(first.toString()).doesNotContain("OUTPUT");
    assertThat(service(onsets, ServiceReply.Status.FAILING)).map(Finding::problem).contains(first);
    assertThat(journal.rowsRead()).isLessThan(3);
    service(301, new ServiceEvent.Healthy(TASK, 1, 80));
    service(302, new ServiceEvent.Failed(TASK, 1, false, ""));
    assertThat(service(onsets, ServiceReply.Status.FAILING))
        .isEqualTo(service(new Onsets(journal), ServiceReply.Status.FAILING))
        .map(each -> each.problem().since())
        .contains(hour(302));
  }

  @Test
  void service_thatStarts_hasAGrace_andOneRolledBackOnRequestNoProblem() {
    Revision revision = new Revision(1, Version.parse("1.0.0"));
    service(0, new ServiceEvent.RolledBack(revision, revision, ""));

    assertThat(service(onsets, ServiceReply.Status.STARTING).orElseThrow().grace()).isPositive();
    assertThat(service(onsets, ServiceReply.Status.RUNNING)).isEmpty();
    assertThat(service(onsets, ServiceReply.Status.ROLLED_BACK))
        .map(each -> each.problem().id())
        .contains("update-failed:service/web");
    service(1, new ServiceEvent.RollbackRequested(List.of(revision), revision));
    assertThat(service(onsets, ServiceReply.Status.ROLLED_BACK)).isEmpty();
  }

  private static ServiceReply.Description named(
      String name, ServiceReply.Status status, String... hosts) {
    Scaling scaling = new Scaling(1, 1, 1, Duration.ofMinutes(1));
    ServiceRule rule = new ServiceRule(RULE, scaling, 80, Duration.ZERO, List.of(hosts));
    return new ServiceReply.Description(
        name, rule, status, "", 1, 0, List.of(), List.of(), List.of(), List.of(), false);
  }

  @Test
  void rollback_whoseEventsAreSealed_staysAProblem_unlessItWasRequested() {
    assertThat(service(onsets, ServiceReply.Status.ROLLED_BACK, false))
        .map(each -> each.problem().id())
        .contains("update-failed:service/web");
    assertThat(service(onsets, ServiceReply.Status.ROLLED_BACK, true)).isEmpty();
  }

  @Test
  void schedule_whoseFailedRunIsSealed_staysAProblem_alsoBehindManySkippedRuns() {
    ScheduleRule rule =
        new ScheduleRule(
            "@daily", "UTC", ScheduleRule.Overlap.SKIP, ScheduleRule.Missed.SKIP, PLAN);
    ScheduleState state =
        ScheduleState.EMPTY
            .after(new ScheduleEvent.RuleSet(rule, ADA, START))
            .after(new ScheduleEvent.RunEnded("a", false, ""));
    for (int skipped = 0; skipped < 25; skipped++) {
      assertThat(schedule(state)).isPresent();
      state = state.after(new ScheduleEvent.RunsSkipped("b" + skipped, START, ""));
    }

    assertThat(state.runs().past()).hasSize(10);
    assertThat(state.runs().past().getLast().run()).isEqualTo("b24");
    assertThat(schedule(state.after(new ScheduleEvent.RunEnded("c", true, "")))).isEmpty();
  }

  @Test
  void hostName_ofTwoServices_isAProblemOfBoth_afterAGrace() {
    List<Finding> found =
        ServiceProblems.ofHostNames(
            List.of(
                named("docs", ServiceReply.Status.IDLE, "docs.example", "shop.example"),
                named("web", ServiceReply.Status.RUNNING, "shop.example"),
                named("former", ServiceReply.Status.REMOVING, "blog.example"),
                named("blog", ServiceReply.Status.RUNNING, "blog.example")));

    assertThat(found)
        .allSatisfy(
            each -> {
              assertThat(each.problem().says()).contains("shop.example");
              assertThat(each.problem().component()).isEqualTo("app");
              assertThat(each.grace()).isPositive();
            })
        .map(each -> each.problem().id())
        .containsExactly("host-name-shared:service/docs", "host-name-shared:service/web");
  }

  @Test
  void node_thatWasStoppedOnPurpose_hasTimeToRestart() {
    journal.write("it", 0, NodeActor.EVENTS.encode(new NodeEvent.Stopping(1)));
    journal.write("it", 1, NodeActor.EVENTS.encode(new NodeEvent.Lost(1)));
    journal.write("crashed", 1, NodeActor.EVENTS.encode(new NodeEvent.Lost(1)));

    assertThat(NodeProblems.lost("a", history(onsets, NodeActor.EVENTS)))
        .extracting(each -> each.problem().since(), Finding::grace)
        .containsExactly(hour(1), Duration.ofMinutes(2));
    assertThat(NodeProblems.lost("b", new History<>(onsets, "crashed", NodeActor.EVENTS)).grace())
        .isZero();
  }

  @Test
  void resident_failsSinceTheFirstFailureInARow() {
    int hour = 0;
    for (int failures : List.of(1, 2, 1, 2, 3)) {
      ResidentEvent ended = new ResidentEvent.TaskEnded(NODE, TASK, failures, "");
      journal.write("it", hour++, ResidentActor.EVENTS.encode(ended));
    }
    ResidentReply.Status failing = ResidentReply.Status.FAILING;
    List<ResidentReply.NodeLine> lines =
        List.of(new ResidentReply.NodeLine(NODE, failing, TASK, null, 3, ""));

    assertThat(
            new ResidentProblems(LIMIT, START)
                .of(
                    new ResidentReply.Description("agent", RULE, failing, "", lines),
                    history(onsets, ResidentActor.EVENTS)))
        .map(each -> each.problem().since())
        .contains(hour(2));
  }

  @Test
  void schedule_failsUntilARunSucceeds_alsoBehindManySkippedRuns_unlessItIsPaused() {
    ScheduleRule rule =
        new ScheduleRule(
            "@daily", "UTC", ScheduleRule.Overlap.SKIP, ScheduleRule.Missed.SKIP, PLAN);
    List<ScheduleEvent> events = new ArrayList<>();
    events.add(new ScheduleEvent.RuleSet(rule, ADA, START));
    events.add(new ScheduleEvent.RunEnded("a", false, ""));
    events.add(new ScheduleEvent.RunEnded("b", false, ""));
    events.addAll(Collections.nCopies(12, new ScheduleEvent.RunsSkipped("c", START, "")));
    ScheduleState state = ScheduleState.EMPTY;
    for (int i = 0; i < events.size(); i++) {
      journal.write("it", i, ScheduleActor.EVENTS.encode(events.get(i)));
      state = state.after(events.get(i));
    }

    assertThat(schedule(state)).contains(hour(1));
    assertThat(schedule(state.after(new ScheduleEvent.Paused()))).isEmpty();
    assertThat(schedule(state.after(new ScheduleEvent.RunEnded("d", true, "")))).isEmpty();
  }

  private Optional<Instant> schedule(ScheduleState state) {
    return new WorkProblems(LIMIT)
        .of(
            "nightly",
            new ScheduleReply.Description(state, ""),
            history(onsets, ScheduleActor.EVENTS))
        .map(each -> each.problem().since());
  }

  @Test
  void job_thatFailed_isAskedOnce_andListedUntilItIsAcceptedOrRetried() {
    JobState failed =
        JobState.EMPTY
            .after(new JobEvent.Submitted(PLAN, ADA, START))
            .after(new JobEvent.ItemsEnded(List.of(), List.of(new JobEvent.Failure(0, ""))));
    List<String> asked = new ArrayList<>();
    FailedJobs jobs =
        new FailedJobs(
            journal,
            "Job|",
            () -> List.of("good", "books", "retried", "nightly.manual-1"),
            name -> {
              asked.add(name);
              return Optional.of(failed);
            });
    Payload ended = JobActor.EVENTS.encode(new JobEvent.Ended());
    journal.write("Job|good", 0, ended);
    for (String job : List.of("books", "retried", "nightly.manual-1")) {
      journal.write("Job|" + job, 0, JobActor.EVENTS.encode(ITEM_FAILED));
    }
    journal.write("Job|books", 30, ended);
    journal.write("Job|retried", 31, ended);
    journal.write("Job|nightly.manual-1", 32, ended);

    assertThat(jobs.after(Instant.EPOCH)).hasSize(2);
    assertThat(journal.rowsRead()).isLessThan(15);
    journal.write("Job|retried", 41, JobActor.EVENTS.encode(new JobEvent.Retried(ADA, null, null)));
    assertThat(jobs.after(hour(29)))
        .extracting(each -> each.problem().since())
        .containsExactly(hour(30));
    assertThat(jobs.after(hour(30))).isEmpty();
    assertThat(asked).containsExactlyInAnyOrder("books", "retried");
  }

  @Test
  void job_thatIsErasedOrSealed_isNoLongerListed() {
    JobState failed =
        JobState.EMPTY
            .after(new JobEvent.Submitted(PLAN, ADA, START))
            .after(new JobEvent.ItemsEnded(List.of(), List.of(new JobEvent.Failure(0, ""))));
    List<String> left = new ArrayList<>(List.of("erased", "sealed", "other"));
    FailedJobs jobs =
        new FailedJobs(
            journal,
            "Job|",
            () -> left,
            name -> Optional.of(failed).filter(_ -> left.contains(name)));
    Payload any = JobActor.EVENTS.encode(new JobEvent.Ended());
    left.forEach(name -> journal.write("Job|" + name, 1, JobActor.EVENTS.encode(ITEM_FAILED)));
    left.forEach(name -> journal.write("Job|" + name, 1, any));
    assertThat(jobs.after(START)).hasSize(3);

    for (String log : List.of(Erasure.ENTITY, SealLog.ID)) {
      left.removeFirst();
      journal.write(log, 2, any);
      assertThat(jobs.after(START)).hasSize(left.size());
    }
  }

  private static Replica healthy(int number, Revision revision) {
    return new Replica(
        new TaskId("service.web." + number),
        NODE,
        "",
        revision,
        Replica.Stage.HEALTHY,
        1,
        80,
        1,
        "");
  }

  private List<Finding> serving(
      ServiceReply.Status status, Revision revision, List<Replica.Stopped> stopped, Instant now) {
    return new ServiceProblems(LIMIT, now)
        .of(
            new ServiceReply.Description(
                "web",
                named("web", status).rule(),
                status,
                "",
                1,
                0,
                List.of(),
                List.of(healthy(9, revision)),
                stopped,
                List.of(),
                false),
            history(onsets, ServiceActor.EVENTS));
  }

  @Test
  void update_whoseReplicasFindNoRoom_isHeldUpSinceTheFirstOfThem() {
    ServiceEvent started = new ServiceEvent.Started(TASK, NODE, "", REVISION, 1, "");
    service(0, started);
    service(0, new ServiceEvent.Healthy(TASK, 1, 80));
    service(1, started);
    service(2, new ServiceEvent.Failed(TASK, 1, true, ""));
    service(2, started);

    assertThat(serving(ServiceReply.Status.UPDATING, REVISION, List.of(), hour(3)))
        .singleElement()
        .extracting(each -> each.problem().id(), each -> each.problem().since(), Finding::grace)
        .containsExactly("update-failed:service/web", hour(1), LIMIT);
  }

  @Test
  void crashLoop_ofAService_outlastsAHealthyReplica_butNotItsVersion() {
    List<Replica.Stopped> stopped = new ArrayList<>();
    ServiceReply.Status running = ServiceReply.Status.RUNNING;
    for (int number = 0; number < 3; number++) {
      Instant time = START.plus(Duration.ofMinutes(20L * number));
      assertThat(serving(running, REVISION, stopped, time)).isEmpty();
      Replica replica = healthy(number, REVISION);
      stopped.add(new Replica.Stopped(replica, true));
      journal.write(
          "it",
          time,
          ServiceActor.EVENTS.encode(new ServiceEvent.Failed(replica.task(), 1, false, "")));
    }

    assertThat(serving(running, REVISION, stopped, hour(1)))
        .map(each -> each.problem().id())
        .containsExactly("service-failing:service/web");
    assertThat(serving(running, REVISION, stopped, hour(2))).isEmpty();
    assertThat(serving(running, new Revision(1, Version.parse("1.0.1")), stopped, hour(1)))
        .isEmpty();
  }

  private Optional<String> agent(ResidentReply.Status status, Instant now) {
    List<ResidentReply.NodeLine> lines =
        List.of(new ResidentReply.NodeLine(NODE, status, TASK, null, 1, ""));
    return new ResidentProblems(LIMIT, now)
        .of(
            new ResidentReply.Description("agent", RULE, status, "", lines),
            history(onsets, ResidentActor.EVENTS))
        .filter(each -> each.grace().compareTo(LIMIT) <= 0)
        .map(each -> each.problem().says());
  }

  @Test
  void resident_inACrashLoop_orInAnUpdateWithoutEvents_isAProblem() {
    for (int minute : List.of(0, 20, 40)) {
      journal.write(
          "it",
          START.plus(Duration.ofMinutes(minute)),
          ResidentActor.EVENTS.encode(new ResidentEvent.TaskEnded(NODE, TASK, 1, "")));
    }
    assertThat(agent(ResidentReply.Status.RUNNING, hour(1)))
        .contains("its tasks keep failing after their start");
    assertThat(agent(ResidentReply.Status.RUNNING, hour(2))).isEmpty();

    journal.write("it", 3, ResidentActor.EVENTS.encode(new ResidentEvent.RestartRequested()));
    assertThat(agent(ResidentReply.Status.UPDATING, hour(3))).isEmpty();
    assertThat(agent(ResidentReply.Status.UPDATING, hour(4)))
        .contains("its update is held up on 1 of 1 nodes");
  }

  private Optional<String> openJob(String name, boolean blocked, JobEvent... events) {
    JobPlan two =
        new JobPlan(PLAN.template(), List.of(new JobPlan.Page(Digest.of(new byte[0]), 2, 0)), 1);
    JobState state = JobState.EMPTY.after(new JobEvent.Submitted(two, ADA, START));
    for (JobEvent event : events) {
      journal.write(name, 1, JobActor.EVENTS.encode(event));
      state = state.after(event);
    }
    return new WorkProblems(LIMIT)
        .ofOpen(
            name,
            new JobReply.Description(state, "queued", blocked),
            new History<>(onsets, name, JobActor.EVENTS))
        .map(each -> each.problem().says());
  }

  @Test
  void openJob_isAProblem_ifItIsBlockedOrHasFailed_butNotIfItQueues() {
    JobEvent ended = new JobEvent.Ended();
    JobEvent retried = new JobEvent.Retried(ADA, null, null);
    assertThat(openJob("queued", false)).isEmpty();
    assertThat(openJob("blocked", true)).contains("its next items can't start");
    assertThat(openJob("failing", false, ITEM_FAILED))
        .contains("it goes on, but so far 0 of 2 items succeeded, 1 failed");
    assertThat(
            openJob(
                "retried",
                false,
                ITEM_FAILED,
                new JobEvent.ItemsEnded(List.of(1), List.of()),
                ended,
                retried))
        .contains("it has failed, and its retry has not ended");
    assertThat(
            openJob(
                "resumed", false, new JobEvent.CancelRequested(ADA), ITEM_FAILED, ended, retried))
        .isEmpty();
  }
}
