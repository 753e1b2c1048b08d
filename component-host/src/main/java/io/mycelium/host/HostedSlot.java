package io.mycelium.host;

import io.mycelium.api.Configuration;
import io.mycelium.api.Version;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.MissingStatementException;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.HeldConfiguration;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.layer.LoadedComponent;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.IsolationDecisions;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.memory.SlotKey;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.Provider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The effects on one slot: it fetches, loads and unloads, and reports each step to its instance.
 */
final class HostedSlot {
  private static final long DATA_BYTES = 1L << 30;
  private static final long SCRATCH_BYTES = 256L << 20;
  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  /** The runtime finds a slot's threads by its name, so two hosts must not use the same. */
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final Instance instance;
  private final Instances.Parts parts;
  private final Wanted wanted;
  private final Provider provider;
  private final Path folder;
  private final Thread loader;
  private final List<Consumer<? super DownloadProgress>> watchers = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
  private final CompletableFuture<Boolean> halted = new CompletableFuture<>();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private volatile @Nullable Started started;
  private volatile LoadStage stage = LoadStage.FETCH;

  /** The memory that counts while the slot loads, and after it has leaked. */
  private volatile long assumedBytes;

  /**
   * A started component, with the names of the contracts and operations that it declares.
   *
   * @param takesDirectCalls whether its calls run on their caller's thread
   */
  record Started(
      LoadedSlot component,
      Set<String> contracts,
      Set<String> operations,
      boolean takesDirectCalls) {}

  /**
   * @param earlier completes when the slots that are being unloaded have stopped
   */
  HostedSlot(
      Instance instance, Instances.Parts parts, Wanted wanted, CompletableFuture<?> earlier) {
    this.instance = instance;
    this.parts = parts;
    this.wanted = wanted;
    this.provider = new Provider(wanted.component(), wanted.version(), NUMBERS.incrementAndGet());
    this.folder = parts.directory().work().resolve("slot-" + provider.generation());
    this.loader = Threads.own(Thread.ofVirtual(), "load " + this, () -> load(earlier));
  }

  void begin() {
    parts.disk().beginUse(wanted.root());
    loader.start();
  }

  /** Ends a load that is under way. */
  void interrupt() {
    loader.interrupt();
  }

  Version version() {
    return wanted.version();
  }

  long generation() {
    return wanted.generation();
  }

  SlotKey key() {
    return new SlotKey(wanted.component(), wanted.generation());
  }

  Provider provider() {
    return provider;
  }

  boolean hasStarted() {
    return started != null;
  }

  Started started() {
    return Objects.requireNonNull(started, "only a loaded slot is leased");
  }

  /** Completes when the slot can be leased, or with the failure of its load. */
  CompletableFuture<?> ready(Consumer<? super DownloadProgress> watcher) {
    watchers.add(watcher);
    return ready;
  }

  /** Completes when the component has stopped; its files are deleted next. */
  CompletableFuture<?> halted() {
    return halted;
  }

  /** Completes when the component has stopped and its files are given up; the proof comes later. */
  CompletableFuture<?> stopped() {
    return stopped;
  }

  long memoryBytes() {
    Started now = started;
    return Math.max(assumedBytes, now == null ? 0 : now.component().memoryBytes());
  }

  void assume(long bytes) {
    assumedBytes = bytes;
  }

  private void load(CompletableFuture<?> earlier) {
    try {
      Started loaded = fetchAndStart(earlier);
      ready.complete(true);
      var _ = loaded.component().died().thenAcceptAsync(this::died, Threads.EACH);
    } catch (LoadException e) {
      fail(
          new HostException(
              Reason.LOAD_FAILED,
              e.getMessage()
                  + (e.reason() == LoadException.Reason.START_TIMED_OUT
                      ? "; publish a release that starts sooner, or raise startTimeout"
                      : "; correct the cause or publish another release, and ask again")
                  + wayBack(),
              e),
          e);
    } catch (HostException e) {
      fail(e, null);
    } catch (MissingStatementException e) {
      fail(
          new HostException(
              Reason.SOURCE,
              "the manifest of %s is missing: %s; check the sources, and ask again"
                  .formatted(this, e.getMessage()),
              e),
          null);
    } catch (InterruptedException | RuntimeException | Error e) {
      fail(
          new HostException(Reason.LOAD_FAILED, "%s can't be loaded: %s".formatted(this, e), e),
          null);
    } finally {
      watchers.clear();
    }
  }

