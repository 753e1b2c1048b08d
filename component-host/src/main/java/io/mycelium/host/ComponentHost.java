package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.source.HttpSettings;
import io.mycelium.distribution.source.LogSource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.services.ContractCheck;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.PublishedVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches, verifies, loads, counts, updates and unloads components inside an application.
 * Thread-safe.
 *
 * {@snippet :
 * try (ComponentHost host = ComponentHost.builder()
 *         .trust(rootKeyId)
 *         .source(URI.create("https://releases.example.org/acme"))
 *         .directory(Path.of("var/components"))
 *         .start();
 *     Lease<Extractor> lease = host.acquire("extractor", "^1.2", Extractor.class)) {
 *   String text = lease.service().extract(bytes);
 * }
 * }
 *
 * <p>A range is {@code *}, {@code 1.2.3}, {@code ^1.2} or {@code [1.2.0,1.5.0)}. Failures are
 * {@link HostException}s, after which the host goes on. A closed host throws {@link
 * IllegalStateException}.
 */
public final class ComponentHost implements AutoCloseable {
  /** How long a start waits for the sources. */
  private static final Duration FIRST_REFRESH = Duration.ofSeconds(3);

  /** Longer than a component may take to end its calls, stop, and end its threads. */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final HostSettings settings;
  private final Deque<AutoCloseable> opened;
  private final FollowedLog log;
  private final HostTiers tiers;
  private final Instances instances;
  private final Uses uses;
  private final AtomicLong tasks = new AtomicLong();
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param opened gets each part that must be closed, the last one first
   */
  private ComponentHost(
      HostSettings settings,
      List<Consumer<? super HostEvent>> listeners,
      Deque<AutoCloseable> opened) {
    this.settings = settings;
    this.opened = opened;
    List<Source> bundleSources = new ArrayList<>();
    List<LogSource> logSources = new ArrayList<>();
    openSources(bundleSources, logSources);
    HostEvents events = open(new HostEvents(listeners));
    HostDirectory directory = open(HostDirectory.open(settings.directory()));
    HostDisk disk = open(new HostDisk(directory, settings.limits(), bundleSources));
    try {
      FileTree.delete(directory.work());
    } catch (IOException e) {
      throw directory.unwritable(e);
    }
    this.log = open(new FollowedLog(settings.root(), directory, logSources));
    this.tiers = open(new HostTiers(settings, directory));
    this.instances =
        new Instances(new Instances.Parts(settings, directory, log, disk, tiers, events));
    this.uses =
        new Uses(
            new Uses.Parts(
                settings,
                directory.node(),
                log,
                new KeptVersions(directory),
                instances,
                tiers.services()));
    disk.serve(log::releases, instances::removed);
    log.onChange(
        () -> {
          instances.withdraw();
          var _ = uses.followLog();
        });
    open(new Upkeep(settings.times(), log, disk, instances, uses));
  }

  /** Begins the settings of a host. */
  public static HostBuilder builder() {
    return new HostBuilder();
  }

  static ComponentHost start(HostSettings settings, List<Consumer<? super HostEvent>> listeners) {
    Deque<AutoCloseable> opened = new ArrayDeque<>();
    try {
      ComponentHost host = new ComponentHost(settings, listeners, opened);
      host.readFirstLog();
      return host;
    } catch (RuntimeException | Error e) {
      closeAll(opened);
      throw e;
    }
  }

  private <T extends AutoCloseable> T open(T part) {
    opened.push(part);
    return part;
  }

  private void openSources(List<Source> bundleSources, List<LogSource> logSources) {
    HttpSettings http = HttpSettings.defaults().asGuest();
    for (SourceSettings each : settings.sources()) {
      Source source = Sources.open(each, http);
      bundleSources.add(source);
      if (source instanceof AutoCloseable connections) {
        open(connections);
      }
      LogSource.of(each, http).map(this::open).ifPresent(logSources::add);
    }
    if (logSources.isEmpty()) {
      throw new IllegalArgumentException(
          "%s can hold only bundles: add the folder, web server or registry that has the release log as a source"
              .formatted(settings.sources()));
    }
  }

  private void readFirstLog() {
    try {
      var _ = Threads.await(log.refresh(), FIRST_REFRESH, "the release log");
    } catch (HostException e) {
      // A source may come back, but a wrong root will not pass.
      if (e.reason() == Reason.INTERRUPTED
          || (e.reason() == Reason.UNTRUSTED && !log.hasSeenItsRoot())) {
        throw e;
      }
    }
  }

  /**
   * Leases a component: from memory, else from the disk, else from the sources, with its
   * dependencies. The first lease of a range gets its newest release, and later ones get the same
   * until an update.
   *
   * @param contract a public interface that the component provides; the application has its own
   *     copy
   * @throws HostException if the component can't be had; the next call tries again
   * @throws IllegalArgumentException if a method of the contract has a type that can't be passed
   */
  public <S> Lease<S> acquire(String component, String range, Class<S> contract) {
    return lease(component, range, contract, Use::current);
  }

