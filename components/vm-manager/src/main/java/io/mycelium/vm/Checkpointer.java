package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.ram.contract.DistributedRam;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.Link;
import io.mycelium.ram.contract.DistributedRam.LinkState;
import io.mycelium.ram.contract.DistributedRam.Source;
import io.mycelium.ram.contract.DistributedRam.SourceStatus;
import io.mycelium.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Takes the epochs of one guest, and slows it down as the replication asks. */
final class Checkpointer {
  private static final Duration SLICE = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(1);

  /** The link's share of the pause of a migration. */
  private static final Duration LAST_EPOCH_TIME = Duration.ofMillis(30);

  private final DistributedRam ram;
  private final Guest guest;
  private final Source source;
  private final Duration interval;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile List<String> nodes = List.of();
  private volatile @Nullable SourceStatus status;
  private volatile String problem = "";
  private volatile boolean fenced;
  private volatile boolean handingOver;

  Checkpointer(Facilities facilities, MachineRecord machine, Guest guest) {
    MachineSpec.Replication wanted = machine.spec().replication();
    Limits usual = Limits.defaults();
    Duration patience =
        facilities.context().configuration().duration("link-patience", usual.patience());
    this.ram = facilities.ram();
    this.guest = guest;
    this.interval = Duration.ofSeconds(1).dividedBy(wanted.epochsPerSecond());
    this.source =
        new Source(
            machine.region(),
            guest.identity().folder().resolve(MachineFolders.RAM).toString(),
            machine.owner().fence(),
            guest.pid(),
            List.of(),
            new Limits(usual.epochTime(), patience, wanted.maxBytesPerSecond()));
  }

  void replicateTo(List<NodeId> replicas) {
    nodes = replicas.stream().map(NodeId::value).toList();
  }

  Optional<Link> link(NodeId node) {
    return Optional.ofNullable(status).flatMap(it -> it.link(node.value()));
  }

  int throttlePercent() {
    return Optional.ofNullable(status).map(SourceStatus::throttlePercent).orElse(0);
  }

  /** Why the last epoch failed on this node; empty if it didn't. */
  String problem() {
    return problem;
  }

  /** Whether a replica knows a newer owner; the guest has been killed then. */
  boolean isFenced() {
    return fenced;
  }

  /** Takes epochs until it is closed. */
  @Nullable Void run() throws InterruptedException {
    Deadline next = Deadline.now();
    while (!closed.await(next.left().toNanos(), TimeUnit.NANOSECONDS)) {
      next = Deadline.after(guest.isPaused() ? IDLE_INTERVAL : interval);
      turn.lockInterruptibly();
      try {
        if (closed.getCount() > 0 && !handingOver && !epoch()) {
          next = Deadline.after(Duration.ofMillis(10));
        }
        problem = "";
      } catch (RuntimeException e) {
        problem = MachineException.textOf(e);
        next = Deadline.after(IDLE_INTERVAL);
      } finally {
        turn.unlock();
      }
    }
    return null;
  }

  /** Takes an epoch out of turn, so that a failover keeps a pause or a resume. */
  void epochNow() throws InterruptedException {
    turn.lockInterruptibly();
    try {
      var _ = epoch();
    } catch (RuntimeException e) {
      problem = MachineException.textOf(e);
    } finally {
      turn.unlock();
    }
  }

  /** False while a copy is under way that should go on without a wait. */
  private boolean epoch() throws InterruptedException {
    Source current = source.withReplicas(nodes);
    if (current.replicas().isEmpty()) {
      closeSource();
      return true;
    }
    SourceStatus copied = preCopy(current);
    if (!copied.anyReady()) {
      return copied.links().stream().noneMatch(link -> link.state() == LinkState.COPYING);
    }
    byte[] devices;
    guest.hold();
    try {
      devices = guest.save();
      var _ = ram.capture(current);
    } finally {
      guest.release();
    }
    var _ = ram.commit(current, devices, COMMIT_LIMIT);
    return true;
  }

  /** Copies for one slice of time, and holds the guest for the throttle's share of that. */
  private SourceStatus preCopy(Source current) throws InterruptedException {
    Duration hold = SLICE.multipliedBy(throttlePercent()).dividedBy(100);
    if (hold.isPositive()) {
      guest.hold();
      try {
        Deadline end = Deadline.after(hold);
        var _ = ram.preCopy(current, hold);
        Deadline.pause(end.left());
      } finally {
        guest.release();
      }
    }
    SourceStatus copied = ram.preCopy(current, SLICE.minus(hold));
    status = copied;
    if (copied.fenced()) {
      fenced = true;
      guest.kill("another node has taken over");
      throw new MachineException("another node has taken over");
    }
    return copied;
  }

  /**
   * Tries for one slice of time to commit a last epoch on the target. Regular epochs rest from the
   * first call until {@link #endHandover}.
   *
   * @return since when the guest is held with that epoch's memory; empty if it runs on
   */
  Optional<Deadline> tryHandover(NodeId target) throws InterruptedException {
    turn.lockInterruptibly();
    try {
      handingOver = true;
      Limits usual = source.limits();
      Source current =
          source
              .withReplicas(nodes)
              .withLimits(new Limits(LAST_EPOCH_TIME, usual.patience(), usual.maxBytesPerSecond()));
      if (preCopy(current)
          .link(target.value())
          .filter(it -> it.state() == LinkState.READY)
          .isEmpty()) {
        return Optional.empty();
      }
      Deadline held = Deadline.now();
      guest.hold();
      byte[] devices = guest.save();
      var _ = ram.capture(current);
      if (ram.commit(current, devices, COMMIT_LIMIT).nodes().contains(target.value())) {
        return Optional.of(held);
      }
      guest.release();
      return Optional.empty();
    } finally {
      turn.unlock();
    }
  }

  /** Lets the guest and its epochs go on after a migration has failed. */
  void endHandover() throws InterruptedException {
    turn.lockInterruptibly();
    try {
      if (handingOver) {
        handingOver = false;
        guest.release();
        // The target may have fenced its link before the offer was withdrawn.
        closeSource();
      }
    } finally {
      turn.unlock();
    }
  }

  /** Returns after the current epoch, so that the guest is not left held. */
  void close() {
    closed.countDown();
    turn.lock();
    try {
      closeSource();
    } finally {
      turn.unlock();
    }
  }

  private void closeSource() {
    if (status != null) {
      status = null;
      ram.closeSource(source);
    }
  }
}
