package io.mycelium.node.worker;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.registry.StoredReleases;
import io.mycelium.distribution.Deadline;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.offline.OfflineFolder;
import io.mycelium.node.offline.OfflineResidents;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.node.wiring.NodeContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker's standing orders on its disk, runs them without a link, and reports those runs
 * later. A process that has gone offline never works for the fleet again; the next one does.
 */
final class OfflineWiring {
  private static final Logger LOG = LoggerFactory.getLogger(OfflineWiring.class);
  private static final Duration SAVE_EVERY = Duration.ofSeconds(10);

  private final NodeContext context;
  private final LinkCalls calls;
  private final OfflineFolder folder;
  private final StandingOrders orders;
  private final AtomicBoolean saving = new AtomicBoolean();
  private volatile Supplier<OfflineFolder.Absence> absence;
  private volatile Deadline nextSave = Deadline.after(Duration.ZERO);
  private volatile boolean stored;

  OfflineWiring(NodeContext context, LinkCalls calls) {
    this.context = context;
    this.calls = calls;
    this.folder = new OfflineFolder(context.folders().offline());
    this.orders = new StandingOrders(folder.orders());
    this.absence = counting(folder.absence());
    this.stored = !orders.isEmpty();
    mark(false);
  }

  private static Supplier<OfflineFolder.Absence> counting(OfflineFolder.Absence from) {
    long sinceNanos = System.nanoTime();
    return () ->
        new OfflineFolder.Absence(
            from.contactMs(),
            from.offlineMs() + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos));
  }

  StandingOrders orders() {
    return orders;
  }

  /**
   * A member has answered. That renews the offline time only of orders that the fleet has repeated.
   */
  void linked() {
    if (orders.countLinkedSecond()) {
      absence = counting(new OfflineFolder.Absence(InstantSource.system().millis(), 0));
    }
  }

  /** Stores the changes in the background; to be called once the release log is read. */
  void saveSoon() {
    if ((stored || !orders.isEmpty()) && saving.compareAndSet(false, true)) {
      context.blocking().execute(this::save);
    }
  }

  private void save() {
    try {
      // The orders come first, since a removed one must not outlast a failure of the others.
      folder.save(orders);
      folder.save(context.registry());
      if (nextSave.isOver() || !stored) {
        folder.save(absence.get());
        nextSave = Deadline.after(SAVE_EVERY);
      }
      stored = !folder.orders().orders().isEmpty();
    } catch (UncheckedIOException e) {
      LOG.warn("the orders of offline residents are not saved yet: {}", e.getMessage());
      Deadline.pauseUnlessInterrupted(SAVE_EVERY);
    } finally {
      saving.set(false);
    }
  }

  /** Drops all orders, also on the disk. Blocks. */
  void forget() {
    orders.clear();
    folder.save(orders);
  }

  /** The stored release log, if a process that starts now has an order with time left. */
  Optional<StoredReleases> usable() {
    return orders.saved().orders().stream().anyMatch(order -> order.limitMs() > absenceMs())
        ? folder.releases()
        : Optional.empty();
  }

  private long absenceMs() {
    return absence.get().lengthMs(InstantSource.system().millis());
  }

  /** Runs the orders through the agent, which has this incarnation. */
  void run(Consumer<AgentCommand> agent, long incarnation) {
    mark(true);
    OfflineResidents.start(
        new OfflineResidents.Ports(
            context.node(),
            incarnation,
            orders,
            folder,
            context.registry(),
            agent,
            this::absenceMs,
            InstantSource.system(),
            LeaseKeeper::halt));
  }

  private void mark(boolean offline) {
    Path mark = context.folders().offlineMark();
    try {
      if (offline) {
        Files.write(mark, new byte[0]);
      } else {
        Files.deleteIfExists(mark);
      }
    } catch (IOException e) {
      LOG.warn("'mycelium status' may be wrong about the link: {}", e.toString());
    }
  }

  /**
   * Has the fleet record the runs of earlier processes. Blocks until it has, or the link is lost.
   */
  void report() {
    while (!calls.isOffline()) {
      try {
        folder.drainRuns(run -> calls.call(Recipient.RESIDENT, "", run, true));
        return;
      } catch (UncheckedIOException | IllegalStateException e) {
        LOG.info("the runs without a link are reported later: {}", e.getMessage());
        Deadline.pauseUnlessInterrupted(SAVE_EVERY);
      }
    }
  }
}
