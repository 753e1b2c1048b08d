package io.mycelium.runtime.context;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.ComponentId;
import io.mycelium.api.ComponentLog;
import io.mycelium.api.Configuration;
import io.mycelium.api.Directory;
import io.mycelium.api.Endpoints;
import io.mycelium.api.HttpRoutes;
import io.mycelium.api.Identity;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Kubernetes;
import io.mycelium.api.Members;
import io.mycelium.api.Messaging;
import io.mycelium.api.Metrics;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.Secrets;
import io.mycelium.api.Services;
import io.mycelium.api.Steps;
import io.mycelium.api.Tasks;
import io.mycelium.api.Timers;
import io.mycelium.api.Updates;
import io.mycelium.api.Version;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.services.ServiceEndpoint;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The context of a slot, which tracks all that a component acquires so that an unload can release
 * it.
 */
public final class SlotContext implements ComponentContext {
  private final LoadRequest request;
  private final SlotThreads threads;
  private final SlotResources resources;
  private final SlotLog log;
  private final SlotDirectory scratch;
  private final SlotDirectory data;
  private final QuotaWatch scratchQuota;
  private final QuotaWatch dataQuota;
  private final AtomicLong arenaBytes = new AtomicLong();
  private final ExecutorService executor;
  private final Timers timers;
  private final SlotFacilities facilities;
  private final PortFacilities ports;
  private final SlotServices services;

  /** The parts that all slots of a runtime share: a monotonic clock and the service registry. */
  public record Shared(LongSupplier nanos, ServiceEndpoint services) {}

  public SlotContext(
      LoadRequest request,
      SlotThreads threads,
      SlotResources resources,
      SlotLog log,
      Shared shared) {
    this.request = request;
    this.threads = threads;
    this.resources = resources;
    this.log = log;
    SlotStorage storage = request.storage();
    scratch = new SlotDirectory(storage.scratch(), storage.scratchQuotaBytes());
    data = new SlotDirectory(storage.data(), storage.dataQuotaBytes());
    scratchQuota = new QuotaWatch(scratch, shared.nanos());
    dataQuota = new QuotaWatch(data, shared.nanos());
    executor = Executors.newThreadPerTaskExecutor(threads.factory("executor"));
    timers = new SlotTimers(threads, resources, log);
    facilities = new SlotFacilities(request.facilities(), threads, resources, log);
    ports = new PortFacilities(request, threads, resources, log);
    services = new SlotServices(request, shared.services(), threads, resources);
  }

  /** The off-heap memory that is open now. */
  public long arenaBytes() {
    return arenaBytes.get();
  }

  /** The memory of the slot's programs. */
  public SlotPrograms.Held programs() {
    return facilities.programs();
  }

  public void drainServices(Duration atMost) throws InterruptedException {
    services.drain(atMost);
  }

  /** Releases the component's resources, and describes those that could not be released. */
  public List<String> close() {
    executor.shutdownNow();
    return resources.closeAll();
  }

  @Override
  public ComponentId component() {
    return request.component();
  }

  @Override
  public Version version() {
    return request.version();
  }

  @Override
  public NodeId node() {
    return request.node();
  }

  @Override
  public long generation() {
    return request.generation();
  }

  @Override
  public ExecutorService executor() {
    resources.requireOpen();
    return executor;
  }

  @Override
  public Timers timers() {
    resources.requireOpen();
    return timers;
  }

  @Override
  public Arena arena(long maxBytes) {
    SlotArena arena = new SlotArena(maxBytes, arenaBytes);
    return new TrackedArena(arena, resources.track(arena::close));
  }

  /** Closing by the component also ends the tracking. */
  private record TrackedArena(SlotArena arena, Registration tracked) implements Arena {
    @Override
    public MemorySegment allocate(long byteSize, long byteAlignment) {
      return arena.allocate(byteSize, byteAlignment);
    }

    @Override
    public MemorySegment.Scope scope() {
      return arena.scope();
    }

    @Override
    public void close() {
      tracked.close();
    }
  }

  @Override
  public Directory scratch() {
    resources.requireOpen();
    return scratch;
  }

  @Override
  public Directory data() {
    resources.requireOpen();
    return data;
  }

  @Override
  public ComponentLog log() {
    return log;
  }

  @Override
  public KeyValueStore keyValue() {
    return facilities.keyValue();
  }

  @Override
  public Configuration configuration() {
    return facilities.configuration();
  }

  @Override
  public Metrics metrics() {
    return facilities.metrics();
  }

  @Override
  public Members members() {
    return facilities.members();
  }

  @Override
  public Secrets secrets() {
    return ports.get(Facility.SECRETS, Secrets.class);
  }

  @Override
  public Services services() {
    resources.requireOpen();
    return services;
  }

  @Override
  public Messaging messaging() {
    return ports.get(Facility.MESSAGING, Messaging.class);
  }

  @Override
  public HttpRoutes http() {
    return ports.get(Facility.HTTP, HttpRoutes.class);
  }

  @Override
  public Audit audit() {
    return ports.get(Facility.AUDIT, Audit.class);
  }

  @Override
  public Identity identity() {
    return ports.get(Facility.IDENTITY, Identity.class);
  }

  @Override
  public Processes processes() {
    return facilities.processes();
  }

  @Override
  public Endpoints endpoints() {
    return ports.get(Facility.ENDPOINTS, Endpoints.class);
  }

  @Override
  public Tasks tasks() {
    return ports.get(Facility.TASKS, Tasks.class);
  }

  @Override
  public Steps steps() {
    return ports.get(Facility.STEPS, Steps.class);
  }

  @Override
  public Updates updates() {
    return ports.get(Facility.UPDATES, Updates.class);
  }

  @Override
  public Kubernetes kubernetes() {
    return ports.get(Facility.KUBERNETES, Kubernetes.class);
  }

  /** The quota that is used up, as text, or null. */
  public @Nullable String overQuota() {
    String over = scratchQuota.overQuota();
    return over == null ? dataQuota.overQuota() : over;
  }

  SlotThreads threads() {
    return threads;
  }

  public SlotDirectory scratchDirectory() {
    return scratch;
  }
}
