package io.mycelium.node.worker;

import io.mycelium.node.link.Frame;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the fleet takes an offline worker again. It opens real sessions, each time as a
 * new process, but sends no card, so that nothing is placed on them.
 */
public final class LinkProbe implements Uplink.Listener {
  /** A link that lasts shorter is not worth a restart of the residents. */
  private static final int STEADY_TICKS = 10;

  /** The fleet has given up the worker's own lease by then, so a copy must hold it. */
  private static final int CONTESTED_TICKS = 90;

  private final Uplink.Listener worker;
  private final Supplier<String> startNames;
  private final Function<Uplink.Listener, Uplink> links;
  private final AtomicInteger contestedTicks = new AtomicInteger(-1);
  private volatile String start = "";
  private volatile @Nullable Uplink link;
  private final AtomicInteger linkedTicks = new AtomicInteger(-1);

  /** A probe that tells {@code worker} of waits and of refusals that need an operator. */
  public LinkProbe(
      Uplink.Listener worker,
      Supplier<String> startNames,
      Function<Uplink.Listener, Uplink> links) {
    this.worker = worker;
    this.startNames = startNames;
    this.links = links;
  }

  /**
   * To be called every {@link Uplink#TICK}; true when a session has been steady, or a copy runs.
   */
  public boolean tick() {
    Uplink current = link;
    if (current == null) {
      start = startNames.get();
      current = links.apply(this);
      link = current;
      current.start();
    }
    current.tick();
    int linked = count(linkedTicks);
    return count(contestedTicks) == CONTESTED_TICKS || linked == STEADY_TICKS;
  }

  private static int count(AtomicInteger since) {
    return since.updateAndGet(ticks -> ticks < 0 ? ticks : ticks + 1);
  }

  /** Ends the session, so that the next process need not wait for its lease. */
  public void leave() throws InterruptedException {
    Uplink current = link;
    if (current != null) {
      current.leave();
    }
  }

  @Override
  public Frame.Hello hello(long incarnation, long session) {
    Frame.Hello own = worker.hello(incarnation, session);
    return new Frame.Hello(
        own.version(),
        own.name(),
        own.warden(),
        start,
        incarnation,
        session,
        own.zone(),
        own.capacity(),
        own.timeMs());
  }

  @Override
  public void connected(boolean open) {
    linkedTicks.set(open ? 0 : -1);
    contestedTicks.set(-1);
  }

  @Override
  public void received(Frame frame) {}

  @Override
  public void waiting(String reason) {
    contestedTicks.set(-1);
    worker.waiting(reason);
  }

  @Override
  public void contested(String reason) {
    contestedTicks.compareAndSet(-1, 0);
    worker.contested(reason);
  }

  @Override
  public void ended(Frame.Refused why) {
    if (why.remedy() == Frame.Remedy.OPERATOR) {
      worker.ended(why);
    }
    link = null;
  }
}
