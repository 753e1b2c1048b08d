package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Extensible;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link JobActor}.
 *
 * @param submitted null while there is no such job; has the baseline or recipe of the latest retry
 * @param retriedBy the latest retry; null before the first
 * @param cancelledBy null unless the job was cancelled since its submission or latest retry
 * @param failures the first failures since then
 * @param width the number of the latest {@link JobEvent.Resized}; null before the first
 * @param itemRetries those of open items; null for none
 */
@EventType(name = "job.state", version = 3, baseVersion = 2)
public record JobState(
    JobEvent.@Nullable Submitted submitted,
    @Nullable Submitter retriedBy,
    @Nullable Submitter cancelledBy,
    JobItems items,
    List<JobEvent.Failure> failures,
    @Added @Nullable Integer width,
    @Added @Nullable List<JobEvent.ItemRetried> itemRetries)
    implements Folding<JobEvent, JobState>, Extensible {
  /** Before the first event. */
  public static final JobState EMPTY =
      new JobState(null, null, null, JobItems.NONE, List.of(), null, null);

  private static final int MAX_FAILURES = 10;

  /** The status of a job or of one item. */
  public enum Status {
    /** The item's turn has not come. */
    WAITING,
    /** The item's task is open, or the job has such items. */
    RUNNING,
    /** The job waits for its cancelled tasks to end. */
    CANCELLING,
    /** The item has succeeded, or every item of the job. */
    SUCCEEDED,
    /** The item's task was refused, failed or was cancelled; the job has ended with such items. */
    FAILED,
    /** The job was stopped on request. */
    CANCELLED;

    /** The name that users see. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  public JobState after(JobEvent event) {
    return switch (event) {
      case JobEvent.Submitted first ->
          new JobState(first, null, null, items, failures, width, null).filled();
      case JobEvent.ItemsEnded ended ->
          with(
                  items.without(ended),
                  Stream.concat(failures.stream(), ended.failed().stream()),
                  retries())
              .filled();
      case JobEvent.Resized(int next) ->
          new JobState(submitted, retriedBy, cancelledBy, items, failures, next, itemRetries)
              .filled();
      case JobEvent.CancelRequested(var by) ->
          new JobState(submitted, retriedBy, by, items, failures, width, itemRetries);
      case JobEvent.Ended() -> this;
      case JobEvent.ItemRetried retry ->
          with(
              items.reopened(retry.item()),
              failures.stream().filter(failure -> failure.item() != retry.item()),
              Stream.concat(
                  retries().filter(other -> other.item() != retry.item()), Stream.of(retry)));
      case JobEvent.Retried retry ->
          new JobState(
                  submittedWith(retry), retry.by(), null, items.rewound(), List.of(), width, null)
              .filled();
    };
  }

  private JobState with(
      JobItems next, Stream<JobEvent.Failure> failed, Stream<JobEvent.ItemRetried> retried) {
    List<JobEvent.ItemRetried> open = retried.filter(retry -> next.isOpen(retry.item())).toList();
    return new JobState(
        submitted,
        retriedBy,
        cancelledBy,
        next,
        failed.limit(MAX_FAILURES).toList(),
        width,
        open.isEmpty() ? null : open);
  }

  private Stream<JobEvent.ItemRetried> retries() {
    return itemRetries == null ? Stream.empty() : itemRetries.stream();
  }

  /** The cause of the retry of an open item, if a user has asked for that of this item alone. */
  public Optional<Cause> retryOf(int item) {
    return retries()
        .filter(retry -> retry.item() == item)
        .map(JobEvent.ItemRetried::cause)
        .findAny();
  }

  /** Whether the task of an open item may have failed before. */
  boolean hasRetries() {
    return retriedBy != null || itemRetries != null;
  }

  // COMPAT(0.6): 0.4.0 reads only the base version.
  @Override
  public boolean usesAddedFields() {
    return itemRetries != null;
  }

  private JobEvent.Submitted submittedWith(JobEvent.Retried retry) {
    JobEvent.Submitted first = Objects.requireNonNull(submitted);
    return new JobEvent.Submitted(retry.appliedTo(first.plan()), first.by(), first.time());
  }

  private JobState filled() {
    return cancelledBy == null
        ? new JobState(
            submitted,
            retriedBy,
            null,
            items.filled(plan(), parallel()),
            failures,
            width,
            itemRetries)
        : this;
  }

  /** The number of items or batches that a job that exists keeps open. */
  public int parallel() {
    return plan().followsFleet()
        ? Objects.requireNonNullElse(width, plan().minWidth())
        : plan().parallel();
  }

  /** The plan of a job that exists. */
  public JobPlan plan() {
    return Objects.requireNonNull(submitted).plan();
  }

  /** The principal of the tasks that start now. */
  public Submitter submitter() {
    return retriedBy == null ? Objects.requireNonNull(submitted).by() : retriedBy;
  }

  /** Whether the job exists and has not ended. */
  public boolean isOpen() {
    return !items.open().isEmpty();
  }

  /** The status of a job that exists. */
  public Status status() {
    if (isOpen()) {
      return cancelledBy == null ? Status.RUNNING : Status.CANCELLING;
    }
    if (items.succeeded() == plan().items()) {
      return Status.SUCCEEDED;
    }
    return cancelledBy == null ? Status.FAILED : Status.CANCELLED;
  }

  /** The status of an item. */
  public Status statusOf(int item) {
    if (items.hasFailed(item)) {
      return item < items.next() ? Status.FAILED : Status.WAITING;
    }
    if (item >= items.reached()) {
      return Status.WAITING;
    }
    return items.isOpen(item) ? Status.RUNNING : Status.SUCCEEDED;
  }

  /** The number of items that have failed since the submission or the latest retry. */
  public int failed() {
    return items.failed().get(0, items.next()).cardinality();
  }

  /** The counts of a job that exists, in words. */
  public String tally() {
    return "%d of %d items succeeded, %d failed"
        .formatted(items.succeeded(), plan().items(), failed());
  }
}
