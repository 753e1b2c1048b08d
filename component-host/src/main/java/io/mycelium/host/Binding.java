package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.lease.LeasedSlot;
import io.mycelium.runtime.lease.SlotHandle;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.Provider;
import io.mycelium.runtime.services.ServiceAnswer;
import io.mycelium.runtime.services.ServiceCall;
import io.mycelium.runtime.services.ServiceExchange;
import io.mycelium.runtime.services.ServiceLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The leases on one version of a component and on its dependencies, with the calls that run. */
final class Binding implements Holder {
  static final String CONSUMER = "the application";

  private static final long DEATH_NOTICE_MS = 1_000;

  private final Use use;
  private final ServiceExchange services;
  private final SequencedMap<ComponentId, Version> versions;
  private final List<Instance.Held> held = new CopyOnWriteArrayList<>();
  private final LeasedSlot calls = new LeasedSlot(Integer.MAX_VALUE);
  private final AtomicBoolean isReleased = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile boolean isWithdrawn;
  private volatile String whyEnded = "";

  private Binding(Use use, ServiceExchange services, SequencedMap<ComponentId, Version> versions) {
    this.use = use;
    this.services = services;
    this.versions = versions;
  }

  /** Leases the versions in their order; blocks while they are loaded. */
  static Binding of(Use use, Uses.Parts parts, SequencedMap<ComponentId, Version> versions) {
    Binding binding = new Binding(use, parts.services(), versions);
    // Counts as a call, so that a loss meanwhile also gives back the leases that follow it.
    try (var _ = binding.calls.take()) {
      try {
        versions.forEach(
            (component, version) ->
                binding.held.add(
                    parts.instances().of(component).acquire(version, binding, use::progress)));
        return binding;
      } catch (RuntimeException e) {
        binding.retire("%s could not be loaded".formatted(use.request()));
        throw e;
      }
    }
  }

  SequencedMap<ComponentId, Version> versions() {
    return versions;
  }

  /** Whether new leases may begin on it. */
  boolean isCurrent() {
    return !isWithdrawn && !calls.isRevoked();
  }

  String whyEnded() {
    return whyEnded;
  }

  /** Keeps the slots loaded for one call; null if the binding has ended. */
  @Nullable SlotHandle beginCall() {
    return calls.take();
  }

  private HostedSlot main() {
    return held.getLast().slot();
  }

  void requireContract(String contract) {
    Set<String> provided = main().started().contracts();
    if (!provided.contains(contract)) {
      throw new HostException(
          Reason.NOT_FOUND,
          "%s does not provide %s: ask for one of %s, or add it to 'provides' of the component"
              .formatted(main(), contract, provided));
    }
  }

  /** The call goes to this component, whoever else offers the contract. Empty if it is gone. */
  Optional<ServiceAnswer> call(Contract contract, ServiceCall call) {
    requireContract(contract.name());
    Predicate<Provider> own = main().provider()::equals;
    if (main().started().takesDirectCalls()) {
      ServiceAnswer direct = services.callDirectly(contract, own, call);
      if (!(direct instanceof ServiceAnswer.Untaken)) {
        return Optional.of(direct);
      }
    }
    ServiceAnswer answer = services.call(contract, own, Duration.ZERO, CONSUMER, call);
    if (!(answer instanceof ServiceAnswer.Unavailable)) {
      return Optional.of(answer);
    }
    return endsSoon()
        ? Optional.empty()
        : Optional.of(
            services.call(contract, own, ServiceLimits.DEFAULTS.rebind(), CONSUMER, call));
  }

  /** A process refuses calls a moment before its death is reported. */
  private boolean endsSoon() {
    return ended.copy().completeOnTimeout(false, DEATH_NOTICE_MS, TimeUnit.MILLISECONDS).join();
  }

  /** Empty if the component is gone, and nothing has run. */
  Optional<byte[]> run(TaskId task, String operation, byte[] input) {
    HostedSlot.Started slot = main().started();
    if (!slot.operations().isEmpty() && !slot.operations().contains(operation)) {
      throw new HostException(
          Reason.NOT_FOUND,
          "%s has no operation '%s': ask for one of %s"
              .formatted(main(), operation, slot.operations()));
    }
    RunningTask running;
    try {
      AttemptListener log = new ComponentLogger(use.request().component());
      running = slot.component().run(AttemptSpec.of(task, 1, operation, input).reportingTo(log));
    } catch (RejectedExecutionException e) {
      if (endsSoon()) {
        return Optional.empty();
      }
      throw failed(operation, String.valueOf(e.getMessage()));
    }
    try {
      return switch (Threads.await(running.result(), "the operation " + operation).outcome()) {
        case TaskOutcome.Succeeded(byte[] result) -> Optional.of(result);
        case TaskOutcome.Failed(String reason) -> throw failed(operation, reason);
        case TaskOutcome.Cancelled() -> throw failed(operation, "it was cancelled: " + whyEnded);
      };
    } finally {
      if (!running.result().isDone()) {
        running.cancel();
      }
    }
  }

  private HostException failed(String operation, String why) {
    return new HostException(
        Reason.OPERATION_FAILED, "'%s' of %s has failed: %s".formatted(operation, main(), why));
  }

  /** Whether one of its components puts off the move to these versions. Blocks. */
  boolean defers(Map<ComponentId, Version> next) {
    return held.stream()
        .anyMatch(
            each ->
                each.instance()
                    .defers(
                        each.slot(),
                        next.getOrDefault(each.lease().component(), each.slot().version())));
  }

  List<HostedSlot> slots() {
    return held.stream().map(Instance.Held::slot).toList();
  }

  /** Takes no more calls, and gives its leases back once those that run have ended. */
  void retire(String reason) {
    if (!calls.isRevoked()) {
      whyEnded = reason;
    }
    var _ = calls.revoke().thenRunAsync(this::release, Threads.EACH);
    ended.complete(true);
  }

  /** A component stops before its dependencies, which its {@code stop} may call. */
  private void release() {
    if (isReleased.compareAndSet(false, true)) {
      held.reversed().forEach(each -> each.instance().release(each, whyEnded).join());
    }
  }

  @Override
  public int users() {
    return use.users();
  }

  @Override
  public boolean giveUp(String reason) {
    return use.retire(reason);
  }

  @Override
  public void withdrawn() {
    isWithdrawn = true;
  }

  @Override
  public void lost(String reason) {
    retire(reason);
  }
}
