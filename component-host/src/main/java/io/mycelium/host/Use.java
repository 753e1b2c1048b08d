package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.lease.SlotHandle;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The application's leases of one request, which share a {@link Binding}. Thread-safe. */
final class Use {
  private static final int RETIRED = Integer.MIN_VALUE;

  /** How often a caller has versions loaded that are lost before it gets to them. */
  private static final int MAX_BINDS = 3;

  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final Request request;
  private final Uses.Parts parts;

  /** The number of users; negative once the use is retired, which takes a count of 0. */
  private final AtomicInteger users = new AtomicInteger();

  private final List<Consumer<? super DownloadProgress>> watchers = new CopyOnWriteArrayList<>();
  private final SerialAction following = new SerialAction(this::follow);

  /** Held while the binding is replaced. */
  private final Object rebinding = new Object();

  private @Nullable CompletableFuture<Binding> repair;
  private volatile @Nullable Binding binding;
  private volatile boolean wasUsed = true;
  private long usedAtNanos;

  /** An update that has failed to start, which is not tried again by itself. */
  private Map<ComponentId, Version> givenUp = Map.of();

  Use(Request request, Uses.Parts parts) {
    this.request = request;
    this.parts = parts;
  }

  Request request() {
    return request;
  }

  int users() {
    return Math.max(0, users.get());
  }

  Version version() {
    return Objects.requireNonNull(binding).versions().lastEntry().getValue();
  }

  /** Counts a user; false if this use is retired, so that a new one is needed. */
  boolean enter() {
    return users.getAndIncrement() >= 0;
  }

  void leave() {
    // Reading first spares the threads a write to a line that they share.
    if (!wasUsed) {
      wasUsed = true;
    }
    if (users.decrementAndGet() == 0 && parts.settings().times().grace().isZero()) {
      var _ = retire("idle");
    }
  }

  /** A binding on which a lease may begin; blocks while it is loaded. The caller has entered. */
  Binding current() {
    Binding now = binding;
    return now != null && now.isCurrent()
        ? now
        : Threads.await(repaired(), parts.settings().times().acquire(), request);
  }

  /** The same, with reports on its downloads. */
  Binding current(Consumer<? super DownloadProgress> watcher) {
    watchers.add(watcher);
    try {
      return current();
    } finally {
      watchers.remove(watcher);
    }
  }

  void progress(DownloadProgress progress) {
    for (Consumer<? super DownloadProgress> watcher : watchers) {
      try {
        watcher.accept(progress);
      } catch (RuntimeException e) {
        LOG.warn("a receiver of progress has failed", e);
      }
    }
  }

  /**
   * Makes a call on the binding, which stays loaded meanwhile. A yanked one still serves.
   *
   * @param call gives nothing if the binding was lost before the call reached the component
   */
  <T> T during(Function<Binding, Optional<T>> call) {
    Binding now = Objects.requireNonNull(binding);
    int losses = 0;
    while (losses < MAX_BINDS) {
      try (SlotHandle running = now.beginCall()) {
        if (running != null) {
          Optional<T> answer = call.apply(now);
          if (answer.isPresent()) {
            return answer.get();
          }
          losses++;
        }
      }
      now = losses < MAX_BINDS ? current() : now;
    }
    throw keepsDying(now);
  }

  private HostException keepsDying(Binding last) {
    return new HostException(
        Reason.LOAD_FAILED,
        "%s was lost %d times right after its start: %s"
            .formatted(request, MAX_BINDS, last.whyEnded()));
  }

  /** All callers share one attempt, which goes on if they stop waiting. */
  private synchronized CompletableFuture<Binding> repaired() {
    if (repair == null || repair.isDone()) {
      repair = CompletableFuture.supplyAsync(this::repair, Threads.EACH);
    }
    return repair;
  }

