package io.mycelium.node.join;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.gateway.WorkerDepartures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Carries out the signed steps of {@code mycelium leave}, each for its signer only. Blocks.
 *
 * @param boundTasks names waiting tasks that only this node can run
 */
public record LeavingWorkers(
    WorkerDepartures departures,
    FleetCommands commands,
    Function<NodeId, List<String>> boundTasks) {
  private static final int MAX_NAMED = 5;
  private static final Duration FORGET_PATIENCE = Duration.ofSeconds(4);
  private static final Duration POLL = Duration.ofMillis(200);

  /** The progress of a step. A worker that is removed already has nothing left to do. */
  public DrainWork step(NodeId worker, JoinMessages.Leaving step) {
    if (departures.isRemoved(worker)) {
      return done(List.of());
    }
    if (departures.isHeldByAnother(worker, step.incarnation())) {
      throw new ApiException(
          ApiError.CONFLICT,
          "another process of this worker holds its lease. If this directory is a copy, run 'mycelium down' here and delete it. To remove the worker itself, run 'mycelium leave' where it runs, or 'mycelium node remove %s' with an admin's token"
              .formatted(worker));
    }
    Optional<String> why = departures.needsRoot(worker);
    if (why.isPresent()) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "the root must remove this worker, with 'mycelium node remove %s': %s"
              .formatted(worker, why.get()));
    }
    Principal who = new Principal("node:" + worker, Role.OPERATOR);
    return step.remove() ? remove(worker, who) : drain(worker, step, who);
  }

  private DrainWork drain(NodeId worker, JoinMessages.Leaving step, Principal who) {
    DrainOrder order =
        new DrainOrder(
            worker, true, step.id(), true, Duration.ofSeconds(step.timeoutSeconds()), true);
    try {
      return Objects.requireNonNull(
          commands.drain(order, who).orThrow().as(NodesApi.DrainFacts.class).work());
    } catch (ApiException e) {
      if (e.error() == ApiError.NOT_FOUND) {
        // The worker has never started.
        return done(List.of());
      }
      throw e;
    }
  }

  private DrainWork remove(NodeId worker, Principal who) {
    List<String> notes;
    try {
      notes = departures.remove(worker, who);
    } catch (RefusedException e) {
      throw new ApiException(ApiError.CONFLICT, String.valueOf(e.getMessage()));
    }
    // The periodic sweep does the same later, but 'status' should be right when 'leave' ends.
    Deadline patience = Deadline.after(FORGET_PATIENCE);
    while (!departures.forget(worker) && !patience.isOver()) {
      Deadline.pauseUnlessInterrupted(POLL);
    }
    return done(Stream.concat(notes.stream(), stranded(boundTasks.apply(worker))).toList());
  }

  static Stream<String> stranded(List<String> tasks) {
    String note =
        "these tasks are bound to it, and wait until 'mycelium task cancel TASK': %s%s"
            .formatted(
                String.join(", ", tasks.subList(0, Math.min(MAX_NAMED, tasks.size()))),
                tasks.size() > MAX_NAMED ? " and more" : "");
    return tasks.isEmpty() ? Stream.empty() : Stream.of(note);
  }

  private static DrainWork done(List<String> notes) {
    return new DrainWork("done", List.of(), 0, notes, List.of(), "");
  }
}
