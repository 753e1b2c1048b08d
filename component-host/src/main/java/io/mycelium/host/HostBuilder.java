package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.HeldConfiguration;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.services.ServiceLimits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ComponentHost}. Only the trust, a source and the directory are needed.
 */
public final class HostBuilder {
  private static final Duration LONGEST = Duration.ofDays(3650);
  private static final long MIN_BYTES = 4_096;

  private final List<SourceSettings> sources = new ArrayList<>();
  private final Set<ComponentId> isolated = new HashSet<>();
  private final Set<ComponentId> nativeAllowed = new HashSet<>();
  private final Set<ComponentId> calledDirectly = new HashSet<>();
  private final Map<ComponentId, Map<String, String>> configurations = new HashMap<>();
  private final List<Consumer<? super HostEvent>> listeners = new ArrayList<>();
  private @Nullable KeyId root;
  private @Nullable Path directory;
  private UpdatePolicy updates = UpdatePolicy.MANUAL;
  private Duration grace = Duration.ofSeconds(30);
  private Duration refresh = Duration.ofMinutes(1);
  private Duration acquire = Duration.ofMinutes(5);
  private Duration start = RuntimeLimits.DEFAULTS.start();
  private Duration call = ServiceLimits.DEFAULTS.call();
  private Duration drain = Duration.ofMinutes(10);
  private Duration unload = Duration.ofSeconds(30);
  private @Nullable Duration collections = Duration.ofMinutes(5);
  private long memoryBytes = Runtime.getRuntime().maxMemory() / 2;
  private long diskBytes = CacheLimits.defaults().maxContentBytes();
  private int keptVersions;
  private boolean takesHeapDumps;

  HostBuilder() {}

  /** Trusts the release log that begins with the key of this id, and no other. */
  public HostBuilder trust(String rootKeyId) {
    try {
      root = new KeyId(rootKeyId.strip());
    } catch (IllegalArgumentException e) {
      // The text is not shown, since it may be a private key.
      throw new IllegalArgumentException(
          "trust needs the id of the root key, 64 hexadecimal digits as 'mycelium keys generate' prints them, and got %d other characters"
              .formatted(rootKeyId.length()));
    }
    return this;
  }

  /** Adds a folder with bundles and their release log. */
  public HostBuilder source(Path folder) {
    return source(folder.toAbsolutePath().toUri());
  }

  /** Adds a source by its address. Sources are asked in the order in which they were added. */
  public HostBuilder source(URI address) {
    return source(ComponentSource.of(address));
  }

  /** Adds a source that needs a login, its own authority, or redirects. */
  public HostBuilder source(ComponentSource source) {
    sources.add(source.settings());
    return this;
  }

  /** The host's own directory, which is made if it is missing. One host uses it at a time. */
  public HostBuilder directory(Path path) {
    directory = path.toAbsolutePath().normalize();
    return this;
  }

  /** How far the host updates by itself; {@link UpdatePolicy#MANUAL} by default. */
  public HostBuilder updates(UpdatePolicy policy) {
    updates = Objects.requireNonNull(policy);
    return this;
  }

  /** How long a component stays loaded after its last lease; 30 seconds by default. */
  public HostBuilder grace(Duration time) {
    grace = time.isZero() ? time : checked("grace", time);
    return this;
  }

  /** How often the release log is read; every minute by default. */
  public HostBuilder refreshEvery(Duration time) {
    refresh = checked("refreshEvery", time);
    return this;
  }

  /** How long a caller waits for a load, an update or a refresh; 5 minutes by default. */
  public HostBuilder acquireTimeout(Duration time) {
    acquire = checked("acquireTimeout", time);
    return this;
  }

  /** How long a component's {@code start} may take; 30 seconds by default. */
  public HostBuilder startTimeout(Duration time) {
    start = checked("startTimeout", time);
    return this;
  }

  /** How long a call through a contract may take; a minute by default. */
  public HostBuilder callTimeout(Duration time) {
    call = checked("callTimeout", time);
    return this;
  }

  /**
   * How long open leases may use a yanked version that has no replacement; 10 minutes by default.
   */
  public HostBuilder drainDeadline(Duration time) {
    drain = checked("drainDeadline", time);
    return this;
  }