  /** The remedies that an older release allows; a host takes none by itself on a first load. */
  private String wayBack() {
    return parts.log().releases().log().stream()
        .flatMap(log -> log.newestFirst(wanted.component()))
        .filter(release -> release.version().compareTo(wanted.version()) < 0)
        .filter(release -> release.whyUnusable().isEmpty())
        .findFirst()
        .map(
            older ->
                ". To go back, withdraw this release with 'mycelium release yank %s %s', or ask for exactly the older version %s"
                    .formatted(wanted.component(), wanted.version(), older.version()))
        .orElse("");
  }

  private Started fetchAndStart(CompletableFuture<?> earlier) throws InterruptedException {
    long begun = System.nanoTime();
    VerifiedManifest verified = parts.log().releases().manifest(wanted).orElseThrow();
    Manifest manifest = verified.manifest();
    Isolation asked = isolation(manifest);
    parts
        .disk()
        .fetch(wanted, new Fetching())
        .ifPresent(
            evidence -> {
              instance.decide(draft -> LoadDecisions.cached(draft, generation(), evidence));
              tell(evidence.contentBytes(), evidence.contentBytes());
            });
    stage = LoadStage.LOAD;
    List<Path> files = parts.disk().extract(wanted, verified, folder.resolve("code"));
    Optional<String> library =
        asked == Isolation.LAYER && !parts.settings().nativeAllowed().contains(wanted.component())
            ? NativeLibraries.in(files)
            : Optional.empty();
    Isolation isolation = library.isPresent() ? Isolation.PROCESS : asked;
    stage = LoadStage.MEMORY;
    // A slot that is stopping may still hold a port, or a lock in the data directory.
    var _ = Threads.await(earlier, this);
    Tier tier = parts.tiers().of(isolation);
    instance.admit(this, Math.max(manifest.slotMemoryBytes(), tier.leastBytes()));
    stage = LoadStage.LOAD;
    List<Path> code =
        files.stream().filter(file -> file.toString().endsWith(isolation.codeSuffix())).toList();
    boolean takesDirectCalls = isolation == Isolation.LAYER && takesDirectCalls(code);
    instance.requireAllowed(this);
    Started loaded =
        new Started(
            tier.load(request(manifest, code)),
            manifest.provides().stream()
                .map(Service::contract)
                .collect(Collectors.toUnmodifiableSet()),
            manifest.operations().keySet(),
            takesDirectCalls);
    started = loaded;
    assumedBytes = 0;
    instance.loaded(
        this,
        isolation,
        library
            .map("it has the native library %s"::formatted)
            .orElseGet(() -> why(isolation, manifest)),
        Duration.ofNanos(System.nanoTime() - begun));
    return loaded;
  }

  private String why(Isolation isolation, Manifest manifest) {
    if (isolation == manifest.isolation()) {
      return "its manifest asks for it";
    }
    return isolation == wanted.isolation()
        ? "it has leaked or stalled twice"
        : "the application asks for it";
  }

  private boolean takesDirectCalls(List<Path> jars) {
    if (!parts.settings().calledDirectly().contains(wanted.component())) {
      return false;
    }
    Optional<String> user = ThreadLocalUse.in(jars);
    user.ifPresent(
        file ->
            LOG.warn(
                "{} gets no direct calls, since {} uses ThreadLocal, whose values would stay on your threads: publish a release without it, or remove directCalls",
                this,
                file));
    return user.isEmpty();
  }

  private Isolation isolation(Manifest manifest) {
    if (manifest.program().isPresent() || ConfidentialFiles.isIn(manifest)) {
      throw new HostException(
          Reason.LOAD_FAILED,
          "%s is %s, which only a fleet runs: publish an unencrypted Java or WebAssembly component"
              .formatted(
                  this, manifest.program().isPresent() ? "a program" : "encrypted for groups"));
    }
    Isolation asked =
        parts.settings().isolated().contains(wanted.component())
            ? Isolation.PROCESS
            : wanted.isolation();
    return manifest.isolation().atLeast(asked);
  }

