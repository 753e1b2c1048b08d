package io.mycelium.runtime.layer;

import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.unload.UnloadProof;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * The parts that all slots of a runtime share.
 *
 * @param limits the time limits
 * @param nanos a monotonic clock
 * @param timer runs short actions of the core only
 * @param proof waits for collected loaders
 * @param services the services that slots offer to each other
 * @param measures measures the memory of slots
 */
record Ports(
    RuntimeLimits limits,
    LongSupplier nanos,
    ScheduledExecutorService timer,
    UnloadProof proof,
    ServiceEndpoint services,
    SlotMeasures measures) {
  ProgressThinner thinner(AttemptListener listener) {
    return new ProgressThinner(listener, timer, nanos, limits.progressInterval());
  }
}
