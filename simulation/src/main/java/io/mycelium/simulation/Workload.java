package io.mycelium.simulation;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Releases;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Turns the requests of a scenario into commands of clients. */
final class Workload {
  static final Cause CAUSE = Cause.of("user", "request");

  static final Principal ADMIN = new Principal("user", Role.ADMIN);
  private static final int CANARY_ROUNDS = 5;
  private static final long CANARY_PAUSE_MS = 20_000;
  private static final Submitter USER = new Submitter("user", "ADMIN", "first");
  private static final Submitter RETRY = new Submitter("user", "ADMIN", "retry");

  private final World world;
  private final Clients clients;
  private final StoreWorkload stores;
  private boolean isFinishing;

  Workload(World world) {
    this.world = world;
    this.clients = world.clients;
    this.stores = new StoreWorkload(world);
  }

  static String idOf(Step step) {
    return step.action().text() + "-" + step.atMs();
  }

  void request(Step step) {
    String id = idOf(step);
    Work brief = work("run-" + step.forMs(), Work.MAX_TIME_LIMIT);
    Work endless = work(SimulatedSlots.ENDLESS, Work.MAX_TIME_LIMIT);
    Scheduling oneRetry = TaskOptionTable.scheduling(Map.of("retries", "1"));
    switch (step.action()) {
      case TASK ->
          submit(
              id,
              step,
              brief.with(TaskOptionTable.scheduling(Map.of("priority", "" + step.number() % 2))),
              () -> awaitEnd(id));
      case FAILING_TASK ->
          submit(
              id,
              step,
              work("fail-" + step.forMs() / 4, Work.MAX_TIME_LIMIT).with(oneRetry),
              () ->
                  task(
                      id,
                      TaskCommand.AwaitEnd::new,
                      _ ->
                          task(
                              id, to -> new TaskCommand.Retry(RETRY.cause("retry"), to), _ -> {})));
      case CANCELLED_TASK ->
          submit(
              id,
              step,
              endless,
              () ->
                  atEnd(
                      step,
                      () -> task(id, to -> new TaskCommand.Cancel(CAUSE, to), _ -> awaitEnd(id))));
      case OVERDUE_TASK ->
          submit(
              id,
              step,
              work(SimulatedSlots.ENDLESS, Duration.ofMillis(step.forMs())).with(oneRetry),
              () -> {});
      case TASK_CHAIN ->
          submit(
              id,
              step,
              brief,
              () ->
                  submit(
                      id + "-next",
                      step,
                      brief.with(TaskOptionTable.scheduling(Map.of("after", id))),
                      () -> {}));
      case JOB -> submitJob(id, step, () -> {});
      case RETRIED_JOB ->
          submitJob(
              id,
              step,
              () ->
                  atEnd(
                      step,
                      () ->
                          job(id, to -> new JobCommand.Cancel(USER, to), _ -> retryJob(id, step))));
      case CANCELLED_JOB ->
          submitJob(
              id,
              step,
              () -> atEnd(step, () -> job(id, to -> new JobCommand.Cancel(USER, to), _ -> {})));
      case SCHEDULE -> addSchedule(id, step, brief);
      case RESIDENT -> addResident(step, endless);
      case SERVICE -> addService(step, endless);
      case CONNECT -> {
        clients.connections.merge(step.subject(), step.number(), Integer::sum);
        atEnd(step, () -> clients.connections.merge(step.subject(), -step.number(), Integer::sum));
      }
      case PUBLISH -> world.releases.publish(step.subject());
      case DRAIN -> drain(step);
      case PROMOTE ->
          clients.<FleetCommand, RoleReply>ask(
              FleetSupervisor.KEY,
              FleetSupervisor.ID,
              to -> new FleetCommand.Promote(node(step), null, false, CAUSE, to),
              _ -> {});
      default -> requestOther(step);
    }
  }

  private void requestOther(Step step) {
    switch (step.action()) {
      case PREHEAT -> preheat(step);
      case ROLLOUT -> new Rollouts(world).start(step);
      case STATEMENT -> stores.statement(step);
      case PUT -> stores.put(step);
      case TOKEN -> stores.token(step);
      case AUDIT -> stores.audit(step);
      case ITEM_PAGE -> stores.itemPage(step);
      case SEAL -> atEnd(step, () -> world.sealing.start(step.number(), this::submitAgain));
      case REUSE -> world.reuse.request(step);
      case UPLOAD -> world.uploads.request(step);
      case SECRET -> world.secrets.set(step);
      case REPLACE_KEY -> world.secrets.replaceKey(step);
      case ROTATE_ROOT -> stores.rotateRoot(step);
      case CANARY -> new Rollouts(world).startSigned(step, () -> useWeb(step, 0));
      case COPIED_TOKEN -> world.tokens.request(step);
      case SWAP -> stores.swap(step);
      case PROGRAM -> submitProgram(step);
      case SHORT_JOB, REUSING_JOB -> new ShortItems(world).submit(step);
      default -> throw new IllegalArgumentException(step + " is no request");
    }
  }

