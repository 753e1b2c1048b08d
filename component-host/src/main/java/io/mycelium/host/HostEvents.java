package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes events to the application's listeners, in order and on a thread of their own. */
final class HostEvents implements AutoCloseable {
  /** The most events that wait for slow listeners. */
  private static final int MAX_WAITING = 65_536;

  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final List<Consumer<? super HostEvent>> listeners;
  private final ThreadPoolExecutor thread;
  private final ThreadLocal<Boolean> isListener = ThreadLocal.withInitial(() -> false);

  private record Facts(Version version, String detail) {}

  HostEvents(List<Consumer<? super HostEvent>> listeners) {
    this.listeners = listeners;
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            Threads.platform("component-host-listeners"),
            (_, executor) -> {
              if (!executor.isShutdown()) {
                LOG.warn("an event is dropped, since {} wait for a slow listener", MAX_WAITING);
              }
            });
  }

  /**
   * Never blocks.
   *
   * @param versionOf gives the version of a slot by its generation
   */
  void tell(ComponentId component, ComponentEvent event, Function<Long, Version> versionOf) {
    Facts facts = facts(event, versionOf);
    if (facts == null) {
      return;
    }
    HostEvent told =
        new HostEvent(
            Objects.requireNonNull(event.getClass().getAnnotation(EventType.class)).name(),
            component.value(),
            facts.version().toString(),
            facts.detail(),
            InstantSource.system().instant());
    boolean isTrouble =
        event instanceof ComponentEvent.LoadFailed
            || event instanceof ComponentEvent.SlotLeaked
            || event instanceof ComponentEvent.SlotDied
            || event instanceof ComponentEvent.IsolationRaised
            || event instanceof ComponentEvent.LeaseVoided;
    if (isTrouble) {
      LOG.warn("{}: {} {}: {}", told.name(), component, told.version(), told.detail());
    } else {
      LOG.debug("{}", told);
    }
    if (!listeners.isEmpty()) {
      thread.execute(() -> deliver(told));
    }
  }

  private void deliver(HostEvent event) {
    isListener.set(true);
    for (Consumer<? super HostEvent> listener : listeners) {
      try {
        listener.accept(event);
      } catch (RuntimeException e) {
        LOG.warn("a listener has failed on {}", event, e);
      }
    }
  }

  /** Null for the events that only a fleet has. */
  private static @Nullable Facts facts(ComponentEvent event, Function<Long, Version> versionOf) {
    return switch (event) {
      case ComponentEvent.DiscoveryStarted it -> new Facts(it.version(), "");
      case ComponentEvent.DownloadStarted it -> new Facts(it.version(), it.totalBytes() + " bytes");
      case ComponentEvent.VerificationStarted it -> new Facts(it.version(), "");
      case ComponentEvent.BundleCached it ->
          new Facts(it.version(), "signed by " + it.evidence().key());
      case ComponentEvent.BundleFound it -> new Facts(it.version(), "");
      case ComponentEvent.BundleQuarantined it -> new Facts(it.version(), it.evidence());
      case ComponentEvent.RemovalScheduled it -> new Facts(it.version(), "");
      case ComponentEvent.BundleRemoved it -> new Facts(it.version(), it.why());
      case ComponentEvent.ReleaseYanked it -> new Facts(it.version(), "");
      case ComponentEvent.ReleaseAllowed it -> new Facts(it.version(), "");
      case ComponentEvent.LoadStarted it -> new Facts(it.version(), "");
      case ComponentEvent.LoadFailed it -> new Facts(it.version(), it.reason());
      case ComponentEvent.SlotIsolated it ->
          new Facts(versionOf.apply(it.generation()), it.isolation().text() + ": " + it.why());
      case ComponentEvent.SlotActivated it ->
          new Facts(versionOf.apply(it.generation()), "after %d ms".formatted(it.durationMs()));
      case ComponentEvent.UpdateDeferred it -> new Facts(it.from(), "to " + it.to());
      case ComponentEvent.DrainStarted it ->
          new Facts(versionOf.apply(it.generation()), it.reason());
      case ComponentEvent.UnloadStarted it ->
          new Facts(versionOf.apply(it.generation()), it.reason());
      case ComponentEvent.SlotUnloaded it ->
          new Facts(
              versionOf.apply(it.generation()), "proven after %d ms".formatted(it.durationMs()));
      case ComponentEvent.SlotLeaked it -> new Facts(versionOf.apply(it.generation()), it.path());
      case ComponentEvent.SlotStalled it -> new Facts(it.version(), it.evidence());
      case ComponentEvent.SlotDied it -> new Facts(it.version(), it.reason());
      case ComponentEvent.IsolationRaised it -> new Facts(it.version(), it.evidence());
      case ComponentEvent.LeaseGranted it -> new Facts(it.lease().version(), "");
      case ComponentEvent.LeaseReleased it -> new Facts(it.lease().version(), "");
      case ComponentEvent.LeaseVoided it -> new Facts(it.lease().version(), it.reason());
      case ComponentEvent.Registered _,
          ComponentEvent.Unregistered _,
          ComponentEvent.PreheatStarted _,
          ComponentEvent.FetchFailed _,
          ComponentEvent.BundleKept _,
          ComponentEvent.SlotLost _,
          ComponentEvent.SlotEndedNode _,
          ComponentEvent.SlotProven _,
          ComponentEvent.SharedLeaseReleased _,
          ComponentEvent.LeaseSuperseded _,
          ComponentEvent.LeaseExpired _,
          ComponentEvent.Incarnated _,
          ComponentEvent.NodeLost _,
          ComponentEvent.StaleRefused _ ->
          null;
    };
  }

  /** Delivers the events that wait, unless a listener is the caller or takes too long. */
  @Override
  public void close() {
    thread.shutdown();
    if (!isListener.get()) {
      ComponentHost.awaitEnd(thread);
    }
    isListener.remove();
  }
}
