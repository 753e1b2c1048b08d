package io.mycelium.host;

import io.mycelium.api.ServiceFailedException;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.ServiceAnswer;
import io.mycelium.runtime.services.ServiceCall;
import io.mycelium.runtime.services.ServiceProxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One counted use of a component, which stays loaded while a lease is open. Thread-safe.
 *
 * <p>A lease follows updates within its range: running calls finish on the old version, and later
 * ones go to the new. So it may be held for one call, or for the life of the application.
 *
 * @param <S> the application's copy of the contract
 */
public final class Lease<S> implements AutoCloseable {
  private final Use use;
  private final Class<S> contract;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Made on first use; threads that race make proxies that behave alike. */
  private volatile @Nullable S service;

  Lease(Use use, Class<S> contract) {
    this.use = use;
    this.contract = contract;
  }

  /**
   * The component's implementation, to which values are passed by copy. A call throws {@link
   * ServiceFailedException} if the component throws or takes too long, {@link HostException} if no
   * version can be had any more, and {@link IllegalStateException} once this lease is closed.
   */
  public S service() {
    requireOpen();
    S proxy = service;
    if (proxy == null) {
      Contract required = new Contract(contract.getName(), VersionRange.ANY);
      proxy =
          ServiceProxy.routed(contract, call -> call(required, call), required, Binding.CONSUMER);
      service = proxy;
    }
    return proxy;
  }

  /** The version that gets the calls now, or got the last ones. */
  public String version() {
    return use.version().toString();
  }

  private ServiceAnswer call(Contract required, ServiceCall call) {
    requireOpen();
    return use.during(binding -> binding.call(required, call));
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException(
          "this lease on %s is closed: call the service only while its lease is open, or acquire another"
              .formatted(use.request()));
    }
  }

  /** Ends the use; calls that run may finish. Closing again does nothing. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      use.leave();
    }
  }

  @Override
  public String toString() {
    return "lease on " + use.request();
  }
}