  /** Submits a long task, and makes all later attempts of its component programs. */
  private void submitProgram(Step step) {
    world.keptWork.components.add(step.subject());
    Map<String, String> options =
        step.number() == 1 ? Map.of() : Map.of("lost-after", step.number() % 4 * 20 + "s");
    Work work =
        work("run-" + step.forMs() * 3, Work.MAX_TIME_LIMIT)
            .with(TaskOptionTable.scheduling(options));
    submit(idOf(step), step, work, () -> awaitEnd(idOf(step)));
  }

  /** Gives the id of a removed task to a new one, which must run. */
  private void submitAgain(TaskState.Order removed) {
    String id = removed.task().value();
    submit(id, removed.body(), () -> awaitEnd(id));
  }

  /** Gives the canary and another node a task, and cancels those that wait for a lost node. */
  private void useWeb(Step step, int round) {
    if (round == CANARY_ROUNDS || isFinishing) {
      return;
    }
    List<Machine> all = world.cluster.all();
    for (Machine machine : List.of(all.getFirst(), all.get((step.number() + round) % all.size()))) {
      String id = "%s-%d-%s".formatted(idOf(step), round, machine.name);
      Work work =
          new Work(
              "run-500",
              new byte[0],
              new Work.Requirements(0, null, machine.id),
              new Work.OnCutOff.Stop(),
              Work.MAX_TIME_LIMIT);
      Runnable cancel = () -> task(id, to -> new TaskCommand.Cancel(CAUSE, to), _ -> {});
      submit(
          id,
          new NetworkTask.RunComponent(SignedReleases.WEB, VersionRange.ANY, work),
          () -> world.time.afterMs(CANARY_PAUSE_MS, cancel));
    }
    world.time.afterMs(CANARY_PAUSE_MS, () -> useWeb(step, round + 1));
  }

  /** Resumes all nodes, since a late copy of a request may have drained one again. */
  void resumeNodes() {
    world.journal.nodes.states.forEach(
        (node, state) -> {
          if (state.drained()) {
            setDrained(new NodeId(node), false, () -> {});
          }
        });
  }

  /** Ends the work that would go on forever. */
  void finish() {
    isFinishing = true;
    for (String name : world.journal.services.open) {
      clients.<ServiceCommand, ServiceReply>ask(
          ServiceCommand.KEY, name, to -> new ServiceCommand.Remove(CAUSE, to), _ -> {});
    }
    for (String name : world.journal.residents.open) {
      clients.<ResidentCommand, ResidentReply>ask(
          ResidentActor.KEY, name, to -> new ResidentCommand.Remove(CAUSE, to), _ -> {});
    }
    for (String name : world.journal.schedules.open) {
      clients.<ScheduleCommand, ScheduleReply>ask(
          ScheduleActor.KEY, name, to -> new ScheduleCommand.Pause(true, CAUSE, to), _ -> {});
    }
  }

  private void submit(String id, Step step, Work work, Runnable accepted) {
    submit(id, body(step, work), accepted);
  }

  private void submit(String id, NetworkTask body, Runnable accepted) {
    task(
        id,
        to -> new TaskCommand.Submit(body, CAUSE, to),
        reply -> {
          if (reply instanceof TaskReply.Accepted) {
            clients.acknowledged.put(id, "submitted");
            accepted.run();
          }
        });
  }

  private void awaitEnd(String id) {
    task(
        id,
        TaskCommand.AwaitEnd::new,
        reply -> {
          if (reply instanceof TaskReply.Description told) {
            clients.acknowledged.put(id, told.phase().name().toLowerCase(Locale.ROOT));
          }
        });
  }

  private void submitJob(String id, Step step, Runnable accepted) {
    JobPlan plan =
        new JobPlan(
            body(step, work("run-" + step.forMs() / 2, Work.MAX_TIME_LIMIT)),
            List.of(new JobPlan.Page(Envelope.GENESIS, 6, 0)),
            1 + Math.min(step.number(), 5));
    job(id, to -> new JobCommand.Submit(plan, USER, to), _ -> accepted.run());
  }