  private Binding repair() {
    parts.instances().requireOpen();
    if (!enter()) {
      throw new IllegalStateException(
          "the lease on %s was closed during its call".formatted(request));
    }
    try {
      synchronized (rebinding) {
        for (int binds = 0; ; binds++) {
          Binding now = binding;
          if (now != null && now.isCurrent()) {
            return now;
          }
          if (now != null && binds == MAX_BINDS) {
            throw keepsDying(now);
          }
          bindAny();
        }
      }
    } catch (HostException e) {
      parts.instances().requireOpen();
      throw e;
    } finally {
      leave();
    }
  }

  /** An update that fails must not take away the versions that have worked. */
  private void bindAny() {
    SequencedMap<ComponentId, Version> best = parts.selectOrRefresh(request);
    try {
      bind(best);
    } catch (HostException e) {
      SequencedMap<ComponentId, Version> fallback = parts.select(request, _ -> UpdatePolicy.MANUAL);
      if (fallback.equals(best)) {
        throw e;
      }
      bind(fallback);
    }
  }

  private void bind(SequencedMap<ComponentId, Version> versions) {
    Binding next;
    try {
      next = Binding.of(this, parts, versions);
    } catch (HostException e) {
      givenUp = e.reason() == Reason.LOAD_FAILED ? versions : givenUp;
      throw e;
    }
    try {
      parts.kept().keep(request, versions);
    } catch (HostException e) {
      next.retire("its version could not be recorded");
      throw e;
    }
    Binding before = binding;
    binding = next;
    if (before != null) {
      before.retire("replaced by " + versions);
    }
    if (parts.instances().isClosed()) {
      next.retire(Instances.CLOSING);
    }
  }

  /**
   * Moves to the newest release of one component that the request allows. The caller has entered.
   */
  void update(ComponentId component) {
    synchronized (rebinding) {
      SequencedMap<ComponentId, Version> next =
          parts.select(
              request,
              each -> each.equals(component) ? UpdatePolicy.ALWAYS : parts.settings().updates());
      if (!next.equals(parts.kept().of(request))) {
        bind(next);
      }
    }
  }

  /** Moves to the versions that the log and the policy select now. Never fails. */
  CompletableFuture<?> followLog() {
    return following.request();
  }

  private void follow() {
    synchronized (rebinding) {
      Binding now = binding;
      if (now == null || parts.instances().isClosed()) {
        return;
      }
      try {
        if (!now.isCurrent() && retire("its release is withdrawn")) {
          return;
        }
        SequencedMap<ComponentId, Version> next =
            parts.select(request, _ -> parts.settings().updates());
        boolean stays =
            now.isCurrent()
                && (next.equals(now.versions())
                    || next.equals(givenUp)
                    || retire("replaced by " + next)
                    || now.defers(next));
        if (!stays && enter()) {
          try {
            if (now.isCurrent()) {
              bind(next);
            } else {
              bindAny();
            }
          } finally {
            leave();
          }
        }
      } catch (HostException | IllegalStateException e) {
        LOG.warn("{} stays as it is: {}", request, e.getMessage());
      }
    }
  }

  /** Retires the use once it has had no user for the grace. One thread calls this. */
  void sweep(long nowNanos) {
    if (users.get() > 0 || wasUsed) {
      wasUsed = false;
      usedAtNanos = nowNanos;
      Optional.ofNullable(binding).ifPresent(now -> now.slots().forEach(parts.instances()::used));
    } else if (nowNanos - usedAtNanos >= parts.settings().times().grace().toNanos()) {
      var _ = retire("idle");
    }
  }

  /** Ends the use unless it has a user; true if it has ended. */
  boolean retire(String reason) {
    if (users.compareAndSet(0, RETIRED)) {
      end(reason);
    }
    return isRetired();
  }

  boolean isRetired() {
    return users.get() < 0;
  }

  /** Gives the binding up, with or without users. */
  void end(String reason) {
    Optional.ofNullable(binding).ifPresent(now -> now.retire(reason));
  }
}
