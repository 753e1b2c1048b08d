package io.mycelium.actors.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.body.NetworkTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The rules of {@link JobActor}, as pure functions. */
final class JobDecisions {
  /** As many programs as 100 nodes run by default. */
  private static final int MAX_WIDTH = 6_400;

  /** The most failures and steps that fit into one event; further ones wait for the next. */
  private static final int MAX_DETAILS = 1_000;

  private JobDecisions() {}

  /** The events of a request, or why it is refused; {@code refusal} follows the job's name. */
  record Verdict(List<JobEvent> events, String refusal) {
    static Verdict of(JobEvent... events) {
      return new Verdict(List.of(events), "");
    }

    static Verdict refused(String why) {
      return new Verdict(List.of(), why);
    }
  }

  static Verdict submit(JobState state, JobEvent.Submitted request) {
    if (state.submitted() == null) {
      return Verdict.of(request);
    }
    return state.plan().asRequested().grouped().equals(request.plan().asRequested().grouped())
        ? Verdict.of()
        : Verdict.refused("exists with other items or options; choose another name");
  }

  static Verdict cancel(JobState state, Submitter by) {
    if (state.submitted() == null || state.cancelledBy() != null) {
      return Verdict.of();
    }
    return state.isOpen()
        ? Verdict.of(new JobEvent.CancelRequested(by))
        : Verdict.refused("has ended, so there is nothing to cancel");
  }

  static Verdict retry(JobState state, JobEvent.Retried request) {
    if (state.submitted() == null || request.by().equals(state.retriedBy())) {
      return Verdict.of();
    }
    if (state.isOpen()) {
      return Verdict.refused("has not ended; wait for its end, or cancel it first");
    }
    return state.status() == JobState.Status.SUCCEEDED
        ? Verdict.refused("has succeeded, so there is nothing to retry")
        : Verdict.of(request);
  }

  static Verdict retryItem(JobState state, JobEvent.ItemRetried request) {
    if (state.submitted() == null
        || state.retryOf(request.item()).equals(Optional.of(request.cause()))) {
      return Verdict.of();
    }
    if (state.cancelledBy() != null) {
      return Verdict.refused("was cancelled; run its remaining items with 'mycelium job retry'");
    }
    return switch (state.statusOf(request.item())) {
      case FAILED, RUNNING -> Verdict.of(request);
      case WAITING -> Verdict.refused("is being retried, and will reach this item by itself");
      case SUCCEEDED, CANCELLING, CANCELLED -> Verdict.refused("has this item as succeeded");
    };
  }

  /** Records the ends that are known of open items, and the job's end with the last. */
  static List<JobEvent> collect(JobState state, Map<Integer, Launch> known) {
    List<Integer> succeeded = new ArrayList<>();
    List<JobEvent.Failure> failed = new ArrayList<>();
    List<JobEvent.Step> steps = new ArrayList<>();
    int reused = 0;
    for (int item : state.items().open()) {
      Launch launch = known.getOrDefault(item, Launch.OPEN);
      reused += launch.isReused() ? 1 : 0;
      switch (launch.status()) {
        case SUCCEEDED -> succeeded.add(item);
        case FAILED -> failed.add(new JobEvent.Failure(item, launch.reason()));
        case OPEN, DELAYED -> {}
      }
      int number =
          launch.shared() != null
                  && TaskOrigin.claimedBy(launch.shared().task()) instanceof TaskOrigin.Step step
              ? step.number()
              : 0;
      if (launch.hasEnded() && number != 1 && state.plan().recipe() != null) {
        steps.add(new JobEvent.Step(item, number));
      }
      if (failed.size() + steps.size() >= MAX_DETAILS) {
        break;
      }
    }
    if (succeeded.isEmpty() && failed.isEmpty()) {
      return List.of();
    }
    JobEvent ended =
        new JobEvent.ItemsEnded(
            succeeded, failed, reused == 0 ? null : reused, steps.isEmpty() ? null : steps);
    return state.after(ended).isOpen() ? List.of(ended) : List.of(ended, new JobEvent.Ended());
  }

  /**
   * Fits a running job that names no number to the fleet's processors, and to its {@link ItemPace}.
   */
  static List<JobEvent> resize(
      JobState state, ToLongFunction<NetworkTask> places, boolean isQuick) {
    if (!state.isOpen() || state.cancelledBy() != null || !state.plan().followsFleet()) {
      return List.of();
    }
    long wanted =
        ItemPace.width(
            state.plan().template().work(), places.applyAsLong(state.plan().template()), isQuick);
    int width =
        Math.clamp(Math.min(wanted, state.plan().items()), state.plan().minWidth(), MAX_WIDTH);
    return width == state.parallel() ? List.of() : List.of(new JobEvent.Resized(width));
  }
}
