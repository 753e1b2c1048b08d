package io.mycelium.actors.task;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.placement.FleetViews;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * The ports of a task entity.
 *
 * @param entities reaches the instances
 * @param fleet the view of the nodes
 * @param queue the open tasks of this node
 * @param clock the time that is written into events
 * @param nanos a monotonic clock, for limits
 * @param settings the task's intervals and time limits
 * @param recovering receives the persistence id of a task that is about to recover
 * @param observer follows the task's states
 * @param runners gives a grant on a worker the runner through which this member reaches it
 * @param keys the keys of erasable tasks
 * @param jobs the ends of the jobs that tasks wait for
 * @param adoption decides how long a paused attempt is awaited
 */
public record TaskPorts(
    Entities entities,
    FleetViews fleet,
    TaskQueue queue,
    InstantSource clock,
    LongSupplier nanos,
    TaskSettings settings,
    Consumer<String> recovering,
    TaskObserver observer,
    UnaryOperator<LeaseReply.Granted> runners,
    TaskKeys keys,
    AwaitedJobs jobs,
    AdoptionPorts adoption) {
  /** Ports without workers, keys, jobs and adoption, of a task that nobody observes. */
  public TaskPorts(
      Entities entities,
      FleetViews fleet,
      TaskQueue queue,
      InstantSource clock,
      LongSupplier nanos,
      TaskSettings settings,
      Consumer<String> recovering) {
    this(
        entities,
        fleet,
        queue,
        clock,
        nanos,
        settings,
        recovering,
        TaskObserver.NONE,
        UnaryOperator.identity(),
        TaskKeys.NONE,
        AwaitedJobs.NONE,
        AdoptionPorts.NONE);
  }

  /** The rules of adoption at this moment. */
  AdoptionDecisions adoptionRules() {
    return new AdoptionDecisions(
        adoption.lostAfter().get(), clock.instant(), adoption.uptime().get(), adoption.member());
  }
}
