package io.mycelium.runtime.context;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.port.IdentityPort;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.services.PortCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The facilities of one slot that are built on ports. Each is made when it is first asked for. */
final class PortFacilities {
  private final LoadRequest request;
  private final SlotPorts ports;
  private final SlotThreads threads;
  private final SlotResources resources;
  private final SlotLog log;
  private final Map<Facility, Object> made = new ConcurrentHashMap<>();

  PortFacilities(LoadRequest request, SlotThreads threads, SlotResources resources, SlotLog log) {
    this.request = request;
    this.ports = request.facilities().ports();
    this.threads = threads;
    this.resources = resources;
    this.log = log;
    resources.track(ports::close);
  }

  <F> F get(Facility facility, Class<F> type) {
    resources.requireOpen();
    return type.cast(made.computeIfAbsent(facility, this::make));
  }

  private Object make(Facility facility) {
    return switch (facility) {
      case MESSAGING -> new SlotMessaging(acceptor(facility), request.generation());
      case HTTP -> new SlotHttp(acceptor(facility));
      case SECRETS -> new SlotSecrets(guarded(facility, SecretPort.class), threads, resources, log);
      case IDENTITY -> new SlotIdentity(guarded(facility, IdentityPort.class));
      default -> guarded(facility, SlotPorts.typeOf(facility));
    };
  }

  private SlotAcceptor acceptor(Facility facility) {
    return new SlotAcceptor((StreamPort) ports.port(facility), threads, resources, log);
  }

  private <P> P guarded(Facility facility, Class<P> type) {
    Object port = ports.port(facility);
    return PortCalls.guarded(
        type,
        () -> {
          resources.requireOpen();
          return port;
        });
  }
}
