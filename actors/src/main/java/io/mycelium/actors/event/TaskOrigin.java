package io.mycelium.actors.event;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * The work that a task belongs to. Only this type builds and parses the ids that the fleet gives
 * its own tasks.
 *
 * <p>Users choose ids freely, so an id alone proves nothing: {@link #of} also checks the cause of
 * the submission.
 */
public sealed interface TaskOrigin {
  /** A task that a person, a client or a component has submitted under an id of their choice. */
  record Direct(TaskId task) implements TaskOrigin {}

  /** A task that runs the items {@code first} to {@code last} of a job, which count from 0. */
  sealed interface OfJob extends TaskOrigin {
    /** The command in the cause of the submission. */
    String COMMAND = "job";

    String job();

    int first();

    int last();

    /** The id {@code job.NAME}, which stands for a whole job, for example as a predecessor. */
    static TaskId idOf(String job) {
      return new TaskId(OriginParser.JOB_PREFIX + job);
    }

    /** The job that an id from {@link #idOf} stands for. */
    static Optional<String> nameIn(String id) {
      return id.startsWith(OriginParser.JOB_PREFIX)
          ? Optional.of(id.substring(OriginParser.JOB_PREFIX.length()))
          : Optional.empty();
    }
  }

  /** One item of a job: {@code job.NAME.N}, with N from 1. */
  record Item(String job, int first) implements OfJob {
    @Override
    public int last() {
      return first;
    }

    @Override
    public TaskId task() {
      return new TaskId(OfJob.idOf(job) + "." + (first + 1));
    }
  }

  /** Several items of a job in one task: {@code job.NAME.N-M}. */
  record Batch(String job, int first, int last) implements OfJob {
    @Override
    public TaskId task() {
      return new TaskId(new Item(job, first).task() + "-" + (last + 1));
    }
  }

  /** A task that is named after its work, and may be reused: {@code step.KEY.N}, with N from 1. */
  record Step(String key, int number) implements TaskOrigin {
    /** The command in the cause of the submission. */
    public static final String COMMAND = "step";

    /** The id of the task with this number among those of one key. */
    public static TaskId idOf(Digest key, int number) {
      return new Step(key.hex().substring(0, OriginParser.KEY_DIGITS), number).task();
    }

    /** The trace of a step's submission: the run or job that starts it, and the request. */
    public static String trace(TaskId starter, String request) {
      return starter + " " + request;
    }

    /** Whether the task with this cause is a step; no other submission has such a cause. */
    public static boolean isSubmittedWith(Cause submission) {
      return submission.command().equals(COMMAND);
    }

    /** The id of the run or job that has submitted a step with this cause. */
    public static Optional<String> starter(Cause submission) {
      int end = submission.trace().indexOf(' ');
      return isSubmittedWith(submission) && end > 0
          ? Optional.of(submission.trace().substring(0, end))
          : Optional.empty();
    }

    @Override
    public TaskId task() {
      return new TaskId("step." + key + "." + number);
    }
  }

  /**
   * A run of a schedule: {@code NAME.20270131T0600Z} or {@code NAME.manual-N}. A run with items is
   * a job that has this id as its name.
   */
  record ScheduledRun(String schedule, String occasion) implements TaskOrigin {
    /** The command in the cause of the submission. */
    public static final String COMMAND = "schedule";

    private static final String MANUAL = "manual-";
    private static final DateTimeFormatter DUE =
        DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmm'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * The id {@code schedule.NAME}, which stands for a whole schedule, for example in an erasure.
     */
    public static TaskId idOf(String schedule) {
      return new TaskId("schedule." + schedule);
    }

    /** The run that is due at a time. */
    public static ScheduledRun at(String schedule, Instant due) {
      return new ScheduledRun(schedule, DUE.format(due));
    }

    /** The run that a person has triggered. */
    public static ScheduledRun manual(String schedule, long number) {
      return new ScheduledRun(schedule, MANUAL + number);
    }

    /** The run that a job is. Its name proves that, since users can't give a job such a name. */
    public static Optional<ScheduledRun> ofJob(String job) {
      return OriginParser.run(job);
    }

    /** When it was due; empty if a person has triggered it. */
    public Optional<Instant> due() {
      return occasion.startsWith(MANUAL)
          ? Optional.empty()
          : Optional.of(DUE.parse(occasion, Instant::from));
    }

    @Override
    public TaskId task() {
      return new TaskId(schedule + "." + occasion);
    }
  }

  /** A task that runs until its service or resident stops it. Later tasks have higher numbers. */
  sealed interface Endless extends TaskOrigin {
    /** The command in the cause of the submission. */
    String COMMAND = "reconcile";

    /** The command if the owner has cancelled the task before the submission arrived. */
    String WITHDRAWAL = "withdraw-task";

    /** Whether the task with this cause is one; no other submission has such a cause. */
    static boolean isSubmittedWith(Cause submission) {
      return submission.command().equals(COMMAND) || submission.command().equals(WITHDRAWAL);
    }
  }

  /** A replica of a service: {@code service.NAME.N}. */
  record Replica(String service, long number) implements Endless {
    /** The id {@code service.NAME}, which stands for all replicas, for example in a policy. */
    public static TaskId idOf(String service) {
      return new TaskId("service." + service);
    }

    @Override
    public TaskId task() {
      return new TaskId(idOf(service) + "." + number);
    }
  }

  /** The task of a resident on one node: {@code resident.NAME.N}. */
  record Resident(String resident, long number) implements Endless {
    /** The id {@code resident.NAME}, which stands for all its tasks, for example in a policy. */
    public static TaskId idOf(String resident) {
      return new TaskId("resident." + resident);
    }

    @Override
    public TaskId task() {
      return new TaskId(idOf(resident) + "." + number);
    }
  }

  /** The task's id. */
  TaskId task();

  /** The origin of a task, given the cause of its first event. */
  static TaskOrigin of(TaskId task, Cause submission) {
    TaskOrigin claimed = claimedBy(task);
    String command = submission.command();
    boolean confirmed =
        switch (claimed) {
          case Direct _ -> true;
          case OfJob _ -> command.equals(OfJob.COMMAND);
          case Step _ -> Step.isSubmittedWith(submission);
          case ScheduledRun _ -> command.equals(ScheduledRun.COMMAND);
          case Endless _ -> Endless.isSubmittedWith(submission);
        };
    return confirmed ? claimed : new Direct(task);
  }

  /**
   * The origin that an id suggests. Use it for ids that the owner supplies, for ids without a task,
   * and where a user's task with such an id comes to no harm; else use {@link #of}.
   */
  static TaskOrigin claimedBy(TaskId task) {
    return OriginParser.parse(task.value()).orElseGet(() -> new Direct(task));
  }

  /** The same for any string; empty unless it has the form of this kind. */
  static <T extends TaskOrigin> Optional<T> claimedBy(String id, Class<T> kind) {
    return OriginParser.parse(id).flatMap(origin -> origin.as(kind));
  }

  /** This origin, if it is of the kind. */
  default <T extends TaskOrigin> Optional<T> as(Class<T> kind) {
    return kind.isInstance(this) ? Optional.of(kind.cast(this)) : Optional.empty();
  }

  /** Whether jobs and pipelines submit such tasks in large numbers. */
  default boolean isBulk() {
    return this instanceof OfJob || this instanceof Step;
  }
}
