package io.mycelium.runtime.process.host;

import io.mycelium.api.Configuration;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Members;
import io.mycelium.api.Metrics;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.runtime.HeldConfiguration;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.FrameReader;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.services.PortCalls;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Serves the store, members, metrics and settings of the node to one child. */
final class FacilityHost
    implements FacilityPorts.Store, FacilityPorts.Nodes, FacilityPorts.Figures, AutoCloseable {
  /** The most watches of one slot at a time. */
  static final int MAX_WATCHES = 1024;

  private static final int MAX_PAGE_BYTES = FrameReader.MAX_FRAME_BYTES / 2;

  /** The most bytes of an entry besides its value. */
  private static final int ENTRY_BYTES = 3 * KeyValueStore.MAX_KEY_LENGTH + 64;

  /** The watch number reserved for settings; the child's own watches begin with 1. */
  private static final long SETTINGS = 0;

  private record WatchedKey(long watch, String key) {}

  private final NodeFacilities lent;
  private final BiConsumer<Object, ToChild> send;
  private final Map<Long, Registration> watches = new ConcurrentHashMap<>();
  private final Map<Integer, Object> figures = new ConcurrentHashMap<>();
  private final @Nullable ProgramHost programs;
  private volatile boolean closed;

  /**
   * @param send sends a frame, replacing a queued one with the same key
   */
  FacilityHost(NodeFacilities lent, BiConsumer<Object, ToChild> send) {
    this.lent = lent;
    this.send = send;
    SlotPrograms beside = lent.programs();
    this.programs = beside == null ? null : new ProgramHost(beside, () -> child(new Object()));
  }

  /** The facilities that the child has; the others are refused. */
  Set<Facility> lent() {
    Map<Facility, @Nullable Object> all = new EnumMap<>(Facility.class);
    all.putAll(lent.ports().provided());
    all.put(Facility.KEY_VALUE, lent.keyValue());
    all.put(Facility.CONFIGURATION, lent.configuration());
    all.put(Facility.METRICS, lent.metrics());
    all.put(Facility.MEMBERS, lent.members());
    all.put(Facility.PROCESSES, programs);
    all.values().removeIf(Objects::isNull);
    return all.keySet();
  }

  /** The port that serves a facility. */
  Object port(Facility facility) {
    if (facility == Facility.PROCESSES) {
      return present("programs", programs);
    }
    return FacilityPorts.declares(facility) ? this : lent.ports().port(facility);
  }

  /** The child's port; a call replaces one that is still queued under the same key. */
  private FacilityPorts.Child child(Object key) {
    return PortCalls.oneWay(
        FacilityPorts.Child.class,
        (method, arguments) -> send.accept(key, new ToChild.Invoke(method, arguments)));
  }

  /** Sends the settings now and after each change, so that the child reads them without a call. */
  void tellSettings() {
    Configuration settings = lent.configuration();
    if (settings != null) {
      keep(SETTINGS, settings.onChange(this::tell));
      tell(settings);
    }
  }

  // Synchronized, since otherwise older settings could be sent after newer ones.
  private synchronized void tell(Configuration settings) {
    child(new WatchedKey(SETTINGS, "")).settings(HeldConfiguration.valuesOf(settings));
  }

  @Override
  public Optional<KeyValueStore.Entry> get(String key) {
    return store().get(key);
  }

  @Override
  public List<KeyValueStore.Entry> list(long watch, String prefix) {
    List<KeyValueStore.Entry> all = store().list(prefix);
    long bytes = all.stream().mapToLong(each -> each.value().length + ENTRY_BYTES).sum();
    int sent = 0;
    while (bytes > MAX_PAGE_BYTES) {
      KeyValueStore.Entry next = all.get(sent++);
      child(new Object()).entryChanged(watch, next);
      bytes -= next.value().length + ENTRY_BYTES;
    }
    return all.subList(sent, all.size());
  }

  @Override
  public KeyValueStore.WriteResult put(String key, byte[] value, long expectedVersion) {
    return store().put(key, value, expectedVersion);
  }

  @Override
  public KeyValueStore.WriteResult delete(String key, long expectedVersion) {
    return store().delete(key, expectedVersion);
  }

  @Override
  public void watch(long watch, String prefix) {
    keep(
        watch,
        store()
            .watch(
                prefix,
                entry -> child(new WatchedKey(watch, entry.key())).entryChanged(watch, entry)));
  }

  @Override
  public Members.Member self() {
    return members().self();
  }

  @Override
  public List<Members.Member> all() {
    return members().all();
  }

  @Override
  public void watchMembers(long watch) {
    keep(
        watch,
        members().onChange(all -> child(new WatchedKey(watch, "")).membersChanged(watch, all)));
  }

  private void keep(long watch, Registration registration) {
    boolean known = watches.putIfAbsent(watch, registration) != null;
    if (known || closed || watches.size() > MAX_WATCHES) {
      if (!known) {
        watches.remove(watch);
      }
      registration.close();
      throw new IllegalStateException(
          known
              ? "watch %d is already in use".formatted(watch)
              : "the slot has %d watches, limit %d".formatted(watches.size(), MAX_WATCHES));
    }
  }

  @Override
  public void unwatch(long watch) {
    Optional.ofNullable(watches.remove(watch)).ifPresent(Registration::close);
  }

  @Override
  public void register(int figure, Kind kind, String name) {
    Metrics metrics = present("metrics", lent.metrics());
    figures.put(
        Objects.checkIndex(figure, Metrics.MAX_METRICS),
        switch (kind) {
          case COUNTER -> metrics.counter(name);
          case GAUGE -> metrics.gauge(name);
          case TIMER -> metrics.timer(name);
        });
  }

  @Override
  public void count(int figure, long amount) {
    if (figures.get(figure) instanceof Metrics.Counter counter) {
      counter.add(notNegative(amount));
    }
  }

  @Override
  public void level(int figure, double value) {
    if (figures.get(figure) instanceof Metrics.Gauge gauge) {
      gauge.set(value);
    }
  }

  @Override
  public void time(int figure, long nanos) {
    if (figures.get(figure) instanceof Metrics.Timer timer) {
      timer.record(Duration.ofNanos(notNegative(nanos)));
    }
  }

  private static long notNegative(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("an amount is " + amount);
    }
    return amount;
  }

  private KeyValueStore store() {
    return present("a key-value store", lent.keyValue());
  }

  private Members members() {
    return present("members", lent.members());
  }

  private static <F> F present(String what, @Nullable F facility) {
    if (facility == null) {
      throw new IllegalStateException("this node does not provide %s".formatted(what));
    }
    return facility;
  }

  /** Closes ports, watches and metrics, and leaves the programs to the next slot. */
  @Override
  public void close() {
    closed = true;
    lent.ports().close();
    List.copyOf(watches.keySet()).forEach(this::unwatch);
    if (programs != null) {
      programs.close();
    }
    if (lent.metrics() instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        lent.log().line(NodeFacilities.Level.ERROR, "the slot's metrics could not be closed: " + e);
      }
    }
  }
}
