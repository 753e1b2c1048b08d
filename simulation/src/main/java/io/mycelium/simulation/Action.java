package io.mycelium.simulation;

import java.util.Locale;

/** The kinds of steps. The manual's page on the simulation describes each. */
enum Action {
  LOSE(Subject.MESSAGE, 32),
  DELAY(Subject.MESSAGE, 4),
  REPEAT(Subject.MESSAGE, 32),
  REORDER(Subject.MESSAGE, 32),
  FAIL_WRITE(Subject.EVENT, 20),
  UNSURE_WRITE(Subject.EVENT, 20),
  CRASH_AT_WRITE(Subject.EVENT, 1),
  STORE_AWAY(Subject.NONE, 0.3),
  SLOW_STORE(Subject.NONE, 0.5),
  CRASH(Subject.NODE, 1),
  POWER_OFF(Subject.NODE, 0.7),
  DESTROY(Subject.NODE, 0.2),
  POWER_OFF_ALL(Subject.NONE, 0.2),
  RESTART(Subject.NODE, 0.7),
  PARTITION(Subject.NODE, 1),
  PAUSE(Subject.NODE, 2),
  CLOCK_AHEAD(Subject.NODE, 2),
  CLOCK_BEHIND(Subject.NODE, 2),
  MOVE_SHARDS(Subject.ENTITY, 4),
  PASSIVATE(Subject.ENTITY, 4),
  KILL_SLOT(Subject.NODE, 1.5),
  FAIL_LOAD(Subject.NODE, 1.5),
  FAIL_FETCH(Subject.NODE, 1.5),
  MEMORY_PRESSURE(Subject.NODE, 1),

  TASK(Subject.COMPONENT, 12),
  FAILING_TASK(Subject.COMPONENT, 3),
  CANCELLED_TASK(Subject.COMPONENT, 4),
  OVERDUE_TASK(Subject.COMPONENT, 2),
  TASK_CHAIN(Subject.COMPONENT, 2),
  JOB(Subject.COMPONENT, 1.5),
  RETRIED_JOB(Subject.COMPONENT, 1),
  CANCELLED_JOB(Subject.COMPONENT, 1.5),
  SCHEDULE(Subject.COMPONENT, 1),
  RESIDENT(Subject.COMPONENT, 1),
  SERVICE(Subject.COMPONENT, 2),
  CONNECT(Subject.COMPONENT, 3),
  PUBLISH(Subject.COMPONENT, 1),
  DRAIN(Subject.NODE, 1),
  PROMOTE(Subject.NODE, 1),
  PREHEAT(Subject.NODE, 3),
  ROLLOUT(Subject.COMPONENT, 1.5),
  STATEMENT(Subject.COMPONENT, 2),
  PUT(Subject.COMPONENT, 8),
  TOKEN(Subject.NONE, 4),
  AUDIT(Subject.COMPONENT, 4),
  ITEM_PAGE(Subject.COMPONENT, 3),

  // A seed draws in this order, so it keeps its steps when a kind is added at the end.
  FULL_DISK(Subject.NODE, 1.5),
  BUSY_NODE(Subject.NODE, 1.5),
  DROP_LINKS(Subject.NONE, 0.7),
  REPLACE_WORKER(Subject.NONE, 0.4),
  SEAL(Subject.NONE, 2),
  REUSE(Subject.NONE, 5),
  UPLOAD(Subject.COMPONENT, 4),
  SECRET(Subject.COMPONENT, 4),
  REPLACE_KEY(Subject.NONE, 2),
  ROTATE_ROOT(Subject.NONE, 0.3),
  CANARY(Subject.NONE, 1),
  COPIED_TOKEN(Subject.NONE, 3),
  SWAP(Subject.COMPONENT, 3),
  PROGRAM(Subject.COMPONENT, 8),
  SHORT_JOB(Subject.COMPONENT, 0.7),
  REUSING_JOB(Subject.NONE, 0.7);

  /** The kind of name that a step has. */
  enum Subject {
    NONE,
    MESSAGE,
    EVENT,
    NODE,
    ENTITY,
    COMPONENT
  }

  final Subject subject;

  /** The relative frequency among the faults, or among the requests. */
  final double weight;

  Action(Subject subject, double weight) {
    this.subject = subject;
    this.weight = weight;
  }

  /** Whether this is a fault, as opposed to a request of a client. */
  boolean isFault() {
    return compareTo(TASK) < 0 || (compareTo(ITEM_PAGE) > 0 && compareTo(SEAL) < 0);
  }

  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
