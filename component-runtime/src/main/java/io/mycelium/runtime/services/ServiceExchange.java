package io.mycelium.runtime.services;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The registry of this node's current service offers, which routes calls to them. */
public final class ServiceExchange implements ServiceEndpoint {
  private final ServiceLimits limits;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition offered = lock.newCondition();

  /** Changed under the lock, and read without it, so that calls do not wait for each other. */
  private final Map<String, List<Offer>> offers = new ConcurrentHashMap<>();

  /** An exchange without offers. */
  public ServiceExchange(ServiceLimits limits) {
    this.limits = limits;
  }

  @Override
  public Offer offer(Contract service, Provider provider, Target target) {
    Offer offer = new Offer(service, provider, target, this::withdrawn);
    lock.lock();
    try {
      offers.computeIfAbsent(service.name(), none -> new CopyOnWriteArrayList<>()).add(offer);
      offered.signalAll();
    } finally {
      lock.unlock();
    }
    return offer;
  }

  private void withdrawn(Offer offer) {
    lock.lock();
    try {
      List<Offer> left = offers.getOrDefault(offer.service().name(), new ArrayList<>());
      left.remove(offer);
      if (left.isEmpty()) {
        offers.remove(offer.service().name());
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public List<Contract> missing(List<Contract> required) {
    return required.stream().filter(service -> newest(service, _ -> true) == null).toList();
  }

  private @Nullable Offer newest(Contract required, Predicate<Provider> among) {
    Offer newest = null;
    for (Offer offer : offers.getOrDefault(required.name(), List.of())) {
      if (among.test(offer.provider())
          && offer.service().satisfies(required)
          && (newest == null || Offer.BY_AGE.compare(offer, newest) > 0)) {
        newest = offer;
      }
    }
    return newest;
  }

  /**
   * Makes a call on the current thread. Its time limit holds only as far as {@link
   * #interruptOverdue} is called, and the provider obeys the interrupt.
   *
   * @return {@link ServiceAnswer.Untaken} if nothing was called, and {@link #call} must decide
   */
  public ServiceAnswer callDirectly(
      Contract required, Predicate<Provider> among, ServiceCall call) {
    Offer offer = newest(required, among);
    return offer == null || Thread.currentThread().isInterrupted()
        ? new ServiceAnswer.Untaken()
        : offer.callDirectly(call, limits.call());
  }

  /** Interrupts the direct calls whose time is over. */
  public void interruptOverdue() {
    offers.values().forEach(all -> all.forEach(offer -> offer.interruptOverdue(limits.call())));
  }

  @Override
  public ServiceAnswer call(Contract required, String consumer, ServiceCall call) {
    return call(required, _ -> true, limits.rebind(), consumer, call);
  }

  /** The same among some providers only, and with another time to wait for one. */
  public ServiceAnswer call(
      Contract required,
      Predicate<Provider> among,
      Duration wait,
      String consumer,
      ServiceCall call) {
    long left = wait.toNanos();
    try {
      while (true) {
        Bound bound = bind(required, among, left);
        Offer offer = bound.offer();
        if (offer == null) {
          return new ServiceAnswer.Unavailable(
              "%s needs %s %s, and within %s no component on this node offered it"
                  .formatted(consumer, required.name(), required.range(), wait));
        }
        ServiceAnswer answer = offer.call(call, limits.call());
        if (!(answer instanceof ServiceAnswer.Untaken)) {
          return answer;
        }
        withdrawn(offer);
        left = bound.leftNanos();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new ServiceAnswer.Failed(
          "%s was interrupted while it waited for %s".formatted(consumer, required.name()));
    }
  }

  private record Bound(@Nullable Offer offer, long leftNanos) {}

  /** The newest offer; none when there was none in time. */
  private Bound bind(Contract required, Predicate<Provider> among, long waitNanos)
      throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Offer offer = newest(required, among);
    if (offer != null) {
      return new Bound(offer, waitNanos);
    }
    long left = waitNanos;
    lock.lockInterruptibly();
    try {
      while (true) {
        offer = newest(required, among);
        if (offer != null || left <= 0) {
          return new Bound(offer, left);
        }
        left = offered.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }
}
