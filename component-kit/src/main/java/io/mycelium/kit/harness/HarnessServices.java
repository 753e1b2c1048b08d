package io.mycelium.kit.harness;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Registration;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.LocalTarget;
import io.mycelium.runtime.services.Provider;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.services.ServiceProxy;
import java.util.ArrayList;
import java.util.List;

/**
 * The services that the component under test declares, and the test's stubs.
 *
 * @param provides the services that the component offers
 * @param requires the services that the component needs
 * @param stubs the services that the test offers in place of other components
 */
record HarnessServices(List<Contract> provides, List<Contract> requires, List<Stub<?>> stubs) {
  static final HarnessServices NONE = new HarnessServices(List.of(), List.of(), List.of());

  private static final ComponentId TEST = new ComponentId("the-test");

  HarnessServices {
    provides = List.copyOf(provides);
    requires = List.copyOf(requires);
    stubs = List.copyOf(stubs);
  }

  /**
   * A service implementation that the test supplies.
   *
   * @param contract its interface; the component has its own copy of it
   * @param version the version of the contract that it implements
   */
  record Stub<S>(Class<S> contract, Version version, S implementation) {
    /** Offers the stub until the registration is closed. Values are passed by copy. */
    Registration offer(ServiceEndpoint door, long number) {
      return door.offer(
          named(contract, version.toString()),
          new Provider(TEST, version, number),
          new LocalTarget(
              contract,
              implementation,
              (name, body) -> Thread.ofVirtual().name(name).start(body),
              Throwable::toString));
    }
  }

  static Contract named(Class<?> contract, String range) {
    return new Contract(contract.getName(), VersionRange.parse(range));
  }

  /** A proxy through which the test calls the component's service. */
  static <S> S of(ServiceEndpoint door, Class<S> contract, String range) {
    return ServiceProxy.of(contract, door, named(contract, range), TEST.value());
  }

  HarnessServices withProvided(Contract contract) {
    return new HarnessServices(and(provides, contract), requires, stubs);
  }

  HarnessServices withRequired(Contract contract) {
    return new HarnessServices(provides, and(requires, contract), stubs);
  }

  HarnessServices withStub(Stub<?> stub) {
    return new HarnessServices(provides, requires, and(stubs, stub));
  }

  private static <T> List<T> and(List<? extends T> some, T more) {
    List<T> all = new ArrayList<>(some);
    all.add(more);
    return all;
  }
}
