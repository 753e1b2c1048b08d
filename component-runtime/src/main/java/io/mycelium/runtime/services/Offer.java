package io.mycelium.runtime.services;

import io.mycelium.api.Registration;
import io.mycelium.api.Services;
import io.mycelium.runtime.lease.LeasedSlot;
import io.mycelium.runtime.lease.SlotHandle;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One implementation of a contract, wherever it is, until it is withdrawn. */
public final class Offer implements Registration {
  /** Orders offers so that the preferred provider comes last. */
  static final Comparator<Offer> BY_AGE =
      Comparator.comparing((Offer offer) -> offer.provider.version())
          .thenComparingLong(offer -> offer.provider.generation());

  private static final String WITHDRAWN = "it was withdrawn before it answered";
  private static final ServiceAnswer UNLOADED = new ServiceAnswer.Failed(WITHDRAWN);

  private final Contract service;
  private final Provider provider;
  private final String name;
  private final Target target;
  private final Consumer<? super Offer> withdrawn;
  private final LeasedSlot uses = new LeasedSlot(Services.MAX_CALLS);
  private final Set<Open> open = ConcurrentHashMap.newKeySet();
  private final Map<Thread, DirectCall> direct = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * @param target receives its calls
   * @param withdrawn is told, perhaps repeatedly, that the offer takes no more calls
   */
  public Offer(
      Contract service, Provider provider, Target target, Consumer<? super Offer> withdrawn) {
    this.service = service;
    this.provider = provider;
    this.name =
        "%s, offered by %s@%s#%d"
            .formatted(
                service.name(), provider.component(), provider.version(), provider.generation());
    this.target = target;
    this.withdrawn = withdrawn;
  }

  Provider provider() {
    return provider;
  }

  Contract service() {
    return service;
  }

  /** Takes no more calls; completes when those that run have ended. */
  public CompletableFuture<Void> withdraw() {
    withdrawn.accept(this);
    return uses.revoke();
  }

  /** Withdraws the offer and drops the reference to the component; running calls fail. */
  @Override
  public void close() {
    var _ = withdraw();
    closed = true;
    target.close();
    open.forEach(call -> call.tell(UNLOADED));
    direct.values().forEach(call -> call.interrupt(WITHDRAWN));
  }

  /** A call that has not returned. */
  private final class Open implements Consumer<ServiceAnswer> {
    private final SlotHandle handle;
    private final Consumer<ServiceAnswer> end;
    private final AtomicBoolean told = new AtomicBoolean();
    private final AtomicBoolean released = new AtomicBoolean();

    Open(SlotHandle handle, Consumer<ServiceAnswer> end) {
      this.handle = handle;
      this.end = end;
    }

    /** The target has ended: only then is there room for another call. */
    @Override
    public void accept(ServiceAnswer answer) {
      try {
        tell(answer);
      } finally {
        release();
      }
    }

    /** Gives the handle back, once. */
    void release() {
      if (released.compareAndSet(false, true)) {
        handle.close();
      }
    }

    void tell(ServiceAnswer answer) {
      if (told.compareAndSet(false, true)) {
        open.remove(this);
        end.accept(answer);
      }
    }
  }

  /**
   * Starts a call.
   *
   * @param atMost how long the start may block
   * @param end receives the answer, once
   */
  public Target.Running begin(ServiceCall call, Duration atMost, Consumer<ServiceAnswer> end)
      throws InterruptedException {
    SlotHandle handle = uses.take();
    if (handle == null) {
      end.accept(noRoom());
      return () -> {};
    }
    Open running = new Open(handle, end);
    open.add(running);
    boolean started = false;
    try {
      Target.Running atTarget = target.call(call, atMost, running);
      started = true;
      // Checked after the call is registered: either the close sees it, or it sees the close.
      if (closed) {
        running.tell(UNLOADED);
      }
      return atTarget;
    } finally {
      if (!started) {
        open.remove(running);
        running.release();
      }
    }
  }

  private ServiceAnswer noRoom() {
    return uses.isRevoked()
        ? new ServiceAnswer.Untaken()
        : new ServiceAnswer.Failed(
            "it has reached its limit of %d concurrent calls".formatted(Services.MAX_CALLS));
  }

  /** Calls on the current thread, if the implementation is in this JVM. */
  ServiceAnswer callDirectly(ServiceCall call, Duration limit) {
    if (!(target instanceof LocalTarget local)) {
      return call(call, limit);
    }
    try (SlotHandle handle = uses.take()) {
      if (handle == null) {
        return named(call, noRoom());
      }
      DirectCall running = new DirectCall();
      // Registered first: either a close sees this call, or this call sees the closed target.
      direct.put(Thread.currentThread(), running);
      try {
        return named(call, running.run(local, call));
      } finally {
        direct.remove(Thread.currentThread());
      }
    }
  }

  /** Interrupts the direct calls that have run for longer than the limit. */
  void interruptOverdue(Duration limit) {
    for (DirectCall call : direct.values()) {
      if (System.nanoTime() - call.begunNanos() > limit.toNanos()) {
        call.interrupt(overdue(limit));
      }
    }
  }

  private static String overdue(Duration limit) {
    return "took longer than %s and was interrupted".formatted(limit);
  }

  /** Calls and waits; a thread that is interrupted stays so. */
  ServiceAnswer call(ServiceCall call, Duration limit) {
    CompletableFuture<ServiceAnswer> answer = new CompletableFuture<>();
    long begun = System.nanoTime();
    Target.@Nullable Running running = null;
    try {
      running = begin(call, limit, answer::complete);
      long left = limit.toNanos() - (System.nanoTime() - begun);
      return named(call, answer.get(left, TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      interrupt(running);
      return failed(call, overdue(limit));
    } catch (InterruptedException e) {
      interrupt(running);
      Thread.currentThread().interrupt();
      return failed(call, "the caller was interrupted");
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } finally {
      if (running != null) {
        running.close();
      }
    }
  }

  private static void interrupt(Target.@Nullable Running running) {
    if (running != null) {
      running.interrupt();
    }
  }

  private ServiceAnswer named(ServiceCall call, ServiceAnswer answer) {
    return switch (answer) {
      case ServiceAnswer.Returned(String _, byte[] value) ->
          new ServiceAnswer.Returned(toString(), value);
      case ServiceAnswer.Failed(String why) -> failed(call, why);
      case ServiceAnswer.Unavailable(String why) -> failed(call, why);
      case ServiceAnswer.Refused refused -> refused;
      case ServiceAnswer.Untaken untaken -> untaken;
    };
  }

  private ServiceAnswer failed(ServiceCall call, String why) {
    return new ServiceAnswer.Failed("%s of %s: %s".formatted(call.method(), this, why));
  }

  @Override
  public String toString() {
    return name;
  }
}
