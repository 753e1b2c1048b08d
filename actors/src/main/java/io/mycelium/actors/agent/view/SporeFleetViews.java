package io.mycelium.actors.agent.view;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.spore.SporeView;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fleet as this node believes it to be: the cards of the members and workers, whether they can
 * be reached, and the releases that were verified here.
 */
public final class SporeFleetViews implements FleetViews {
  private static final Duration THINNING = Duration.ofSeconds(1);

  /**
   * The members of the cluster; answers from memory.
   *
   * @param members all members
   * @param reachable the members that can be reached from here
   */
  public record Reach(Set<NodeId> members, Set<NodeId> reachable) {
    /** Copies the sets. */
    public Reach {
      members = Set.copyOf(members);
      reachable = Set.copyOf(reachable);
    }
  }

  private final SporeBoard spores;
  private final WorkerBoard workers;
  private final ComponentRegistry registry;
  private final FleetView.ReleaseView releases;
  private final Supplier<Reach> reach;
  private final ScheduledExecutorService timer;
  private volatile @Nullable Seen last;

  /**
   * The cached view with its inputs: every step of every task asks, and the inputs rarely change.
   */
  private record Seen(
      SporeView heard,
      Reach reach,
      Map<NodeId, WorkerBoard.Worker> workers,
      List<FleetView.NodeFacts> nodes) {}

  /**
   * Views of a fleet.
   *
   * @param releases decides which releases of the registry are used on which node
   * @param timer calls the subscribers back
   */
  public SporeFleetViews(
      SporeBoard spores,
      WorkerBoard workers,
      ComponentRegistry registry,
      FleetView.ReleaseView releases,
      Supplier<Reach> reach,
      ScheduledExecutorService timer) {
    this.spores = spores;
    this.workers = workers;
    this.registry = registry;
    this.releases = releases;
    this.reach = reach;
    this.timer = timer;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
  public FleetView current() {
    SporeView heard = spores.current();
    Reach now = reach.get();
    Map<NodeId, WorkerBoard.Worker> board = workers.current();
    Seen seen = last;
    if (seen == null || seen.heard() != heard || seen.reach() != now || seen.workers() != board) {
      seen = new Seen(heard, now, board, nodes(heard, now, board.values()));
      last = seen;
    }
    return new FleetView(seen.nodes(), releases, FleetView.Load.NONE, spores.capabilities());
  }

  private static List<FleetView.NodeFacts> nodes(
      SporeView heard, Reach now, Collection<WorkerBoard.Worker> workers) {
    return List.copyOf(
        Stream.concat(
                heard.cards().values().stream()
                    .filter(card -> now.members().contains(card.node()))
                    .map(card -> facts(card, now.reachable().contains(card.node()), false)),
                workers.stream()
                    .filter(
                        worker ->
                            worker.presence() != WorkerBoard.Presence.GONE
                                && !now.members().contains(worker.card().node()))
                    .map(worker -> facts(worker.card(), worker.isConnected(), true)))
            .sorted(Comparator.comparing(FleetView.NodeFacts::node))
            .toList());
  }

  @Override
  public Subscription subscribe(Runnable changed) {
    AtomicBoolean pending = new AtomicBoolean();
    AtomicBoolean open = new AtomicBoolean(true);
    Runnable later =
        () -> {
          if (open.get() && pending.compareAndSet(false, true)) {
            var _ =
                timer.schedule(
                    () -> {
                      pending.set(false);
                      if (open.get()) {
                        changed.run();
                      }
                    },
                    THINNING.toMillis(),
                    TimeUnit.MILLISECONDS);
          }
        };
    SporeBoard.Listening cards = spores.listen(later);
    SporeBoard.Listening sessions = workers.listen(later);
    ComponentRegistry.Listening releases = registry.listen(later);
    return () -> {
      open.set(false);
      cards.close();
      sessions.close();
      releases.close();
    };
  }

  private static FleetView.NodeFacts facts(NodeCard card, boolean reachable, boolean worker) {
    CardFacts facts = card.facts();
    CardCapacity capacity = facts.capacity();
    return new FleetView.NodeFacts(
        card.node(),
        card.incarnation(),
        facts.kind(),
        facts.zone(),
        new FleetView.Capacity(
            capacity.cpuIdlePermille() / (double) CardCapacity.FULL_PERMILLE,
            capacity.memoryFreeBytes(),
            capacity.memoryTotalBytes(),
            capacity.diskFreeBytes()),
        facts.holdings()::mayHold,
        reachable,
        facts.drained(),
        worker);
  }
}
