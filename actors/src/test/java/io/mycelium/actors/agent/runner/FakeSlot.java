package io.mycelium.actors.agent.runner;

import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A slot whose attempts end when the test says so. */
final class FakeSlot implements SlotTasks {
  final Map<Long, AttemptListener> listeners = new ConcurrentHashMap<>();
  private final Map<Long, CompletableFuture<AttemptResult>> results = new ConcurrentHashMap<>();
  final Map<Long, CompletableFuture<Boolean>> cancelled = new ConcurrentHashMap<>();
  final AtomicInteger started = new AtomicInteger();
  final Map<LeaseHolder, String> found = new ConcurrentHashMap<>();

  @Override
  public Optional<String> found(LeaseHolder attempt) {
    return Optional.ofNullable(found.get(attempt));
  }

  @Override
  public void forget(LeaseHolder attempt) {
    found.remove(attempt);
  }

  @Override
  public RunningTask run(AttemptSpec spec) {
    long attempt = spec.attempt();
    started.incrementAndGet();
    CompletableFuture<Boolean> cancel = new CompletableFuture<>();
    cancelled.put(attempt, cancel);
    CompletableFuture<AttemptResult> result = new CompletableFuture<>();
    results.put(attempt, result);
    listeners.put(attempt, spec.listener());
    return RunningTask.of(result, () -> cancel.complete(true));
  }

  void end(long attempt, AttemptResult result) {
    Objects.requireNonNull(results.get(attempt)).complete(result);
  }

  AttemptListener listener(long attempt) {
    return Objects.requireNonNull(listeners.get(attempt));
  }

  boolean awaitCancel(long attempt) {
    return Objects.requireNonNull(cancelled.get(attempt)).orTimeout(10, TimeUnit.SECONDS).join();
  }
}
