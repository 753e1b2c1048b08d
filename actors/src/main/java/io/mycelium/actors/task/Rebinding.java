package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.placement.Loads;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules for a running attempt whose dependency is lost or replaced: it goes on, and leases the
 * dependency anew. An old lease is released only when its replacement is granted.
 */
final class Rebinding {
  private Rebinding() {}

  /** Whether the attempt has the lease, and can go on with another in its place. */
  static boolean isHeld(TaskState state, Lease lease) {
    return state instanceof TaskState.Attempting current
        && !current.names(lease.component())
        && (current instanceof TaskState.Running running
            ? running.leases().contains(lease)
            : current.attempt() == lease.attempt());
  }

  /** Selects the dependencies of the running versions again; no event while that is undecided. */
  static List<TaskEvent> selected(TaskState state, FleetView view) {
    if (!(state instanceof TaskState.Running running)) {
      return List.of();
    }
    List<ReleaseFacts> run =
        running.leases().stream()
            .filter(lease -> running.names(lease.component()))
            .flatMap(lease -> view.releases().resolve(lease.component(), exactly(lease)).stream())
            .toList();
    return run.size() == running.order().body().loads().size()
            && Loads.of(running.node(), run, running.order().body().baseline(), view.releases())
                instanceof Loads.These these
            && !these.besides().equals(running.besides())
        ? List.of(new TaskEvent.Rebound(running.attempt(), these.besides(), running.leases()))
        : List.of();
  }

  private static VersionRange exactly(Lease lease) {
    return VersionRange.exactly(lease.version());
  }

  /** A lease takes the place of the one on the same component. */
  static List<TaskEvent> leased(TaskState.Running running, Lease lease) {
    List<Lease> leases = new ArrayList<>(running.leases());
    leases.removeIf(is -> is.component().equals(lease.component()));
    leases.add(lease);
    List<NetworkTask.Need> needs = running.needs();
    // The dependencies of a replaced version stay leased until all new leases are granted.
    if (needs.stream().allMatch(need -> leases.stream().anyMatch(need::isMetBy))) {
      leases.removeIf(is -> needs.stream().noneMatch(need -> need.isMetBy(is)));
    }
    return List.of(new TaskEvent.Rebound(running.attempt(), running.besides(), leases));
  }
}