  /**
   * How long after its unload a component may stay in memory and be no leak; 30 seconds by default.
   */
  public HostBuilder unloadDeadline(Duration time) {
    unload = checked("unloadDeadline", time);
    return this;
  }

  /** The least time between two garbage collections that prove unloads; 5 minutes by default. */
  public HostBuilder forcedCollectionsEvery(Duration time) {
    collections = checked("forcedCollectionsEvery", time);
    return this;
  }

  /** Forces no garbage collection. The JVM's own still prove unloads, but no leak is reported. */
  public HostBuilder withoutForcedCollections() {
    collections = null;
    return this;
  }

  /**
   * Finds the references behind a leak in a heap dump, which pauses the JVM and is then deleted.
   */
  public HostBuilder heapDumpsForLeaks() {
    takesHeapDumps = true;
    return this;
  }

  /** The memory of all loaded components; half of the JVM's largest heap by default. */
  public HostBuilder memoryLimit(long bytes) {
    memoryBytes = checked("memoryLimit", bytes);
    return this;
  }

  /** The size of all bundles on disk; 10 GiB by default. */
  public HostBuilder diskLimit(long bytes) {
    diskBytes = checked("diskLimit", bytes);
    return this;
  }

  /** Keeps the newest so many bundles of each component past their retention; none by default. */
  public HostBuilder keepVersions(int count) {
    if (count < 0) {
      throw new IllegalArgumentException(
          "keepVersions is %d, it must be 0 or more".formatted(count));
    }
    keptVersions = count;
    return this;
  }

  /** Runs a component in a JVM of its own, whatever its manifest says. */
  public HostBuilder isolate(String component) {
    isolated.add(new ComponentId(component));
    return this;
  }

  /**
   * Lets a component with a native library run in this JVM; otherwise it gets one of its own. The
   * library must be safe to load again, also beside an earlier copy, or it can crash the JVM.
   */
  public HostBuilder allowNativeCode(String component) {
    nativeAllowed.add(new ComponentId(component));
    return this;
  }

  /**
   * Runs the calls of a component on their caller's thread, which is many times faster. A call that
   * ignores interrupts then blocks its caller beyond {@link #callTimeout}. It has no effect on a
   * release that runs in a process, or whose classes use {@link ThreadLocal}.
   */
  public HostBuilder directCalls(String component) {
    calledDirectly.add(new ComponentId(component));
    return this;
  }

  /** The settings that a component reads from its context's {@code configuration()}. */
  public HostBuilder configuration(String component, Map<String, String> values) {
    configurations.put(new ComponentId(component), HeldConfiguration.checked(values));
    return this;
  }

  /** Adds a listener. All get the events in order, on one thread, and may call the host. */
  public HostBuilder listener(Consumer<? super HostEvent> listener) {
    listeners.add(Objects.requireNonNull(listener));
    return this;
  }

  /**
   * Opens the directory and reads the release log. If the sources fail, or take longer than three
   * seconds, the host starts with the log that it has stored.
   *
   * @throws HostException if the directory can't be used, or a first log is not that of the trusted
   *     root
   */
  public ComponentHost start() {
    if (root == null || sources.isEmpty() || directory == null) {
      throw new IllegalStateException(
          "a host needs %s(...) before start()"
              .formatted(root == null ? "trust" : directory == null ? "directory" : "source"));
    }
    HostSettings settings =
        new HostSettings(
            root,
            List.copyOf(sources),
            directory,
            updates,
            new HostSettings.Times(
                grace, refresh, acquire, start, call, drain, unload, collections),
            new HostSettings.Limits(memoryBytes, diskBytes, keptVersions),
            Set.copyOf(isolated),
            Set.copyOf(nativeAllowed),
            Set.copyOf(calledDirectly),
            Map.copyOf(configurations),
            takesHeapDumps);
    return ComponentHost.start(settings, List.copyOf(listeners));
  }

  private static Duration checked(String name, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "%s is %s, it must be from a millisecond to ten years".formatted(name, time));
    }
    return time;
  }

  private static long checked(String name, long bytes) {
    if (bytes < MIN_BYTES) {
      throw new IllegalArgumentException(
          "%s is %d bytes, the least is %d".formatted(name, bytes, MIN_BYTES));
    }
    return bytes;
  }
}
