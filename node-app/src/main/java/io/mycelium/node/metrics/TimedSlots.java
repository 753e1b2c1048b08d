package io.mycelium.node.metrics;

import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.runtime.fetch.Wanted;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Measures the loads of other slots. */
public record TimedSlots(Slots slots, Latencies latencies, LongSupplier nanos) implements Slots {
  @Override
  public Loaded load(Wanted wanted) {
    long start = nanos.getAsLong();
    boolean succeeded = false;
    try {
      Loaded loaded = slots.load(wanted);
      succeeded = true;
      return loaded;
    } finally {
      latencies.loaded(nanos.getAsLong() - start, succeeded);
    }
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return slots.refusal(wanted);
  }

  @Override
  public Demand demand(Wanted wanted) {
    return slots.demand(wanted);
  }
}
