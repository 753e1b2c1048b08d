package io.mycelium.actors.placement;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.util.Set;

/** Counts the processors that the items of a job are to keep busy. */
public final class Processors {
  /** The items of a job for each processor: one runs while the other is prepared or recorded. */
  public static final int ITEMS_EACH = 2;

  private static final int ONE_MILLI_CPUS = 1_000;

  private static final TaskId ANY = new TaskId("any");

  private Processors() {}

  /**
   * How many such tasks run at once on the eligible nodes, each on its reservation or one
   * processor.
   */
  public static long places(NetworkTask body, FleetView view) {
    return Placement.of(ANY, body, view.with(FleetView.Load.FULL), Set.of())
            instanceof Placement.Nowhere eligible
        ? eligible.full().stream().mapToLong(node -> places(node, body.work(), view)).sum()
        : 0;
  }

  private static int places(NodeId node, Work work, FleetView view) {
    int offered = view.capabilities().offerOf(node).map(NodeOffer::milliCpus).orElse(0);
    int reserved = work.options().milliCpus();
    return Math.clamp(
        offered / (reserved == 0 ? ONE_MILLI_CPUS : reserved), 1, RunnerCommand.MAX_RUNNING);
  }

  /** The tasks that every processor of a node has, up to {@link #ITEMS_EACH}. */
  static long depth(Loads.Fit fit, Work work, FleetView view) {
    return Math.min(ITEMS_EACH, fit.usage().tasks() / places(fit.node().node(), work, view));
  }
}
