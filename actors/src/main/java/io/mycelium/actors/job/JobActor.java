package io.mycelium.actors.job;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.ReconcilingEntity;
import io.mycelium.actors.task.TaskReply;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The event-sourced entity of one job. {@link JobDecisions} decides the events, and {@link
 * JobTasks} drives the open items. Items that end during one write share the next.
 */
public final class JobActor extends ReconcilingEntity<JobCommand, JobEvent, JobState> {
  /** The type; the entity id is the job's name. */
  public static final EntityTypeKey<JobCommand> KEY = EntityTypeKey.create(JobCommand.class, "Job");

  /** The codec of the stored events. */
  public static final EventCodec<JobEvent> EVENTS = EventCodec.of(JobEvent.class);

  static final EventCodec<JobState> STATES =
      EventCodec.of(JobState.class).withUpcast("job.state", 1, fields -> fields);

  /** The declaration of this type of entity. */
  public static final EntityType<JobCommand, JobEvent, JobState> TYPE =
      new EntityType<>(
          KEY, EVENTS, STATES, JobState.EMPTY, new JobCommand.Wake(), new JobCommand.Stop());

  private final JobName name;
  private final JobPorts ports;
  private final JobTasks tasks;
  private final ItemPace pace = new ItemPace();
  private final ActorRef<JobCommand> self;

  /** Whether a {@code Wake} of the entity to itself is on its way; launches set it too. */
  private final AtomicBoolean waking = new AtomicBoolean();

  /** Whether the job was described since the last tick, which keeps an ended one in memory. */
  private boolean watched;

  private JobActor(JobName name, JobPorts ports, Host<JobCommand> host) {
    super(TYPE, name.value(), host, ports.entities(), ports.clock());
    this.name = name;
    this.ports = ports;
    this.self = host.context().getSelf();
    this.tasks =
        new JobTasks(
            name,
            ports,
            host.context().messageAdapter(TaskReply.class, JobCommand.FromTask::new),
            this::wake);
  }

  /** The entity of a job; {@code shard} is asked to passivate it while it is not open. */
  public static Behavior<JobCommand> create(
      JobName name, JobPorts ports, ActorRef<ClusterSharding.ShardCommand> shard) {
    return hosted(
        shard,
        host ->
            new JobActor(name, ports, host)
                .repeating(host.timers(), new JobCommand.Tick(), ports.tick()));
  }

  @Override
  protected boolean isOpen(JobState state) {
    return state.isOpen();
  }

  @Override
  protected void recovered(JobState state) {
    tasks.reset();
    tasks.repeat(state);
  }

  @Override
  protected Cause causeOf(JobCommand command) {
    return switch (command) {
      case JobCommand.Submit submit -> submit.by().cause("submit-job");
      case JobCommand.Cancel cancel -> cancel.by().cause("cancel-job");
      case JobCommand.Retry retry -> retry.by().cause("retry-job");
      case JobCommand.RetryItem retry -> retry.cause();
      default -> Cause.of("core:job", "collect");
    };
  }

  @Override
  protected Decision<JobEvent, JobState> decide(JobState state, JobCommand command) {
    return switch (command) {
      case JobCommand.Submit(var plan, var by, var replyTo) ->
          answer(
              state,
              JobDecisions.submit(state, new JobEvent.Submitted(plan, by, ports.clock().instant())),
              replyTo);
      case JobCommand.Cancel(var by, var replyTo) ->
          answer(state, JobDecisions.cancel(state, by), replyTo);
      case JobCommand.Retry(var by, var replyTo, var baseline, var recipe) ->
          answer(
              state,
              JobDecisions.retry(state, new JobEvent.Retried(by, baseline, recipe)),
              replyTo);
      case JobCommand.RetryItem(int item, var cause, var replyTo) -> {
        JobDecisions.Verdict verdict =
            JobDecisions.retryItem(state, new JobEvent.ItemRetried(item, cause));
        if (!verdict.events().isEmpty()) {
          tasks.forget(item);
        }
        yield answer(state, verdict, replyTo);
      }
      case JobCommand.Describe(var replyTo) -> {
        watched = true;
        yield Decision.reply(replyTo::tell, described(state));
      }
      case JobCommand.FromTask(var reply) -> {
        if (reply instanceof TaskReply.Description task) {
          pace.saw(task, ports.clock().millis());
        }
        tasks.answered(state, reply);
        yield Decision.none();
      }
      case JobCommand.Wake() -> wakeUp(state);
      case JobCommand.Tick() -> tick(state);
      case JobCommand.Stop() -> stop(state);
    };
  }

  private Decision<JobEvent, JobState> answer(
      JobState state, JobDecisions.Verdict verdict, ActorRef<JobReply> replyTo) {
    return verdict.refusal().isEmpty()
        ? Decision.<JobEvent, JobState>persistAll(resized(state, verdict.events()))
            .thenRun(tasks::repeat)
            .thenReply(replyTo::tell, this::described)
        : Decision.reply(
            replyTo::tell, new JobReply.Refused("job %s %s".formatted(name, verdict.refusal())));
  }

  private Decision<JobEvent, JobState> tick(JobState state) {
    if (!state.isOpen() && !watched) {
      passivate();
    }
    watched = false;
    tasks.repeat(state);
    return store(resized(state, collect(state)));
  }

  /** Short items widen a job at once, while only a tick narrows it. */
  private Decision<JobEvent, JobState> wakeUp(JobState state) {
    List<JobEvent> ends = collect(state);
    boolean widens =
        !ends.isEmpty()
            && state.parallel() < ItemPace.shortWidth(state.plan().template().work())
            && isQuick();
    return store(widens ? resized(state, ends) : ends);
  }

  private boolean isQuick() {
    return pace.isQuick(ports.clock().millis());
  }

  private List<JobEvent> collect(JobState state) {
    waking.set(false);
    tasks.advance(state);
    return JobDecisions.collect(state, tasks.known());
  }

  /** The events, and then the change of width that is due. */
  private List<JobEvent> resized(JobState state, List<JobEvent> events) {
    JobState next = state;
    for (JobEvent event : events) {
      next = next.after(event);
    }
    return Stream.concat(
            events.stream(), JobDecisions.resize(next, ports.places(), isQuick()).stream())
        .toList();
  }

  private Decision<JobEvent, JobState> store(List<JobEvent> events) {
    return Decision.<JobEvent, JobState>persistAll(events).thenRun(tasks::advance);
  }

  private void wake() {
    if (!waking.getAndSet(true)) {
      self.tell(new JobCommand.Wake());
    }
  }

  private JobReply described(JobState state) {
    return state.submitted() == null
        ? new JobReply.Unknown()
        : new JobReply.Description(state, tasks.delay(), tasks.isBlocked());
  }
}
