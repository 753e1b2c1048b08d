package io.mycelium.node.boot;

import io.mycelium.machine.warden.MemberAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Finds out which members a node reaches before it joins them. Not thread-safe. */
final class SeedProbes {
  private final Function<MemberAddress, CompletableFuture<Boolean>> probe;
  private final Duration patience;
  private final Map<MemberAddress, CompletableFuture<Boolean>> open = new HashMap<>();
  private final Map<MemberAddress, Boolean> answered = new HashMap<>();

  /** The members whose last probe was answered, and those whose last probe was not. */
  record Result(List<MemberAddress> reached, List<MemberAddress> unreached) {}

  /** A probe may take longer than {@code patience}, and then counts in a later round. */
  SeedProbes(Function<MemberAddress, CompletableFuture<Boolean>> probe, Duration patience) {
    this.probe = probe;
    this.patience = patience;
  }

  /** Probes these members. One whose first probe is still under way is in neither list. */
  Result round(List<MemberAddress> seeds) {
    open.keySet().retainAll(seeds);
    answered.keySet().retainAll(seeds);
    seeds.forEach(seed -> open.computeIfAbsent(seed, probe));
    CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    for (MemberAddress seed : seeds) {
      CompletableFuture<Boolean> answer = open.get(seed);
      if (answer != null && answer.isDone()) {
        answered.put(seed, answer.join());
        open.remove(seed, answer);
      }
    }
    return new Result(those(seeds, true), those(seeds, false));
  }

  private List<MemberAddress> those(List<MemberAddress> seeds, Boolean answer) {
    return seeds.stream().filter(seed -> answer.equals(answered.get(seed))).toList();
  }
}
