package io.mycelium.runtime.services;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The registry of this node's current service offers, which routes calls to them. */
public final class ServiceExchange implements ServiceEndpoint {
  private final ServiceLimits limits;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition offered = lock.newCondition();
  private final Map<String, List<Offer>> offers = new HashMap<>();

  /** An exchange without offers. */
  public ServiceExchange(ServiceLimits limits) {
    this.limits = limits;
  }

  @Override
  public Offer offer(Contract service, Provider provider, Target target) {
    Offer offer = new Offer(service, provider, target, this::withdrawn);
    lock.lock();
    try {
      offers.computeIfAbsent(service.name(), none -> new ArrayList<>()).add(offer);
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
    lock.lock();
    try {
      return required.stream().filter(service -> newest(service, _ -> true).isEmpty()).toList();
    } finally {
      lock.unlock();
    }
  }

  /** The newest offer; the lock is held. */
  private Optional<Offer> newest(Contract required, Predicate<Provider> among) {
    return offers.getOrDefault(required.name(), List.of()).stream()
        .filter(offer -> offer.service().satisfies(required) && among.test(offer.provider()))
        .max(Offer.BY_AGE);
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
    long left = waitNanos;
    lock.lockInterruptibly();
    try {
      while (true) {
        Optional<Offer> offer = newest(required, among);
        if (offer.isPresent() || left <= 0) {
          return new Bound(offer.orElse(null), left);
        }
        left = offered.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }
}