  private LoadRequest request(Manifest manifest, List<Path> code) {
    Extras extras = manifest.declaration().extras();
    SlotStorage storage =
        new SlotStorage(
            folder.resolve("scratch"),
            extras.scratchBytes() > 0 ? extras.scratchBytes() : SCRATCH_BYTES,
            parts.directory().data(wanted.component()),
            extras.dataBytes() > 0 ? extras.dataBytes() : DATA_BYTES);
    Configuration values =
        new HeldConfiguration(
            parts.settings().configurations().getOrDefault(wanted.component(), Map.of()));
    return new LoadRequest(
        wanted.component(),
        wanted.version(),
        provider.generation(),
        parts.directory().node(),
        manifest.mainClass(),
        code,
        storage,
        new NodeFacilities(new ComponentLogger(wanted.component()), null, values, null, null),
        manifest.memoryBytes(),
        contracts(manifest.provides()),
        contracts(manifest.requires()));
  }

  private static List<Contract> contracts(List<Service> services) {
    return services.stream().map(each -> new Contract(each.contract(), each.range())).toList();
  }

  private void fail(HostException failure, @Nullable LoadException refusal) {
    assumedBytes = 0;
    // An interrupt has ended the load, and must not also end the cleaning up.
    var _ = Thread.interrupted();
    boolean hasStalled =
        refusal != null && refusal.reason() == LoadException.Reason.START_TIMED_OUT;
    String reason = String.valueOf(failure.getMessage());
    instance.decide(
        draft -> {
          if (hasStalled) {
            IsolationDecisions.stalled(draft, generation(), reason);
          }
          // Each try is asked for by the application, so none has to wait for a backoff.
          LoadDecisions.failed(
              draft, generation(), new LoadDecisions.Failure(stage, reason, true), 0);
        });
    Optional<LoadException.Left> left = Optional.ofNullable(refusal).flatMap(LoadException::left);
    if (left.isPresent()) {
      unload(left.get().component(), left.get().bytes());
    } else {
      cleanUp();
      instance.forget(this);
    }
    ready.completeExceptionally(failure);
  }

  private void died(String reason) {
    if (instance.died(this, reason)) {
      cleanUp();
      instance.forget(this);
    }
  }

  /** Returns at once. */
  void unload() {
    unload(started().component(), memoryBytes());
  }

  private void unload(LoadedSlot component, long bytes) {
    CompletableFuture<UnloadOutcome> outcome = component.unload(parts.settings().times().unload());
    CompletableFuture<?> swept =
        component instanceof LoadedComponent inThisJvm ? inThisJvm.swept() : outcome;
    var _ =
        swept
            .thenRunAsync(this::cleanUp, Threads.EACH)
            .thenCompose(_ -> outcome)
            .thenAcceptAsync(
                proof -> {
                  switch (proof) {
                    case UnloadOutcome.Unloaded gone -> instance.unloaded(this, gone);
                    case UnloadOutcome.Leaked(String path) -> leaked(component, bytes, path);
                  }
                },
                Threads.EACH);
  }

  private void leaked(LoadedSlot component, long bytes, String path) {
    if (component instanceof LoadedComponent inThisJvm) {
      assumedBytes = bytes;
      instance.leaked(this, path + HostTiers.leakRemedy());
      var _ =
          inThisJvm
              .collected()
              .thenAcceptAsync(gone -> instance.unloaded(this, gone), Threads.EACH);
    } else {
      instance.leaked(this, path);
      instance.forget(this);
    }
  }

  private void cleanUp() {
    halted.complete(true);
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      LOG.warn("{} stays until the next start: {}", folder, e.toString());
    } finally {
      parts.disk().endUse(wanted.root());
      stopped.complete(true);
    }
  }

  private void tell(long doneBytes, long totalBytes) {
    DownloadProgress progress =
        new DownloadProgress(
            wanted.component().value(), version().toString(), doneBytes, totalBytes);
    watchers.forEach(watcher -> watcher.accept(progress));
  }

  private final class Fetching implements Bundles.Progress {
    @Override
    public void downloading(Download download) {
      instance.decide(draft -> LoadDecisions.downloading(draft, generation(), download));
      tell(download.doneBytes(), download.totalBytes());
    }

    @Override
    public void verifying() {
      instance.decide(draft -> LoadDecisions.verifying(draft, generation()));
    }
  }

  @Override
  public String toString() {
    return wanted.component() + " " + wanted.version();
  }
}