  /** A job of size 3 is cancelled again after its retry. */
  private void retryJob(String id, Step step) {
    job(
        id,
        to -> new JobCommand.Retry(RETRY, to),
        reply -> {
          if (reply instanceof JobReply.Refused && world.journal.jobs.open.contains(id)) {
            world.time.afterMs(1_000, () -> retryJob(id, step));
          } else if (step.number() == 3) {
            job(id, to -> new JobCommand.Cancel(RETRY, to), _ -> {});
          }
        });
  }

  private void addSchedule(String id, Step step, Work work) {
    ScheduleRule rule =
        new ScheduleRule(
            "* * * * *",
            "UTC",
            List.of(ScheduleRule.Overlap.values()).get(step.number() % 3),
            step.forMs() % 2 == 0 ? ScheduleRule.Missed.SKIP : ScheduleRule.Missed.ONCE,
            new JobPlan(body(step, work), List.of(), 1));
    clients.<ScheduleCommand, ScheduleReply>ask(
        ScheduleActor.KEY, id, to -> new ScheduleCommand.Add(rule, false, USER, to), _ -> {});
  }

  private void addResident(Step step, Work work) {
    Selector nodes = Selector.parse(step.number() % 2 == 0 ? "sclerotia" : "all", NodeId::new);
    ResidentRule rule =
        new ResidentRule(new ComponentId(step.subject()), VersionRange.ANY, work, nodes);
    clients.<ResidentCommand, ResidentReply>ask(
        ResidentActor.KEY,
        step.subject(),
        to -> new ResidentCommand.Add(rule, true, CAUSE, to),
        _ -> {});
  }

  private void addService(Step step, Work work) {
    ResidentRule replicas =
        new ResidentRule(
            new ComponentId(step.subject()),
            VersionRange.ANY,
            work.withInput(new byte[step.number() % 2]),
            Selector.parse("all", NodeId::new));
    Duration wait = Duration.ofSeconds(10);
    ServiceRule rule =
        new ServiceRule(
            replicas, new Scaling(step.number() % 3, 4, 3, wait), SimulatedSlots.PORT, wait);
    clients.<ServiceCommand, ServiceReply>ask(
        ServiceCommand.KEY,
        step.subject(),
        to -> new ServiceCommand.Add(rule, true, CAUSE, to),
        _ -> {});
  }

  private void preheat(Step step) {
    List<Releases.Release> all = world.releases.published;
    Releases.Release release = all.get(step.number() % all.size());
    clients.<ComponentCommand, PreheatReply>ask(
        ComponentActor.KEY,
        new InstanceId(node(step), release.component()).toString(),
        to -> new ComponentCommand.Preheat(release.version(), CAUSE, to),
        reply -> {
          if (reply instanceof PreheatReply.Refused && world.time.millis() < step.endMs()) {
            world.time.afterMs(1_000, () -> preheat(step));
          }
        });
  }

  private void drain(Step step) {
    NodeId node = node(step);
    setDrained(
        node,
        true,
        () -> {
          world.journal.tasks.open.forEach(
              id -> task(id, to -> new TaskCommand.Move(node, CAUSE, to), _ -> {}));
          atEnd(step, () -> setDrained(node, false, () -> {}));
        });
  }

  private void setDrained(NodeId node, boolean drained, Runnable then) {
    clients.<NodeCommand, NodeReply>ask(
        NodeActor.KEY,
        node.value(),
        to -> new NodeCommand.SetDrained(drained, CAUSE, to),
        _ -> then.run());
  }

  private void task(
      String id, Function<ActorRef<TaskReply>, TaskCommand> request, Consumer<TaskReply> then) {
    clients.ask(TaskActor.KEY, id, request, then);
  }

  private void job(
      String id, Function<ActorRef<JobReply>, JobCommand> request, Consumer<JobReply> then) {
    clients.ask(JobActor.KEY, id, request, then);
  }

  private void atEnd(Step step, Runnable action) {
    world.time.afterMs(step.endMs() - world.time.millis(), action);
  }

  private NodeId node(Step step) {
    return world.cluster.machine(step.subject()).id;
  }

  private static NetworkTask body(Step step, Work work) {
    return new NetworkTask.RunComponent(new ComponentId(step.subject()), VersionRange.ANY, work);
  }

  static Work work(String operation, Duration limit) {
    return new Work(
        operation, new byte[0], Work.Requirements.NONE, new Work.OnCutOff.Stop(), limit);
  }
}