  /**
   * The same without blocking. If the future is cancelled, the load goes on, and no lease stays
   * open.
   */
  public <S> CompletableFuture<Lease<S>> acquireAsync(
      String component, String range, Class<S> contract) {
    return acquireAsync(component, range, contract, _ -> {});
  }

  /**
   * The same with progress.
   *
   * @param progress is called a few times a second while a bundle is downloaded, and must not block
   */
  public <S> CompletableFuture<Lease<S>> acquireAsync(
      String component,
      String range,
      Class<S> contract,
      Consumer<? super DownloadProgress> progress) {
    CompletableFuture<Lease<S>> result = new CompletableFuture<>();
    var _ =
        CompletableFuture.supplyAsync(
                () -> lease(component, range, contract, use -> use.current(progress)), Threads.EACH)
            .whenComplete(
                (lease, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(
                        Objects.requireNonNullElse(failure.getCause(), failure));
                  } else if (!result.complete(lease)) {
                    lease.close();
                  }
                });
    return result;
  }

  private <S> Lease<S> lease(
      String component, String range, Class<S> contract, Function<Use, Binding> load) {
    instances.requireOpen();
    ContractCheck.require(contract);
    Use use = uses.enter(component, range);
    try {
      load.apply(use).requireContract(contract.getName());
      return new Lease<>(use, contract);
    } catch (RuntimeException e) {
      use.leave();
      throw e;
    }
  }

  /**
   * Runs an operation of a component under a lease, as a task of a fleet would, but without files.
   * It has no time limit; interrupting the caller cancels it.
   *
   * @throws HostException if the component can't be had, or the operation fails
   */
  public byte[] run(String component, String range, String operation, byte[] input) {
    instances.requireOpen();
    Use use = uses.enter(component, range);
    try {
      var _ = use.current();
      TaskId task = new TaskId("run-" + tasks.incrementAndGet());
      return use.during(binding -> binding.run(task, operation, input.clone()));
    } finally {
      use.leave();
    }
  }

  /**
   * The names of the components with a usable release that provides a contract, in order.
   *
   * @throws HostException if the host has never read a release log, and can't read one now
   */
  public List<String> providers(Class<?> contract) {
    instances.requireOpen();
    if (!log.isKnown()) {
      var _ = Threads.await(log.refresh(), settings.times().acquire(), "the release log");
    }
    return ComponentVersionRegistry.of(log.require()).providers(contract.getName()).stream()
        .filter(PublishedVersion::usable)
        .map(release -> release.component().value())
        .distinct()
        .toList();
  }

  /**
   * Reads the release log now. Returns when its yanks and revocations have taken effect, and open
   * leases have moved as the update policy says. A move that fails is an event, and no exception.
   *
   * @throws HostException if no source has the newest log; the host keeps the one that it has
   */
  public void refresh() {
    instances.requireOpen();
    var _ =
        Threads.await(
            log.refresh().thenCompose(_ -> uses.followLog()),
            settings.times().acquire(),
            "the refresh");
  }

  /**
   * Reads the release log, and moves a component to the newest release in each range that it was
   * acquired with, also where it is a dependency. Returns when new calls go to that release.
   *
   * @throws HostException if that release can't be had; the version before then stays in use
   */
  public void update(String component) {
    instances.requireOpen();
    ComponentId updated = new ComponentId(component);
    var _ =
        Threads.await(
            log.refresh().thenRunAsync(() -> uses.update(updated), Threads.EACH),
            settings.times().acquire(),
            "the update of " + component);
  }

  /** The versions, counts and memory of the components, with the reason for each state. */
  public HostDescription describe() {
    instances.requireOpen();
    instances.findOnDisk();
    return instances.describe();
  }

  /**
   * Stops all components, also those with open leases, ends the host's threads, and frees its
   * directory. Calls that run get a few seconds to finish. Closing again does nothing.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      boolean wasInterrupted = Thread.interrupted();
      tiers.stopCollecting();
      CompletableFuture<?> stopped = instances.close();
      uses.close();
      if (!hasEnded(stopped, RuntimeLimits.DEFAULTS.interrupted())) {
        instances.voidLeases();
        awaitEnd(stopped);
      }
      closeAll(opened);
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void closeAll(Deque<AutoCloseable> opened) {
    for (AutoCloseable part : opened) {
      try {
        part.close();
      } catch (Exception e) {
        LOG.warn("a part of the host could not be closed", e);
      }
    }
  }

  private static boolean hasEnded(CompletableFuture<?> work, Duration limit) {
    return work.handle((_, _) -> true)
        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  static void awaitEnd(CompletableFuture<?> work) {
    if (!hasEnded(work, CLOSE_LIMIT)) {
      LOG.warn("some work of the host still runs after {}", CLOSE_LIMIT);
    }
  }

  static void awaitEnd(ExecutorService threads) {
    awaitEnd(CompletableFuture.runAsync(threads::close, Threads.EACH));
  }
}
