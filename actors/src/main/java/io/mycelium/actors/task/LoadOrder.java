package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.ComponentId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The order in which an attempt leases its components: providers before their consumers. */
final class LoadOrder {
  private LoadOrder() {}

  /** All that the attempt leases; the component that runs the operation comes last. */
  static List<Need> of(TaskState.Attempting current, FleetViews fleet) {
    List<Need> named = current.order().body().loads();
    Stream<Need> all = Stream.concat(current.besides().stream(), named.reversed().stream());
    if (named.size() == 1 || current.besides().isEmpty()) {
      return all.toList();
    }
    // A provider that the task names is not in 'besides', though one of those may need it.
    List<ComponentId> resolved = resolved(current, named.getFirst(), fleet.current().releases());
    return all.sorted(
            Comparator.comparingInt(
                need ->
                    resolved.contains(need.component())
                        ? resolved.indexOf(need.component())
                        : resolved.size()))
        .toList();
  }

  private static List<ComponentId> resolved(
      TaskState.Attempting current, Need first, FleetView.ReleaseView view) {
    Besides besides =
        view.resolve(first.component(), first.range())
            .map(newest -> view.takenOn(current.node(), newest, first.range()))
            .map(taken -> view.besides(current.node(), taken))
            .orElse(Besides.NOTHING);
    return besides instanceof Besides.Found(List<ReleaseFacts> releases)
        ? releases.stream().map(ReleaseFacts::component).toList()
        : List.of();
  }
}
