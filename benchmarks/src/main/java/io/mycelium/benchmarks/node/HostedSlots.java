package io.mycelium.benchmarks.node;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.node.attempt.KeptAttempts;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The bundles and slots of a {@link HostedWorker}, which download and load nothing. An attempt
 * without input succeeds at once; any other runs until it is cancelled, and outlives the worker's
 * process as a program does.
 */
final class HostedSlots implements Bundles, Slots, SlotTasks {
  private static final long BYTES = 1 << 20;

  private final Map<Digest, Wanted> held = new ConcurrentHashMap<>();
  private final BundleUses uses = new BundleUses();
  private final Consumer<Set<Digest>> changed;
  private final AtomicBoolean hasSucceeded = new AtomicBoolean();
  private final AtomicInteger starts = new AtomicInteger();
  private final Map<LeaseHolder, String> runningTokens = new ConcurrentHashMap<>();
  private final Map<LeaseHolder, String> pausedTokens = new ConcurrentHashMap<>();

  /** {@code changed} receives the roots of the bundles after each change. */
  HostedSlots(Consumer<Set<Digest>> changed) {
    this.changed = changed;
  }

  /** Whether an attempt has succeeded since the last call. */
  boolean takeSuccess() {
    return hasSucceeded.getAndSet(false);
  }

  /** How many lasting attempts have started, without being resumed, since the last call. */
  int takeStarts() {
    return starts.getAndSet(0);
  }

  boolean hasRunningAttempt() {
    return !runningTokens.isEmpty();
  }

  /** Pauses the attempts of a process that ends. */
  void pause() {
    pausedTokens.putAll(runningTokens);
    runningTokens.clear();
  }

  /** Offers each paused attempt, and drops it if its task refuses. */
  void offer(KeptAttempts.Tasks tasks, long incarnation) {
    pausedTokens.forEach(
        (attempt, token) -> {
          var _ =
              tasks
                  .offer(
                      new AttemptOffer(
                          attempt.task(),
                          attempt.attempt(),
                          token,
                          incarnation,
                          Duration.ZERO,
                          false))
                  .thenAccept(
                      wanted -> {
                        if (!wanted) {
                          forget(attempt);
                        }
                      });
        });
  }

  @Override
  public Optional<String> found(LeaseHolder attempt) {
    return Optional.ofNullable(pausedTokens.get(attempt));
  }

  @Override
  public void forget(LeaseHolder attempt) {
    pausedTokens.remove(attempt);
  }

  @Override
  public Optional<BundleEvidence> fetch(Wanted wanted, Bundles.Progress progress) {
    Digest root = wanted.root();
    if (held.putIfAbsent(root, wanted) != null) {
      return Optional.empty();
    }
    progress.verifying();
    changed.accept(roots());
    return Optional.of(
        new BundleEvidence(root, root, KeyId.of(root), "allowed", List.of(), BYTES, 1, 1, 0));
  }

  @Override
  public Set<Digest> roots() {
    return Set.copyOf(held.keySet());
  }

  @Override
  public Set<ComponentId> components() {
    return held.values().stream().map(Wanted::component).collect(Collectors.toSet());
  }

  @Override
  public List<CachedVersion> holdings(ComponentId component) {
    return held.values().stream()
        .filter(each -> each.component().equals(component))
        .map(each -> new CachedVersion(each.version(), each.root(), BYTES))
        .toList();
  }

  @Override
  public Duration retention(Digest root) {
    return held.containsKey(root) ? Duration.ofHours(1) : Duration.ZERO;
  }

  @Override
  public Optional<String> kept(Digest root) {
    return Optional.empty();
  }

  @Override
  public BundleUses uses() {
    return uses;
  }

  @Override
  public long remove(Digest root) {
    long freed = held.remove(root) == null ? 0 : BYTES;
    changed.accept(roots());
    return freed;
  }

  @Override
  public Slots.Loaded load(Wanted wanted) {
    return new Slots.Loaded() {
      @Override
      public SlotTasks tasks() {
        return HostedSlots.this;
      }

      @Override
      public long memoryBytes() {
        return BYTES;
      }

      @Override
      public CompletionStage<Slots.Proof> unload(Duration deadline) {
        return CompletableFuture.completedStage(new Slots.Proof.Unloaded(1, BYTES, 1));
      }
    };
  }

  @Override
  public RunningTask run(AttemptSpec attempt) {
    if (attempt.input().length == 0) {
      hasSucceeded.set(true);
      return RunningTask.ended(AttemptResult.succeeded(new byte[0]));
    }
    LeaseHolder holder = new LeaseHolder(attempt.task(), attempt.attempt());
    AttemptSpec.Adoption terms = attempt.options().adoption();
    if (terms != null && !terms.isNever()) {
      String token = pausedTokens.remove(holder);
      if (token == null) {
        token = UUID.randomUUID().toString();
        starts.incrementAndGet();
      }
      runningTokens.put(holder, token);
      attempt.listener().tell(new AttemptUpdate.Declared(token));
    }
    CompletableFuture<AttemptResult> result = new CompletableFuture<>();
    return RunningTask.of(
        result,
        () -> {
          runningTokens.remove(holder);
          result.complete(AttemptResult.CANCELLED);
        });
  }
}
